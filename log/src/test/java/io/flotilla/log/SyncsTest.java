package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** How many syncs it takes until entries count, and how much may wait for one. */
class SyncsTest {
    private final LogFixture fixture = new LogFixture();

    private void append() {
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
    }

    @Test
    void writeCachingReportsBeforeTheSyncAndSyncsLater() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder().writeCaching(true).build();
        int[] syncs = {0};
        fixture.open();
        fixture.disk.setFaults((operation, path) -> syncs[0] += operation == Operation.SYNC ? 1 : 0);
        append();
        fixture.tasks.runAll();
        assertThat(fixture.durable).containsExactly(1L);
        assertThat(syncs[0]).isZero();
        fixture.log.committed(1);
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
        assertThat(fixture.directory.journal().committed(LogFixture.ID.group())).isZero();
        fixture.close();
        assertThat(syncs[0]).isPositive();
    }

    @Test
    void manyAppendsOfOneTurnShareOneWriteAndOneSync() throws IOException {
        fixture.redoBytes = 0;
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        int[] writes = {0};
        int[] syncs = {0};
        fixture.disk.setFaults((operation, path) -> {
            writes[0] += operation == Operation.WRITE ? 1 : 0;
            syncs[0] += operation == Operation.SYNC ? 1 : 0;
        });
        for (int i = 0; i < 100; i++) {
            append();
            // However quick it is.
            fixture.tasks.runBackground();
        }
        fixture.tasks.runAll();
        assertThat(writes[0]).isEqualTo(1);
        assertThat(syncs[0]).isEqualTo(1);
        assertThat(fixture.durable).containsExactly(100L);
        fixture.close();
    }
}
