package io.flotilla.broker.maintenance;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CleanerLagTest {
    private static final PartitionId PARTITION = new PartitionId(new UUID(1, 1), 0);

    private final CleanerLag lag = new CleanerLag();

    private long survey(long second, long dirtyBytes) {
        return lag.survey(Map.of(PARTITION, dirtyBytes), SECONDS.toNanos(second));
    }

    private void pass(boolean completed) {
        lag.started(PARTITION);
        lag.ended(PARTITION, completed);
    }

    @Test
    void aPartitionThatIsAlwaysDueHasNoLagWhilePassesKeepUp() {
        survey(0, 100);
        pass(true);
        assertThat(survey(10, 100)).isZero();
        pass(true);
        assertThat(survey(20, 60)).isZero();
    }

    @Test
    void passesThatLoseGroundOrFailDoNotEndTheLag() {
        survey(0, 100);
        pass(true);
        assertThat(survey(10, 120)).isEqualTo(10);
        pass(false);
        assertThat(survey(20, 120)).isEqualTo(20);
    }

    @Test
    void aLongPassLagsOnceTheBacklogHasDoubled() {
        survey(0, 100);
        lag.started(PARTITION);
        assertThat(survey(5_000, 200)).isZero();
        assertThat(survey(6_000, 201)).isEqualTo(6_000);
    }
}
