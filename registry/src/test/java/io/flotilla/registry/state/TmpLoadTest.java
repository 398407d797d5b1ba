package io.flotilla.registry.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TmpLoadTest {
    @Test
    void load() throws IOException {
        var cpu = java.lang.management.ManagementFactory.getThreadMXBean();
        long t = System.nanoTime(), c = cpu.getCurrentThreadCpuTime();
        StateBuilder b = new StateBuilder(RegistryState.EMPTY);
        String pad = "x".repeat(500);
        for (int i = 1; i <= 100_000; i++) {
            b.apply(
                    ("{\"keytype\":\"SCHEMA\",\"subject\":\"topic-" + i % 20000 + "-value\",\"version\":"
                                    + (1 + i / 20000) + ",\"magic\":1}")
                            .getBytes(UTF_8),
                    ("{\"id\":" + i + ",\"schema\":\"" + pad + i + "\",\"deleted\":false}").getBytes(UTF_8),
                    0);
        }
        Files.writeString(
                Path.of("/tmp/reg_load.txt"),
                b.build().versionCount() + " wall ms " + (System.nanoTime() - t) / 1000000 + " thread cpu ms "
                        + (cpu.getCurrentThreadCpuTime() - c) / 1000000 + "\n");
    }
}
