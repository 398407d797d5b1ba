package io.flotilla.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import io.flotilla.wire.message.DescribeLogDirsResponse.Partition;
import io.flotilla.wire.message.DescribeLogDirsResponse.Topic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When an idle balancer measures the replicas of a large cluster. */
class UsageSurveyTest {
    private static final long AGE_MS = 30_000;
    private static final long DISK_BYTES = 1_000_000;

    private final TestLoop loop = new TestLoop();
    private final ClusterView view =
            new ClusterView(new BrokerInfo(1, "self", 9092, null), new TestMetadata(), new Leaders(), new Alone());
    private final UsageSurvey survey =
            new UsageSurvey(loop, loop, loop, view, (brokers, api, request, timeoutMs) -> answer(request));
    private long freeBytes = DISK_BYTES / 2;

    private static final class Alone implements Liveness {
        @Override
        public boolean isAlive(int brokerId) {
            return false;
        }

        @Override
        public boolean isAlive(int brokerId, long incarnation) {
            return false;
        }
    }

    private CompletableFuture<SortedMap<Integer, DescribeLogDirsResponse>> answer(DescribeLogDirsRequest request) {
        List<Partition> partitions = IntStream.range(0, request.topics() == null ? 5_000 : 0)
                .mapToObj(index -> new Partition(index, 1, 0, false))
                .toList();
        LogDir directory = LogDir.builder()
                .logDir("/data")
                .topics(List.of(new Topic("t", partitions)))
                .totalBytes(DISK_BYTES)
                .usableBytes(freeBytes)
                .build();
        return CompletableFuture.completedFuture(
                new TreeMap<>(Map.of(1, new DescribeLogDirsResponse(0, (short) 0, List.of(directory)))));
    }

    private Usage usageAfter(long ms) {
        loop.advance(ms);
        CompletableFuture<Usage> usage = survey.getIfChanged(AGE_MS);
        loop.run();
        assertThat(usage).isDone();
        return usage.join();
    }

    @Test
    void theLastUsageStandsUntilADiskChangesOrTenMinutesPass() {
        Usage first = usageAfter(0);
        freeBytes -= DISK_BYTES / 2_000;
        assertThat(usageAfter(AGE_MS)).isSameAs(first);

        freeBytes -= DISK_BYTES / 1_000;
        Usage second = usageAfter(AGE_MS);
        assertThat(second).isNotSameAs(first);
        assertThat(second.partitions()).isEqualTo(5_000);

        assertThat(usageAfter(9 * 60_000)).isSameAs(second);
        assertThat(usageAfter(60_000)).isNotSameAs(second);
    }
}
