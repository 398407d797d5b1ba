package io.flotilla.broker.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CutHistoryTest {
    private static final String CLUSTER = "cluster";
    private static final UUID ID = new UUID(1, 2);
    private static final Origin ORIGIN = new Origin(CLUSTER, ID, 0);
    private static final long HOUR_MS = 3_600_000;
    private static final long NOON_MS = 1_800_000_000_000L;
    private static final Map<UUID, SavedTopic> TOPICS = Map.of(
            ID,
            SavedTopic.builder()
                    .name("balances")
                    .partitions(1)
                    .configs(List.of(new SavedTopic.Config("cleanup.policy", "compact")))
                    .build());

    private ObjectStore store;
    private CutHistory history;

    @BeforeEach
    void open() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        SmallFiles.createDirectories(files, Path.of("/store"));
        store = FileObjectStore.open(files, Path.of("/store"), UUID::randomUUID, () -> 0);
        history = new CutHistory(store, CLUSTER, ID);
    }

    @Test
    void aTimeFindsTheLastCutUpToIt() throws IOException {
        history.save(cut(NOON_MS, 1), TOPICS);
        history.save(cut(NOON_MS + 60_000, 2), TOPICS);

        assertThat(history.times()).containsExactly(NOON_MS, NOON_MS + 60_000);
        assertThat(history.before(NOON_MS - 1)).isEmpty();
        assertThat(history.before(NOON_MS + 59_999)).contains(kept(NOON_MS, 1));
        assertThat(history.before(NOON_MS + 60_000)).contains(kept(NOON_MS + 60_000, 2));
    }

    @Test
    void theCutsOfAnHourShareUnchangedOffsetsUntilTheLastOfThemGoes() throws IOException {
        for (long takenMs : List.of(NOON_MS, NOON_MS + 60_000, NOON_MS + HOUR_MS)) {
            history.save(cut(takenMs, 1), TOPICS);
        }
        assertThat(blocks()).hasSize(2);

        history.deleteBefore(NOON_MS + 1);
        assertThat(history.oldest()).hasValue(NOON_MS + 60_000);
        assertThat(history.before(NOON_MS + 60_000)).contains(kept(NOON_MS + 60_000, 1));

        history.deleteBefore(NOON_MS + HOUR_MS);
        assertThat(blocks()).hasSize(1);
        assertThat(history.before(Long.MAX_VALUE)).contains(kept(NOON_MS + HOUR_MS, 1));
    }

    @Test
    void aLostBlockFailsItsCutsAndTheNextCutSavesItAgain() throws IOException {
        history.save(cut(NOON_MS, 1), TOPICS);
        store.delete(blocks());
        assertThatThrownBy(() -> history.before(NOON_MS))
                .isInstanceOf(CorruptObjectException.class)
                .hasMessageContaining("is missing");

        history.save(cut(NOON_MS + 1, 1), TOPICS);
        assertThat(history.before(NOON_MS + 1)).contains(kept(NOON_MS + 1, 1));
    }

    @Test
    void aSweepSparesAStrangersObject() throws IOException {
        String key = "cluster/-history." + Ids.format(ID) + "/cuts/0-notes";
        store.put(key, ObjectStore.Content.of(new byte[1]));

        history.deleteBefore(Long.MAX_VALUE);

        assertThat(history.times()).isEmpty();
        assertThat(keys()).containsExactly(key);
    }

    @Test
    void theObjectsOfFormat10KeepTheirMeaning() throws Exception {
        for (var object : FixtureFiles.of(10, "cuts", this::writeFixture).entrySet()) {
            store.put(object.getKey(), ObjectStore.Content.of(object.getValue()));
        }

        KeptCut found = history.before(NOON_MS).orElseThrow();
        assertThat(found).isEqualTo(kept(NOON_MS, 7));
        assertThat(found.cut().offsets())
                .hasSize(2_001)
                .startsWith(new SavedCut.Offset("billing", ID, 0, 7, "", false))
                .endsWith(new SavedCut.Offset("wörker", ID, 3, 1L << 40, "à", true));
        assertThat(CutFolder.read(store, CutFolder.prefix(CLUSTER, ID))).contains(found.cut());
        assertThat(UndoList.read(store, ORIGIN)).isEqualTo(new UndoList(List.of(), NOON_MS));
    }

    private Map<String, byte[]> writeFixture() throws IOException {
        Revision revision = new Revision(1, 100);
        history.save(cut(NOON_MS, 7), TOPICS);
        CutFolder.save(store, new FolderWriter(0), CutFolder.prefix(CLUSTER, ID), revision, cut(NOON_MS, 7));
        UndoList.EMPTY.forgetting(NOON_MS).save(store, ORIGIN, revision);
        Map<String, byte[]> objects = new HashMap<>();
        for (ObjectStore.Listed object : new Folders(store).listAll("")) {
            byte[] bytes = new byte[(int) object.size()];
            store.get(object.key(), 0, bytes.length).get(bytes);
            objects.put(object.key(), bytes);
        }
        open();
        return objects;
    }

    private static KeptCut kept(long takenMs, long offset) {
        return new KeptCut(cut(takenMs, offset).unpack(), TOPICS);
    }

    /** One coordinator has enough offsets for a shared block, and the other has not. */
    private static PackedCut cut(long takenMs, long offset) {
        PackedOffsets.Packer many = new PackedOffsets.Packer();
        for (int partition = 0; partition < 2_000; partition++) {
            many.visit("billing", ID, partition, offset, "", false);
        }
        PackedOffsets.Packer one = new PackedOffsets.Packer();
        one.visit("wörker", ID, 3, 1L << 40, "à", true);
        SavedCut marks = SavedCut.builder()
                .takenMs(takenMs)
                .topics(List.of(new SavedCut.Topic(ID, true, List.of(new SavedCut.Partition(0, 8, 9, 1, true)))))
                .build();
        return new PackedCut(marks, List.of(many.pack(), one.pack()));
    }

    private List<String> keys() throws IOException {
        return new Folders(store)
                .listAll("").stream().map(ObjectStore.Listed::key).toList();
    }

    private List<String> blocks() throws IOException {
        return keys().stream().filter(key -> key.contains("/blocks/")).toList();
    }
}
