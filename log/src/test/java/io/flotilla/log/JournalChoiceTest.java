package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.VolumeLoad.Counts;
import io.flotilla.log.VolumeLoad.Volume;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ratchets for what appends cost on volumes that are short of bandwidth or of I/Os. The volumes are scaled down. */
class JournalChoiceTest {
    private static final Volume LOW_BANDWIDTH = new Volume(2_000_000, 600, 2);
    private static final Volume FEW_IOS = new Volume(20_000_000, 20, 2);

    @ParameterizedTest
    @CsvSource({"16000, 30", "6000, 100"})
    void scarceBandwidthGoesToTheProducers(int batchBytes, int partitions) throws IOException {
        try (VolumeLoad load = new VolumeLoad(partitions)) {
            load.run(LOW_BANDWIDTH, batchBytes, 15, 5);
            Counts counts = load.run(LOW_BANDWIDTH, batchBytes, 15, 2);
            assertThat(counts.share()).isGreaterThan(0.88);
            assertThat(counts.bytesPerByte()).isLessThan(1.03);
        }
    }

    @Test
    void smallBatchesOfManyPartitionsShareTheirSyncs() throws IOException {
        try (VolumeLoad load = new VolumeLoad(300)) {
            assertThat(load.run(FEW_IOS, 1_000, 100, 4).syncsPerBatch()).isLessThan(0.03);
        }
    }

    @Test
    void theJournalReturnsWhenIosBecomeScarce() throws IOException {
        try (VolumeLoad load = new VolumeLoad(30)) {
            load.run(LOW_BANDWIDTH, 8_000, 15, 3);
            assertThat(load.run(LOW_BANDWIDTH, 8_000, 15, 1).syncsPerBatch()).isGreaterThan(0.8);
            load.run(FEW_IOS, 8_000, 15, 6);
            assertThat(load.run(FEW_IOS, 8_000, 15, 6).syncsPerBatch()).isLessThan(0.25);
        }
    }
}
