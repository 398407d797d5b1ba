package io.flotilla.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import io.flotilla.wire.message.DescribeLogDirsResponse.Partition;
import io.flotilla.wire.message.DescribeLogDirsResponse.Topic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which log directories the balancer takes for one disk. */
class UsageTest {
    @Test
    void directoriesOnOneFileSystemShareItsFreeSpace() {
        Usage.Disks disks = disks(directory("a", 7, 300_000), directory("b", 7, 299_999));

        assertThat(disks.directories()).hasSize(1);
        assertThat(disks.freeBytes()).isEqualTo(300_000);
        assertThat(disks.usedBytes()).isEqualTo(200);
    }

    @Test
    void equalDisksUnknownDisksAndQuotasStayApart() {
        assertThat(List.of(
                        disks(directory("a", 7, 300_000), directory("b", 8, 300_000)),
                        disks(directory("a", 0, 300_000), directory("b", 0, 300_000)),
                        disks(directory("a", 7, 500_000), directory("b", 7, 100_000))))
                .extracting(Usage.Disks::freeBytes)
                .containsOnly(600_000L);
    }

    @Test
    void aDiskTakesReplicasThroughADirectoryThatIsNeitherCordonedNorBackingOff() {
        LogDir cordoned = builder("a", 7, 300_000).isCordoned(true).build();
        LogDir failing = builder("b", 8, 300_000).isBackingOff(true).build();

        assertThat(disks(cordoned, failing).directories()).hasSize(2).noneMatch(Usage.Directory::takesReplicas);
        assertThat(disks(cordoned, directory("c", 7, 300_000)).directories())
                .singleElement()
                .matches(disk -> disk.takesReplicas() && disk.path().equals("/c"));
    }

    private static Usage.Disks disks(LogDir... directories) {
        return Usage.Disks.of(
                DescribeLogDirsResponse.builder().results(List.of(directories)).build());
    }

    private static LogDir directory(String name, long device, long freeBytes) {
        return builder(name, device, freeBytes).build();
    }

    private static LogDir.Builder builder(String name, long device, long freeBytes) {
        return LogDir.builder()
                .logDir("/" + name)
                .device(device)
                .totalBytes(1_000_000)
                .usableBytes(freeBytes)
                .topics(List.of(new Topic(name, List.of(new Partition(0, 100, 0, false)))));
    }
}
