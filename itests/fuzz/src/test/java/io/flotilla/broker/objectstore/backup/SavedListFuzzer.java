package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.FileObjectStore;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A manifest that is saved in parts, a superseded history and a manifest's change are refused, or survive a round trip. For the first two, an
 * input is what follows an object's checksum and version.
 */
public final class SavedListFuzzer {
    private static final short WITH_PARTS = 1;
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 2), 0);
    private static final String FOLDER = "manifests/0/";
    private static final String PART_NAME = "part";
    private static final byte[] PART =
            Folders.encode(Folders.VERSION, out -> ManifestCodec.writeObjects(out, List.of(object(0), object(10))));

    private SavedListFuzzer() {}

    public static List<byte[]> seeds() {
        List<EpochStart> epochs = List.of(new EpochStart(1, 0));
        SavedPartition saved = new SavedPartition(10, new Manifest(3, 1, List.of(object(20)), epochs, 30, 20), 25);
        byte[] inParts = bytes(out -> {
            new ListPart(PART_NAME, PART.length, 1, 1).write(out.writeInt(1));
            saved.writeWithStableOffset(out);
        });
        byte[] history = bytes(out -> {
            saved.write(out.writeInt(3).writeBytes(new byte[] {'a', '\n', 'b'}));
            new SavedGeneration(1, 2, Generation.EMPTY.plus(object(0), 1, 0, 0)).write(out);
        });
        return List.of(
                inParts,
                history,
                ByteBufUtil.getBytes(ManifestCodec.encode(new ManifestChange.Merged(object(0)))),
                ByteBufUtil.getBytes(ManifestCodec.encode(new ManifestChange.Uploaded(object(0), epochs, 0))));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        FileSystem files = new MemoryFileSystem();
        Path root = Path.of("/store");
        files.createDirectories(root);
        try (ObjectStore store = FileObjectStore.open(files, root, () -> new UUID(0, 0), () -> 0)) {
            checkParts(new Folders(store), input);
            checkHistory(store, input);
        }
        checkChange(input);
    }

    private static void checkParts(Folders folders, byte[] input) throws IOException {
        folders.put(ListPart.folder(FOLDER) + PART_NAME, PART);
        folders.put(FOLDER + Revision.ONLY, Folders.encode(WITH_PARTS, out -> out.writeBytes(input)));
        SavedPartition saved;
        try {
            saved = newest(folders);
        } catch (CorruptObjectException refused) {
            return;
        }
        folders.save(FOLDER, new Revision(1, 1), saved::writeWithStableOffset);
        Fuzz.check(newest(folders).equals(saved), "the manifest changed in a round trip");
    }

    private static SavedPartition newest(Folders folders) throws IOException {
        return folders.newestList(
                        FOLDER,
                        (body, older) ->
                                SavedPartition.readWithStableOffset(body).after(older))
                .orElseThrow();
    }

    private static void checkHistory(ObjectStore store, byte[] input) throws IOException {
        new Folders(store).save(SupersededHistory.folder(ORIGIN, 1), Revision.ONLY, out -> out.writeBytes(input));
        SupersededHistory history;
        try {
            history = SupersededHistory.read(store, ORIGIN, 1);
        } catch (CorruptObjectException refused) {
            return;
        }
        history.save(store, ORIGIN, 2);
        SupersededHistory again = SupersededHistory.read(store, ORIGIN, 2);
        Fuzz.check(again.point().equals(history.point()), "the history changed in a round trip");
        Fuzz.check(keys(again).equals(keys(history)), "the history spares other objects after a round trip");
    }

    /** An empty line names no object. */
    private static List<String> keys(SupersededHistory history) {
        return history.keys().filter(key -> !key.isEmpty()).toList();
    }

    private static void checkChange(byte[] input) {
        ManifestChange change;
        try {
            change = ManifestCodec.decode(Unpooled.wrappedBuffer(input));
        } catch (IllegalArgumentException refused) {
            return;
        }
        Fuzz.check(
                ManifestCodec.decode(ManifestCodec.encode(change)).equals(change), "the entry changed in a round trip");
    }

    private static RemoteObject object(long baseOffset) {
        return new RemoteObject(ORIGIN, baseOffset, baseOffset + 10, 1, 7, 200, 90, 5, 6);
    }

    private static byte[] bytes(Consumer<ByteBuf> writer) {
        ByteBuf out = Unpooled.buffer();
        writer.accept(out);
        return ByteBufUtil.getBytes(out);
    }
}
