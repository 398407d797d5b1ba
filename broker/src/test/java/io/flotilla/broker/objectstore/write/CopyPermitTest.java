package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.read.TransferRate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyPermitTest {
    private final TestLoop loop = new TestLoop();
    private final TransferRate rate = new TransferRate(loop);
    private final Slots queue = new Slots(2);

    /** A partition that always has another object of 1000 bytes. */
    private final class Partition {
        final CopyPermit permit = new CopyPermit(rate, queue, loop, this::poll);
        int uploads;

        void poll() {
            if (permit.request()) {
                uploads++;
                rate.record(1_000);
                permit.release();
                loop.execute(this::poll);
            }
        }
    }

    @Test
    void anObjectHoldsAboutASecondOfTheRate() {
        assertThat(rate.limit(64 << 20)).isEqualTo(64 << 20);
        rate.set(5_000_000);
        assertThat(rate.limit(64 << 20)).isEqualTo(5_000_000);
        rate.set(1);
        assertThat(rate.limit(64 << 20)).isEqualTo(1 << 20);
    }

    @Test
    void busyPartitionsShareTheRateEvenly() {
        rate.set(10_000);
        List<Partition> partitions = Stream.generate(Partition::new).limit(20).toList();
        partitions.forEach(Partition::poll);
        loop.advance(19_000);

        assertThat(partitions.stream().mapToInt(partition -> partition.uploads).sum())
                .isBetween(195, 205);
        assertThat(partitions)
                .allSatisfy(partition -> assertThat(partition.uploads).isBetween(9, 11));
    }
}
