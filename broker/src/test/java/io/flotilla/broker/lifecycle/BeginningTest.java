package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BeginningTest {
    private static final LogId LOG = new LogId("t", new UUID(1, 1), 0);
    private static final long DISK_LOST_AT = 5;

    /** Of one that is older than the loss there may be a log in the directory that is away. */
    @Test
    void theOnlyReplicaOfANewPartitionIsMadeThoughADirectoryIsAway() throws IOException {
        LogDirectory here = LogDirectory.open(
                new MemoryFileSystem(), Path.of("/a"), new MetaProperties("c", 1, new UUID(2, 0)), Runnable::run);
        LogDirectories directories =
                new LogDirectories(List.of(here), List.of(new LogDirectories.Unusable(Path.of("/b"), "broken")));
        Beginning beginning = new Beginning(1, DISK_LOST_AT, -1, List.of());
        List<Integer> alone = List.of(1);
        assertThat(beginning.obstacle(Assignment.original(alone, DISK_LOST_AT + 1), LOG, directories))
                .isNull();
        assertThat(beginning.obstacle(Assignment.original(alone, DISK_LOST_AT - 1), LOG, directories))
                .contains("no other broker has a replica");
    }
}
