package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A stored cut counts as corrupt, or survives a round trip. A restore can check any cut that was read, and gives groups only offsets in
 * restored partitions. An input is what follows the object's checksum and version.
 */
@NullMarked
public final class CutFuzzer {
    private static final short VERSION = 0;
    private static final UUID ID = new UUID(1, 2);
    private static final String FOLDER = CutFolder.prefix("lost", ID);
    private static final String OFFSETS = "lost/-offsets/coordinator.0/";
    private static final SavedTopic TOPIC =
            SavedTopic.builder().name("t").backupId(ID).cleanupPolicy("compact").build();
    private static final RestorePoint NO_RECORDS =
            new RestorePoint(SavedPartition.EMPTY, SavedGeneration.NONE, List.of());
    private static final List<RestoreTopicResponse.Partition> RESTORED = List.of(
            RestoreTopicResponse.Partition.builder().endOffset(9).build(),
            RestoreTopicResponse.Partition.builder().startOffset(3).endOffset(9).build());
    private static final List<Folder> SAVED_OFFSETS = List.of(new Folder(
            OFFSETS,
            false,
            SavedOffsets.builder()
                    .offsets(List.of(
                            new SavedOffsets.Offset("g", ID, 0, 2, "moved back", 0, ""),
                            new SavedOffsets.Offset("new", ID, 1, 8, "", 0, "")))
                    .position(7)
                    .build(),
            null));

    private CutFuzzer() {}

    public static List<byte[]> seeds() {
        List<SavedCut.Partition> partitions =
                List.of(new SavedCut.Partition(0, 4, 6, 1, true), new SavedCut.Partition(3, 5, 5, 2, false));
        return List.of(
                bytes(SavedCut.builder().build()),
                bytes(new SavedCut(
                        1_000,
                        2_000,
                        3_000,
                        List.of(
                                new SavedCut.Topic(ID, true, partitions),
                                new SavedCut.Topic(new UUID(3, 4), false, List.of())),
                        List.of(
                                new SavedCut.Offset("g", ID, 0, 4, "at the cut", false),
                                new SavedCut.Offset("workers", ID, 1, 5, "", true)),
                        List.of(new SavedCut.Position(OFFSETS, 6)))));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        ObjectStore store = emptyStore();
        new Folders(store).save(FOLDER, new Revision(1, 1), out -> out.writeBytes(input));
        SavedCut cut;
        try {
            cut = CutFolder.read(store, FOLDER).orElseThrow();
        } catch (CorruptObjectException refused) {
            return;
        }
        String adopted = CutFolder.prefix("new", ID);
        CutFolder.saveCopy(store, adopted, cut);
        Fuzz.check(CutFolder.read(store, adopted).orElseThrow().equals(cut), "it changed in a round trip");
        restore(store, TopicCut.of(cut, ID, TOPIC));
    }

    private static void restore(ObjectStore store, TopicCut cut) throws IOException {
        for (int partition = 0; partition < RESTORED.size(); partition++) {
            var _ = new CutCheck(TOPIC, cut).problem(store, new Origin("lost", ID, partition), NO_RECORDS);
        }
        if (cut.covers()) {
            for (boolean shared : List.of(false, true)) {
                for (SavedOffsets.Offset offset : cut.rewind(SAVED_OFFSETS, shared, RESTORED)) {
                    Fuzz.check(
                            offset.partition() >= 0 && offset.partition() < RESTORED.size(),
                            "an offset is in no restored partition");
                    Fuzz.check(offset.rewind() >= 0, "a rewind moves a group forward");
                }
            }
        }
    }

    private static ObjectStore emptyStore() throws IOException {
        FileSystem files = new MemoryFileSystem();
        Path root = Path.of("/store");
        SmallFiles.createDirectories(files, root);
        return FileObjectStore.open(files, root, () -> ID, () -> 0);
    }

    private static byte[] bytes(SavedCut cut) {
        byte[] bytes = new byte[cut.size(VERSION)];
        cut.write(Unpooled.wrappedBuffer(bytes).clear(), VERSION);
        return bytes;
    }
}
