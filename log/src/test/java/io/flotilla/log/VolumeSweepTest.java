package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.VolumeLoad.Counts;
import io.flotilla.log.VolumeLoad.Waits;
import io.flotilla.log.redo.RedoJournal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Ratchets for the share of a cloud volume that producers get, in virtual time. */
class VolumeSweepTest {
    private static final long MB = 1_000_000;
    private static final long LAP_BYTES = RedoJournal.DEFAULT_BYTES / 2;

    record Point(int partitions, int batchBytes, long inFlightBytes, Volume volume) {
        /** The size to which laps grow. */
        long lapBytes() {
            return Math.max(LAP_BYTES, Math.min(partitions * (32L << 10), RedoJournal.MAX_BYTES / 2));
        }

        /** Writes so many laps twice, because the first ones grow the journal and leave their second writes for later. */
        Counts measure(VolumeLoad load, int laps) {
            load.run(volume, batchBytes, inFlightBytes, laps * lapBytes());
            return load.run(volume, batchBytes, inFlightBytes, laps * lapBytes());
        }

        /** A known weakness: with about the largest journal limit per log, rounds mix both ways, which can be slower than either. */
        boolean mixesBothWays() {
            return partitions == 60 && Math.max(batchBytes, inFlightBytes / partitions) >= 100_000;
        }

        /** The share if the volume idles for only one latency per window, and the journal costs each log one sync per lap. */
        double shareInTheory() {
            double once = volume.secondsPerByte(Math.max(batchBytes, (double) inFlightBytes / partitions));
            double twice = volume.secondsPerByte((double) inFlightBytes)
                    + volume.secondsPerByte((double) lapBytes() / partitions);
            return 1 / (Math.min(once, twice) + volume.syncMs() / 1e3 / inFlightBytes) / volume.bytesPerSecond();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // partitions, batch bytes, MB in flight, MB/s, IOPS, sync ms, least share
        "600,  2000, 3, 12.5,  300,  2, 0.47",
        "600,  8000, 3, 12.5,  300,  2, 0.47",
        "300,  8000, 8,  125, 3000, 40, 0.22",
        "100, 16000, 1,   10, 3000,  2, 0.88"
    })
    void producersGetTheirShareInShortRounds(
            int partitions, int batchBytes, int inFlightMb, double mbPerSecond, int iops, int syncMs, double least)
            throws IOException {
        Volume volume = new Volume((long) (mbPerSecond * MB), iops, syncMs, 0);
        try (VolumeLoad load = new VolumeLoad(partitions)) {
            Counts counts = new Point(partitions, batchBytes, inFlightMb * MB, volume).measure(load, 4);
            assertThat(counts.share()).isGreaterThan(least);
            assertThat(counts.longestRoundMs()).isLessThan(300 + 10L * syncMs);
        }
    }

    @Test
    void theWayToWriteFollowsAVolumeThatChanges() throws IOException {
        Volume lowBandwidth = new Volume(2 * MB, 600, 2, 0);
        Volume fewIos = new Volume(20 * MB, 20, 2, 0);
        try (VolumeLoad load = new VolumeLoad(30)) {
            load.run(lowBandwidth, 8_000, 80_000, 10 * MB);
            assertThat(load.run(lowBandwidth, 8_000, 80_000, 5 * MB).bytesPerByte())
                    .isLessThan(1.1);
            load.run(fewIos, 8_000, 80_000, 3 * MB);
            assertThat(load.run(fewIos, 8_000, 80_000, 5 * MB).syncsPerBatch()).isLessThan(0.25);
            load.run(lowBandwidth, 8_000, 80_000, 60 * MB);
            assertThat(load.run(lowBandwidth, 8_000, 80_000, 5 * MB).bytesPerByte())
                    .isLessThan(1.1);
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        // MB/s, IOPS, offered MB/s
        "125,  3000,  30",
        "500, 12000, 120"
    })
    void thousandsOfBusyLogsWaitLittleLongerThanHundreds(int mbPerSecond, int iops, int offered) throws IOException {
        Volume volume = new Volume(mbPerSecond * MB, iops, 1, 0);
        Waits hundreds = steadyWaits(600, volume, offered * MB);
        Waits thousands = steadyWaits(4_000, volume, offered * MB);
        System.out.printf("600 logs: %s, 4,000 logs: %s at %s%n", hundreds, thousands, volume);
        assertThat(thousands.p99Ms()).isLessThan(3 * hundreds.p99Ms());
        assertThat(thousands.syncsPerMb()).isLessThan(48);
    }

    private static Waits steadyWaits(int partitions, Volume volume, long bytesPerSecond) throws IOException {
        try (VolumeLoad load = new VolumeLoad(partitions)) {
            load.offer(volume, 4_000, bytesPerSecond, 300 * MB);
            return load.offer(volume, 4_000, bytesPerSecond, 220 * MB);
        }
    }

    static List<Point> grid() {
        List<Volume> volumes = new ArrayList<>();
        for (int iops : new int[] {500, 3_000, 16_000}) {
            for (int syncMs : new int[] {1, 8, 40}) {
                volumes.add(new Volume(125 * MB, iops, syncMs, 0));
            }
        }
        volumes.add(new Volume(125 * MB, 3_000, 1, 100));
        List<Point> points = new ArrayList<>();
        for (int partitions : new int[] {6, 60, 300, 2_000}) {
            for (int batchBytes : new int[] {2_000, 8_000, 24_000, 100_000}) {
                for (long inFlightBytes : new long[] {MB, 8 * MB}) {
                    volumes.forEach(volume -> points.add(new Point(partitions, batchBytes, inFlightBytes, volume)));
                }
            }
        }
        for (Volume volume : List.of(new Volume(125 * MB, 3_000, 1, 0), new Volume(500 * MB, 12_000, 1, 0))) {
            for (int batchBytes : new int[] {2_000, 8_000, 24_000, 100_000}) {
                points.add(new Point(4_000, batchBytes, 8 * MB, volume));
            }
        }
        return points;
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("grid")
    void noPointIsFarBelowTheBetterWayToWrite(Point point) throws IOException {
        try (VolumeLoad load = new VolumeLoad(point.partitions())) {
            double chosen = point.measure(load, 4).share();
            load.journalLimit = any -> Integer.MAX_VALUE;
            double twice = point.measure(load, 3).share();
            load.journalLimit = any -> 0;
            double once = point.measure(load, 2).share();
            System.out.printf(
                    "share %.3f twice %.3f once %.3f theory %.3f at %s%n",
                    chosen, twice, once, point.shareInTheory(), point);
            assertThat(chosen / Math.max(once, twice))
                    .as("of the better way")
                    .isGreaterThan(point.mixesBothWays() ? 0.65 : 0.8);
            assertThat(chosen / point.shareInTheory())
                    .as("of the theory")
                    .isGreaterThan(point.mixesBothWays() ? 0.65 : 0.75);
        }
    }
}
