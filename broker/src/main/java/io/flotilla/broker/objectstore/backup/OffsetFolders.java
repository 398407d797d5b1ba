package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.SavedOffsets;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Saves and reads the offsets of groups, in one folder for each coordinator. Blocks; thread-safe. */
public final class OffsetFolders {
    private static final String COMMITTED = "-offsets/";
    private static final String SHARED = "-shares/";

    static final List<String> KINDS = List.of(COMMITTED, SHARED);

    private OffsetFolders() {}

    /**
     * What one coordinator saved.
     *
     * @param shared whether these are the start offsets of share groups
     * @param problem why the offsets cannot be read and are empty, or null
     */
    public record Folder(
            String prefix,
            boolean shared,
            SavedOffsets saved,
            @Nullable String problem) {}

    /** The folder of the coordinator on a partition of an internal topic. The topic's id keeps two clusters of the same id apart. */
    public static String prefix(String clusterId, TopicInfo topic, int partition) {
        String kind = topic.name().equals(TopicNames.SHARE_GROUP_STATE) ? SHARED : COMMITTED;
        return Origin.clusterPrefix(clusterId) + kind + Ids.format(topic.id()) + "." + partition + "/";
    }

    public static void save(
            ObjectStore store, FolderWriter writer, String prefix, Revision revision, SavedOffsets offsets)
            throws ObjectStoreException {
        writer.save(store, prefix, revision, Folders.encodeMessage(offsets));
    }

    /** The offsets in one folder, from the writer's last save on; none if they are corrupt or archived, so that the next save can replace them. */
    public static List<SavedOffsets.Offset> read(ObjectStore store, FolderWriter writer, String prefix)
            throws ObjectStoreException {
        return readSaved(store, writer, prefix).offsets();
    }

    /** Like {@link #read}, with the starts. */
    public static SavedOffsets readSaved(ObjectStore store, FolderWriter writer, String prefix)
            throws ObjectStoreException {
        List<Listed> revisions = Listings.current(store, prefix, store.list(prefix, writer.lastSaveStart(prefix)));
        SavedOffsets none = SavedOffsets.builder().build();
        try {
            return revisions.isEmpty() ? none : readOrNewer(store, revisions.getLast());
        } catch (CorruptObjectException e) {
            return none;
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.ARCHIVED) {
                throw e;
            }
            return none;
        }
    }

    /** Reads every folder of a cluster. That can take minutes in a bucket with hidden versions. */
    public static List<Folder> readAll(ObjectStore store, String clusterId) throws ObjectStoreException {
        return readAll(store, clusterId, Superseded.NONE);
    }

    /** Prefers the offsets that were {@link Superseded} at a time. */
    public static List<Folder> readAll(ObjectStore store, String clusterId, long supersededMs)
            throws ObjectStoreException {
        List<Folder> all = new ArrayList<>();
        for (String kind : KINDS) {
            String prefix = Origin.clusterPrefix(clusterId) + kind;
            for (String after = ""; after != null; ) {
                ObjectStore.Page page = store.list(prefix, after);
                for (ObjectStore.Page folder : Listings.byFolder(page)) {
                    List<Listed> revisions = Listings.current(store, Folders.folderOf(folder.lastKey()), folder);
                    all.add(readFolder(store, Superseded.choose(revisions, supersededMs), kind.equals(SHARED)));
                }
                after = page.hasMore() ? skipFolder(page.lastKey()) : null;
            }
        }
        return all;
    }

    /** Never goes back, whatever a stranger has put into the folder. */
    private static String skipFolder(String key) {
        String end = Folders.folderOf(key) + Listings.END;
        return end.compareTo(key) > 0 ? end : key;
    }

    private static Folder readFolder(ObjectStore store, Listed object, boolean shared) throws ObjectStoreException {
        try {
            return new Folder(prefixOf(object), shared, readOrNewer(store, object), null);
        } catch (CorruptObjectException e) {
            return new Folder(prefixOf(object), shared, SavedOffsets.builder().build(), e.getMessage());
        }
    }

    /** Names the expected folders that are corrupt or missing. */
    public static List<String> problems(List<Folder> found, List<String> expected) {
        Map<String, @Nullable String> problems = new TreeMap<>();
        expected.forEach(prefix -> problems.put(prefix, "The offsets in " + prefix + " are missing"));
        found.forEach(folder -> problems.replace(folder.prefix(), folder.problem()));
        return problems.values().stream().filter(Objects::nonNull).toList();
    }

    /** A running cluster may have replaced the object since the listing. */
    private static SavedOffsets readOrNewer(ObjectStore store, Listed object)
            throws ObjectStoreException, CorruptObjectException {
        Folders folders = new Folders(store);
        try {
            return folders.read(object, OffsetFolders::decode);
        } catch (ObjectStoreException e) {
            List<Listed> newer = e.kind() == ObjectStoreException.Kind.NOT_FOUND
                    ? Listings.current(store, prefixOf(object))
                    : List.of();
            if (newer.isEmpty()) {
                throw e;
            }
            return folders.read(newer.getLast(), OffsetFolders::decode);
        }
    }

    private static String prefixOf(Listed object) {
        return Folders.folderOf(object.key());
    }

    private static SavedOffsets decode(ByteBuf in) {
        return SavedOffsets.read(in, Folders.VERSION);
    }
}
