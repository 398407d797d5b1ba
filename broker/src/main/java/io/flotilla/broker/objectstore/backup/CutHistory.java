package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The cuts that a cluster keeps for a restore to an earlier time, each under its {@code takenMs}. Times are in milliseconds since the
 * epoch. Blocks; thread-safe.
 *
 * <p>The topics' definitions and each coordinator's offsets are <em>blocks</em>. The cuts of one hour share a large block while it does not
 * change. So a sweep needs to read no cut: a block goes with the last cut of its hour.
 */
public final class CutHistory {
    static final String FOLDER = "-history.";

    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    /** A smaller block costs less within each cut than its request would. */
    private static final int MIN_SHARED_BYTES = 4_096;

    private static final Pattern NAME = Pattern.compile("\\d{13}(\\.[\\w-]{22})?");

    /** A block's bytes, or the hash and the size of the object that has them; 0 if none has. */
    private record Block(ByteBuf inline, UUID hash, int size) {}

    private record Stored(SavedCut marks, List<Block> blocks) {}

    private final ObjectStore store;
    private final Folders folders;
    private final String cuts;
    private final String blocks;

    public CutHistory(ObjectStore store, String clusterId, UUID backupId) {
        String prefix = Origin.clusterPrefix(clusterId) + FOLDER + Ids.format(backupId) + "/";
        this.store = store;
        this.folders = new Folders(store);
        this.cuts = prefix + "cuts/";
        this.blocks = prefix + "blocks/";
    }

    /** The times of the kept cuts, oldest first. It takes one request for each 1,000. */
    public List<Long> times() throws ObjectStoreException {
        return named(cuts, folders.listAll(cuts)).stream()
                .map(CutHistory::timeOf)
                .toList();
    }

    /** The time of the oldest kept cut, with one request. */
    public OptionalLong oldest() throws ObjectStoreException {
        return named(cuts, store.list(cuts, "").objects()).stream()
                .mapToLong(CutHistory::timeOf)
                .findFirst();
    }

    /**
     * Reads the last cut that was taken at or before a time; empty if there is none.
     *
     * @throws CorruptObjectException if that cut fails its check or lacks a block
     */
    public Optional<KeptCut> before(long timeMs) throws IOException {
        Optional<Listed> found = named(cuts, folders.listAll(cuts)).stream()
                .filter(object -> timeOf(object) <= timeMs)
                .reduce((earlier, later) -> later);
        return found.isEmpty() ? Optional.empty() : Optional.of(read(found.get()));
    }

    private KeptCut read(Listed object) throws IOException {
        Stored stored = folders.read(object, CutHistory::decode);
        List<byte[]> bodies = new ArrayList<>();
        for (Block block : stored.blocks()) {
            bodies.add(block.size() == 0 ? ByteBufUtil.getBytes(block.inline()) : readShared(timeOf(object), block));
        }
        try {
            Map<UUID, SavedTopic> topics = decodeTopics(Unpooled.wrappedBuffer(bodies.removeFirst()));
            List<PackedOffsets> offsets =
                    bodies.stream().map(PackedOffsets::new).toList();
            return new KeptCut(new PackedCut(stored.marks(), offsets).unpack(), topics);
        } catch (RuntimeException e) {
            throw new CorruptObjectException(object.key(), "is malformed: " + e.getMessage());
        }
    }

    private byte[] readShared(long takenMs, Block block) throws IOException {
        String key = hourPrefix(takenMs) + Ids.format(block.hash());
        try {
            return folders.read(new Listed(key, block.size()), ByteBufUtil::getBytes);
        } catch (ObjectStoreException e) {
            if (e.kind() == ObjectStoreException.Kind.NOT_FOUND) {
                throw new CorruptObjectException(key, "is missing");
            }
            throw e;
        }
    }

    /** Keeps a cut with the definitions of its topics, by id. The store must have the cut's records. */
    public void save(PackedCut cut, Map<UUID, SavedTopic> topics) throws ObjectStoreException {
        List<byte[]> bodies = new ArrayList<>(List.of(encodeTopics(topics)));
        cut.offsets().forEach(packed -> bodies.add(packed.bytes()));
        String hour = hourPrefix(cut.marks().takenMs());
        // A listing, unlike a memory of earlier saves, also shows what the store has lost.
        Set<String> existing = bodies.stream().allMatch(body -> body.length < MIN_SHARED_BYTES)
                ? Set.of()
                : folders.listAll(hour).stream().map(Listed::key).collect(Collectors.toSet());
        ByteBuf tail = Unpooled.buffer();
        for (byte[] body : bodies) {
            if (body.length < MIN_SHARED_BYTES) {
                tail.writeInt(body.length).writeBytes(body);
                continue;
            }
            UUID hash = UUID.nameUUIDFromBytes(body);
            if (!existing.contains(hour + Ids.format(hash))) {
                folders.put(
                        hour + Ids.format(hash),
                        Folders.encode(Folders.VERSION, body.length, out -> out.writeBytes(body)));
            }
            writeId(tail.writeInt(-(Folders.HEADER_BYTES + body.length)), hash);
        }
        folders.put(
                cuts + digits(cut.marks().takenMs()),
                Folders.encode(Folders.VERSION, cut.marks().size(Folders.VERSION) + tail.readableBytes(), out -> {
                    cut.marks().write(out, Folders.VERSION);
                    out.writeBytes(tail);
                }));
    }

    private static Stored decode(ByteBuf in) {
        SavedCut marks = SavedCut.read(in, Folders.VERSION);
        List<Block> found = new ArrayList<>();
        while (in.isReadable()) {
            int length = in.readInt();
            found.add(
                    length < 0
                            ? new Block(Unpooled.EMPTY_BUFFER, readId(in), -length)
                            : new Block(in.readSlice(length), new UUID(0, 0), 0));
        }
        return new Stored(marks, found);
    }

    private static byte[] encodeTopics(Map<UUID, SavedTopic> topics) {
        ByteBuf out = Unpooled.buffer();
        topics.forEach((id, topic) -> topic.write(writeId(out, id), Folders.VERSION));
        return ByteBufUtil.getBytes(out);
    }

    private static Map<UUID, SavedTopic> decodeTopics(ByteBuf in) {
        Map<UUID, SavedTopic> topics = new LinkedHashMap<>();
        while (in.isReadable()) {
            topics.put(readId(in), SavedTopic.read(in, Folders.VERSION));
        }
        return topics;
    }

    private static ByteBuf writeId(ByteBuf out, UUID id) {
        return out.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
    }

    private static UUID readId(ByteBuf in) {
        return new UUID(in.readLong(), in.readLong());
    }

    /** Deletes the cuts that were taken before a time, and then the blocks of the hours that had ended by then. */
    public void deleteBefore(long timeMs) throws ObjectStoreException {
        deleteBefore(cuts, timeMs);
        deleteBefore(blocks, timeMs - Math.floorMod(timeMs, HOUR_MS));
    }

    private void deleteBefore(String folder, long timeMs) throws ObjectStoreException {
        for (Page page = store.list(folder, ""); ; page = store.list(folder, page.lastKey())) {
            List<Listed> own = named(folder, page.objects());
            List<String> old = own.stream()
                    .filter(object -> timeOf(object) < timeMs)
                    .map(Listed::key)
                    .toList();
            if (!old.isEmpty()) {
                store.delete(old);
            }
            if (!page.hasMore() || old.size() < own.size()) {
                return;
            }
        }
    }

    /** Leaves out what a stranger has put into the folder. */
    private static List<Listed> named(String folder, List<Listed> objects) {
        return objects.stream()
                .filter(object ->
                        NAME.matcher(object.key().substring(folder.length())).matches())
                .toList();
    }

    private static long timeOf(Listed object) {
        int start = object.key().lastIndexOf('/') + 1;
        return Long.parseLong(object.key(), start, start + 13, 10);
    }

    private String hourPrefix(long takenMs) {
        return blocks + digits(takenMs - Math.floorMod(takenMs, HOUR_MS)) + ".";
    }

    private static String digits(long timeMs) {
        return String.format(Locale.ROOT, "%013d", timeMs);
    }
}
