package io.flotilla.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.kafkatests.StartUpTime.Kit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Prints how long Flotilla's test kit and Kafka's take to start, each in a new JVM. Runs only when {@code -Dtest} names it. It lives
 * here because this module has both kits.
 */
@Tag("full")
@Isolated
class StartUpBenchmark {
    /** The first start is the cold one; the median of the others counts as warm. */
    private static final int STARTS = 10;

    private record Start(long readyMs, long firstRecordMs) {}

    @Test
    @Timeout(600)
    void bothKitsStartAndTakeARecord(@TempDir Path directory) throws Exception {
        for (int brokers : List.of(1, 3)) {
            List<Start> ours = measure(Kit.FLOTILLA, brokers, directory);
            List<Start> kafkas = measure(Kit.KAFKA, brokers, directory);
            compare(brokers + " broker(s), ready", ours, kafkas, Start::readyMs);
            compare(brokers + " broker(s), first record", ours, kafkas, Start::firstRecordMs);
        }
    }

    private static void compare(String what, List<Start> ours, List<Start> kafkas, ToLongFunction<Start> ms) {
        print(what + ", cold", ms.applyAsLong(ours.get(0)), ms.applyAsLong(kafkas.get(0)));
        print(what + ", warm", warmMedian(ours, ms), warmMedian(kafkas, ms));
    }

    private static long warmMedian(List<Start> starts, ToLongFunction<Start> ms) {
        long[] sorted = starts.stream().skip(1).mapToLong(ms).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private static void print(String what, long ourMs, long kafkaMs) {
        System.out.printf(
                "%-35s Flotilla %5d ms, Kafka %5d ms: %.1fx%n", what, ourMs, kafkaMs, (double) kafkaMs / ourMs);
    }

    private static List<Start> measure(Kit kit, int brokers, Path directory) throws Exception {
        Path output = directory.resolve(kit + "-" + brokers);
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        // As in the kit's shaded jar.
                        "-Dio.netty.transport.noNative=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StartUpTime.class.getName(),
                        kit.name(),
                        String.valueOf(brokers),
                        String.valueOf(STARTS))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output, UTF_8);
        List<Start> starts = printed.lines()
                .filter(line -> line.startsWith(StartUpTime.PREFIX))
                .map(line -> line.split(" ", -1))
                .map(words -> new Start(Long.parseLong(words[1]), Long.parseLong(words[2])))
                .toList();
        assertThat(starts).as(printed).hasSize(STARTS);
        return starts;
    }
}
