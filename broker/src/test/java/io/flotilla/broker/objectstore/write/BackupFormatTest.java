package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.DeletedRange.Cause;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedOffsets;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What format version 6 saves in the object store only in rare states keeps its meaning. */
final class BackupFormatTest {
    private static final String CLUSTER = "cluster";
    private static final UUID ID = new UUID(1, 2);
    private static final Origin ORIGIN = new Origin(CLUSTER, ID, 0);
    private static final String STATE = Backups.clusterFolder(CLUSTER, ID);
    private static final String OFFSETS = "cluster/-offsets/coordinator.0/";
    private static final SavedOffsets.Offset REWOUND =
            new SavedOffsets.Offset("billing", ID, 0, 20, "at 20", 5, "at 15");
    private static final RemoteObject TIERED = new RemoteObject(ORIGIN, 0, 10, 1, 7, 200, 90, 5, 6);
    private static final RemoteObject COPIED = new RemoteObject(ORIGIN, 10, 20, 1, 8, 200, 90, 5, 6);
    private static final SavedGeneration ABORTING = new SavedGeneration(
            1, 1_000, Generation.EMPTY.plus(TIERED, 1, 0, 0), true, Set.of(TIERED.nonce()), true, false);
    private static final SavedGeneration AT_CUT = new SavedGeneration(
            1, 1_000, new Generation(2, 7, 1, List.of(TIERED), 0, 0), true, Set.of(TIERED.nonce()), true, true);
    private static final UndoList DELETIONS = new UndoList(Stream.of(
                    Cause.LOG_START, Cause.COMPACTION, Cause.SWITCHED_OFF)
            .map(cause -> new DeletedRange(1_000, cause, 2, 5, true, List.of(TIERED), List.of(new EpochStart(1, 0))))
            .toList());

    private final FolderWriter writer = new FolderWriter(0);
    private ObjectStore store;

    @BeforeEach
    void load() throws Exception {
        store = emptyStore();
        put(FixtureFiles.of(6, "backup", BackupFormatTest::write));
    }

    private void put(Map<String, byte[]> objects) throws IOException {
        for (var object : objects.entrySet()) {
            store.put(object.getKey(), ObjectStore.Content.of(object.getValue()));
        }
    }

    @Test
    void aSupersededRevisionSurvivesSavesAndCountsOnlyAlone() throws IOException {
        Backups backups = new Backups(store);
        assertThat(topic().name()).isEqualTo("from-file-copy");

        Revision next = new Revision(9, 900);
        backups.saveCluster(writer, CLUSTER, ID, next, clusterWith("next"));
        writer.sweep(store, STATE, 0);
        assertThat(topic().name()).isEqualTo("next");

        store.delete(List.of(STATE + next));
        assertThat(topic().name()).isEqualTo("superseded");
    }

    @Test
    void offsetsKeepTheirRewindAndTopicsTheirChosenLag() throws IOException {
        assertThat(OffsetFolders.read(store, writer, OFFSETS)).containsExactly(REWOUND);
        assertThat(topic().lagsByChoice()).isTrue();
    }

    @Test
    void anUndoListKeepsItsCausesAndTieredObjects() throws IOException {
        assertThat(UndoList.read(store, ORIGIN)).isEqualTo(DELETIONS);
    }

    @Test
    void aJoinedGenerationTellsTieredObjectsFromCopies() throws IOException {
        RestorePoint base = new RestorePoints(store).base(ORIGIN).orElseThrow();
        assertThat(base.objects()).map(base::key).containsExactly(TIERED.key(), COPIED.copyKey());
    }

    @Test
    void onlyABaseThatSaysSoAbortsUnfinishedTransactions() throws Exception {
        assertThat(new RestorePoints(store).base(ORIGIN).orElseThrow().copy().abortsUnfinished())
                .isFalse();

        store = emptyStore();
        put(FixtureFiles.of(8, "backup", () -> writeBase(ABORTING)));
        assertThat(new RestorePoints(store).base(ORIGIN).orElseThrow().copy()).isEqualTo(ABORTING);
    }

    @Test
    void aBaseSaysThatItEndsAtACut() throws Exception {
        store = emptyStore();
        put(FixtureFiles.of(9, "backup", () -> writeBase(AT_CUT)));

        assertThat(new RestorePoints(store).base(ORIGIN).orElseThrow().copy()).isEqualTo(AT_CUT);
    }

    private static Map<String, byte[]> writeBase(SavedGeneration base) throws IOException {
        ObjectStore store = emptyStore();
        new RestorePoints(store).saveBase(ORIGIN, new RestorePoint(SavedPartition.EMPTY, base, List.of()));
        return contents(store);
    }

    private SavedCluster.Topic topic() throws IOException {
        return new Backups(store).cluster(CLUSTER, ID).topics().get(0);
    }

    private static Map<String, byte[]> write() throws IOException {
        ObjectStore store = emptyStore();
        FolderWriter writer = new FolderWriter(0);
        Revision behind = new Revision(2, 50);
        new Backups(store).saveCluster(writer, CLUSTER, ID, new Revision(1, 100), clusterWith("superseded"));
        String ahead = STATE + new Revision(1, 100);
        ByteBuffer saved = store.get(ahead, 0, 1 << 20);
        store.put(
                STATE + "-superseded." + new Revision(1, 100),
                ObjectStore.Content.of(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(saved))));
        new Backups(store).saveCluster(writer, CLUSTER, ID, behind, clusterWith("from-file-copy"));

        OffsetFolders.save(
                store, writer, OFFSETS, behind, new SavedOffsets(List.of(REWOUND), 1_000, true, false, 0, List.of()));
        DELETIONS.save(store, ORIGIN, behind);
        Generation both = Generation.EMPTY.plus(TIERED, 1, 0, 0).plus(COPIED, 1, 0, 0);
        SavedGeneration joined = new SavedGeneration(1, 1_000, both, true, Set.of(TIERED.nonce()));
        new RestorePoints(store).saveBase(ORIGIN, new RestorePoint(SavedPartition.EMPTY, joined, List.of()));
        return contents(store);
    }

    private static Map<String, byte[]> contents(ObjectStore store) throws IOException {
        Map<String, byte[]> objects = new HashMap<>();
        for (ObjectStore.Listed object : new Folders(store).listAll("")) {
            byte[] bytes = new byte[(int) object.size()];
            store.get(object.key(), 0, bytes.length).get(bytes);
            objects.put(object.key(), bytes);
        }
        return objects;
    }

    private static SavedCluster clusterWith(String topic) {
        return SavedCluster.builder()
                .topics(List.of(SavedCluster.Topic.builder()
                        .name(topic)
                        .lagsByChoice(true)
                        .build()))
                .build();
    }

    private static ObjectStore emptyStore() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        SmallFiles.createDirectories(files, Path.of("/store"));
        return FileObjectStore.open(files, Path.of("/store"), UUID::randomUUID, () -> 0);
    }
}
