package io.flotilla.broker.objectstore.generation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Listings;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the store had of a partition when a leader found it ahead of the log. No sweep deletes its objects while it exists. It is saved
 * once and lists the objects itself, so it depends on no manifest. Immutable; methods that take the store block.
 *
 * @param point what a restore of this history takes
 * @param otherKeys further objects that the log of this history may name, and needs if its volumes return
 */
public record SupersededHistory(RestorePoint point, List<String> otherKeys) {
    /** The prefix of all superseded histories of a partition. */
    public static String folder(Origin origin) {
        return Origin.topicPrefix(origin.clusterId(), origin.topicId()) + "superseded-histories/" + origin.partition()
                + "/";
    }

    /** The prefix of the history that was superseded at a time, in milliseconds since the epoch. */
    public static String folder(Origin origin, long timeMs) {
        return folder(origin) + timeMs + "/";
    }

    /** When a partition's histories were superseded, oldest first. */
    public static List<Long> times(ObjectStore store, Origin origin) throws ObjectStoreException {
        return List.copyOf(list(store, origin).keySet());
    }

    /** The object that describes each history, by the time at which it was superseded. */
    public static NavigableMap<Long, Listed> list(ObjectStore store, Origin origin) throws ObjectStoreException {
        NavigableMap<Long, Listed> histories = new TreeMap<>();
        Folders folders = new Folders(store);
        Listings.current(store, Backups.manifestFolder(origin))
                .forEach(each -> histories.put(Superseded.timeOf(each), each));
        histories.remove(Superseded.NONE);

        String folder = folder(origin);
        for (Listed object : folders.listAll(folder)) {
            String time = object.key().substring(folder.length()).split("/", -1)[0];
            if (time.matches("\\d{1,18}")) {
                histories.put(Long.valueOf(time), object);
            }
        }
        return histories;
    }

    /** Throws {@link CorruptObjectException} if the history is corrupt or missing. */
    public static SupersededHistory read(ObjectStore store, Origin origin, long timeMs) throws IOException {
        Listed object = list(store, origin).get(timeMs);
        if (object == null) {
            throw new CorruptObjectException(folder(origin, timeMs), "is missing");
        }
        boolean isManifest = Superseded.timeOf(object) != Superseded.NONE;
        return new Folders(store)
                .read(object, isManifest ? SupersededHistory::decodeManifest : SupersededHistory::decode);
    }

    /** The keys of the objects of all histories of a partition. */
    public static Set<String> allKeys(ObjectStore store, Origin origin) throws IOException {
        Set<String> keys = new HashSet<>();
        for (long timeMs : times(store, origin)) {
            read(store, origin, timeMs).keys().forEach(keys::add);
        }
        return keys;
    }

    public Stream<String> keys() {
        return Stream.concat(point.objects().stream().map(point::key), otherKeys.stream());
    }

    public void save(ObjectStore store, Origin origin, long nowMs) throws ObjectStoreException {
        new Folders(store).save(folder(origin, nowMs), Revision.ONLY, this::encode);
    }

    /** Deletes the object that describes a history. Returns false if the store refuses. */
    public static boolean delete(ObjectStore store, Origin origin, long timeMs) throws ObjectStoreException {
        Listed object = list(store, origin).get(timeMs);
        try {
            if (object != null) {
                store.delete(List.of(object.key()));
            }
            return true;
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.REFUSED) {
                throw e;
            }
            return false;
        }
    }

    /** Before format version 8, a tiered history is only a superseded revision of the manifest. */
    private static SupersededHistory decodeManifest(ByteBuf in) {
        return new SupersededHistory(
                new RestorePoint(SavedPartition.read(in), SavedGeneration.NONE, List.of()), List.of());
    }

    private void encode(ByteBuf out) {
        byte[] lines = String.join("\n", otherKeys).getBytes(UTF_8);
        point.tiered().write(out.writeInt(lines.length).writeBytes(lines));
        point.copy().write(out);
    }

    private static SupersededHistory decode(ByteBuf in) {
        List<String> otherKeys =
                in.readSlice(in.readInt()).toString(UTF_8).lines().toList();
        return new SupersededHistory(
                new RestorePoint(SavedPartition.read(in), SavedGeneration.read(in), List.of()), otherKeys);
    }
}
