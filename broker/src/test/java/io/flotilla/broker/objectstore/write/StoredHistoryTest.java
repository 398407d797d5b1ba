package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The store's manifest and the leader's hold the same offsets in different objects, and the store's object has the later time. */
class StoredHistoryTest {
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 2), 0);
    private static final RemoteObject THEIRS = new RemoteObject(ORIGIN, 0, 10, 1, 7, 500, 90, 0, 2_000);
    private static final Manifest OWN = manifest(20, new RemoteObject(ORIGIN, 0, 10, 1, 8, 500, 90, 0, 1_000));
    private static final RestorePoint SUPERSEDED =
            new RestorePoint(SavedPartition.EMPTY, SavedGeneration.NONE, List.of());

    @Test
    void anEarlierManifestIsOursAlthoughTheClockWentBackBeforeTieringResumed() {
        assertThat(stored(19, List.of()).isForeign(THEIRS, OWN)).isFalse();
    }

    @Test
    void aLaterManifestIsForeign() {
        assertThat(stored(21, List.of()).isForeign(THEIRS, OWN)).isTrue();
    }

    @Test
    void theShorterHistoryOfAnUndoneRestoreIsForeign() {
        assertThat(stored(19, List.of(SUPERSEDED)).isForeign(THEIRS, OWN)).isTrue();
    }

    private static StoredHistory stored(long manifestIndex, List<RestorePoint> kept) {
        SavedPartition tiered = new SavedPartition(0, manifest(manifestIndex, THEIRS));
        return new StoredHistory(ORIGIN, tiered, SavedGeneration.NONE, Map.of(), List.of(), kept);
    }

    private static Manifest manifest(long index, RemoteObject object) {
        return new Manifest(index, 1, List.of(object), List.of(new EpochStart(1, 0)), object.endOffset(), 0);
    }
}
