package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DirectoryDrainTest {
    private static LogDir directory(String path, long device, boolean cordoned) {
        return LogDir.builder()
                .logDir(path)
                .device(device)
                .isCordoned(cordoned)
                .usableBytes(100)
                .keptFreeBytes(30)
                .build();
    }

    @Test
    void aMoveToAnotherDiskMustLeaveItsReserveFree() {
        LogDir source = directory("/old", 1, true);
        List<LogDir> all = List.of(source, directory("/same-disk", 1, false), directory("/other-disk", 2, false));

        assertThat(DirectoryDrain.spareBytes(source, all)).isEqualTo(Map.of("/same-disk", 100L, "/other-disk", 70L));
    }
}
