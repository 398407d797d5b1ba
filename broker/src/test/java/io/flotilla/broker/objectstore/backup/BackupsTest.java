package io.flotilla.broker.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BackupsTest {
    private static final Origin ORIGIN = new Origin("old.cluster", new UUID(1, 1), 0);

    private ObjectStore store;
    private Backups backups;

    @BeforeEach
    void openStore() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        SmallFiles.createDirectories(files, Path.of("/store"));
        store = FileObjectStore.open(files, Path.of("/store"), UUID::randomUUID, () -> 0);
        backups = new Backups(store);
    }

    /** Has objects of ten records each, from offset 0. */
    private static SavedPartition partition(long logStart, int objects) {
        List<RemoteObject> all = LongStream.range(0, objects)
                .mapToObj(i -> new RemoteObject(ORIGIN, 10 * i, 10 * i + 10, 3, i, 100, 10, i, i))
                .toList();
        return new SavedPartition(logStart, new Manifest(99, 4, all, List.of(new EpochStart(3, 0)), 10L * objects, 0));
    }

    @Test
    void aDeposedLeadersLateSaveReplacesNothing() throws IOException {
        backups.savePartition(ORIGIN, new Revision(9, 50), partition(0, 1));
        backups.savePartition(ORIGIN, new Revision(10, 60), partition(5, 3));

        backups.savePartition(ORIGIN, new Revision(9, 55), partition(0, 2));
        assertThat(backups.partition(ORIGIN)).isEqualTo(partition(5, 3));
    }

    @Test
    void aRestoredPartitionThatHasNotSavedYetIsAtItsBase() throws IOException {
        assertThat(backups.partition(ORIGIN)).isEqualTo(SavedPartition.EMPTY);
        backups.saveBase(ORIGIN, partition(0, 2));
        assertThat(backups.partition(ORIGIN)).isEqualTo(partition(0, 2));
    }

    @Test
    void adoptionLeavesOutWhatWasDeletedBeforeOrAfterTheSave() {
        SavedPartition whole = partition(15, 4).adopt(object -> true);
        assertThat(whole.logStartOffset()).isEqualTo(15);
        assertThat(whole.manifest().objects()).hasSize(3);
        assertThat(whole.manifest().term()).isEqualTo(5);

        assertThat(partition(15, 4).adopt(object -> object.baseOffset() >= 30).logStartOffset())
                .isEqualTo(30);
        assertThat(partition(15, 4).adopt(object -> false).logStartOffset()).isEqualTo(40);
        assertThat(partition(70, 4).adopt(object -> true).endOffset()).isEqualTo(70);
    }

    @Test
    void aCorruptSaveIsRefusedAndHidesNoOtherTopic() throws IOException {
        saveTopic(1);
        saveTopic(2);
        ObjectStore.Listed first = store.list("", "").objects().get(0);
        byte[] bytes = new byte[(int) first.size()];
        store.get(first.key(), 0, bytes.length).get(bytes);
        bytes[bytes.length - 1] ^= 1;
        store.put(first.key(), ObjectStore.Content.of(bytes));

        assertThatThrownBy(() -> backups.topic(ORIGIN.clusterId(), new UUID(1, 1)))
                .isInstanceOf(CorruptObjectException.class);
        Catalog catalog = Catalog.read(store, "");
        assertThat(catalog.topics()).extracting(Catalog.Entry::topicId).containsExactly(new UUID(1, 2));
        assertThat(catalog.problems()).singleElement().asString().contains("fails its CRC");
    }

    @Test
    void theCatalogPagesThroughTopicsAndSkipsTheirObjects() throws IOException {
        for (RemoteObject object : partition(0, 3_100).manifest().objects()) {
            store.put(object.key(), ObjectStore.Content.of(new byte[1]));
        }
        for (int topic = 1; topic <= 60; topic++) {
            saveTopic(topic);
        }
        backups.forgetTopic(ORIGIN.clusterId(), new UUID(1, 60), new Revision(1, 2));

        List<Catalog.Entry> found = new ArrayList<>();
        int pages = 0;
        for (String cursor = ""; cursor != null; pages++) {
            Catalog page = Catalog.read(store, cursor);
            found.addAll(page.topics());
            cursor = page.cursor();
        }
        assertThat(found)
                .hasSize(59)
                .doesNotHaveDuplicates()
                .allMatch(entry -> entry.clusterId().equals("old.cluster"));
        assertThat(pages).isLessThanOrEqualTo(3);
    }

    private void saveTopic(int number) throws IOException {
        SavedTopic topic = SavedTopic.builder().name("topic-" + number).build();
        backups.saveTopic(new FolderWriter(0), ORIGIN.clusterId(), new UUID(1, number), new Revision(1, 1), topic);
    }
}
