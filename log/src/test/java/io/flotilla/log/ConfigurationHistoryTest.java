package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.Configuration;
import io.flotilla.log.segment.Snapshots;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A log forgets old configurations, but none that a truncation or a snapshot can need. */
class ConfigurationHistoryTest {
    private final LogFixture fixture = new LogFixture();

    @Test
    void keepsTheLastOfEachSegmentAndTheLastCommitted() throws IOException {
        PartitionLog log = fixture.open();
        configure(1, 2, 3);
        log.append(Batches.zeros(10), 1, 0);
        log.roll();
        configure(4, 5);
        log.committed(log.lastIndex());
        configure(6, 7);
        fixture.tasks.runAll();
        log.tick(0);
        assertThat(contents(log.configurations())).containsExactly(42, 3, 5, 6, 7);

        log = fixture.closeAndReopen();
        assertThat(contents(log.configurations())).containsExactly(42, 3, 5, 6, 7);
        log.truncateFrom(log.committedIndex() + 1);
        log.retention().advanceLogStart(1);
        assertThat(contents(log.configurations())).containsExactly(3, 5);
        assertThat(contents(Snapshots.base(log.state()).configurations())).containsExactly(3);
        fixture.close();
    }

    private void configure(int... contents) {
        for (int content : contents) {
            fixture.log.append(Batches.voters(new byte[] {(byte) content}), 1, 0);
        }
    }

    private static List<Integer> contents(List<Configuration> configurations) {
        return configurations.stream()
                .map(configuration -> (int) configuration.bytes()[0])
                .toList();
    }

    @Test
    void keepsTheOneBeforeALogThatStartsWithAnother() throws IOException {
        PartitionLog log = fixture.open();
        log.append(Batches.zeros(10), 1, 0);
        log.roll();
        log.committed(1);
        configure(1);
        log.retention().advanceLogStart(1);
        log.truncateFrom(2);

        assertThat(contents(log.configurations())).containsExactly(42);
        fixture.close();
    }
}
