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
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Saves and reads the offsets of groups, in one folder for each coordinator. Blocks; thread-safe. */
public final class OffsetFolders {
    private static final String COMMITTED = "-offsets/";
    private static final String SHARED = "-shares/";

    /** The objects of the last {@link #readAll}: a restore needs them all for each topic. */
    private volatile Map<Listed, SavedOffsets> recent = Map.of();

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

    public static void save(ObjectStore store, String prefix, Revision revision, SavedOffsets offsets)
            throws ObjectStoreException {
        new Folders(store).save(prefix, revision, out -> offsets.write(out, Folders.VERSION));
    }

    /** The offsets in one folder; none if they are corrupt, so that the next save can replace them. */
    public static List<SavedOffsets.Offset> read(ObjectStore store, String prefix) throws IOException {
        try {
            return new Folders(store)
                    .newest(prefix, OffsetFolders::decode)
                    .map(SavedOffsets::offsets)
                    .orElse(List.of());
        } catch (CorruptObjectException e) {
            return List.of();
        }
    }

    /** Reads every folder of a cluster, and keeps the result in memory until {@link #forget}. */
    public List<Folder> readAll(ObjectStore store, String clusterId) throws ObjectStoreException {
        return readAll(store, clusterId, Superseded.NONE);
    }

    /** Prefers the offsets that were {@link Superseded} at a time. */
    public List<Folder> readAll(ObjectStore store, String clusterId, long supersededMs) throws ObjectStoreException {
        Folders folders = new Folders(store);
        Map<Listed, SavedOffsets> read = new HashMap<>();
        List<Folder> all = new ArrayList<>();
        for (String kind : List.of(COMMITTED, SHARED)) {
            Map<String, List<Listed>> byFolder = folders.listAll(Origin.clusterPrefix(clusterId) + kind).stream()
                    .collect(Collectors.groupingBy(OffsetFolders::prefixOf, TreeMap::new, Collectors.toList()));
            for (List<Listed> revisions : byFolder.values()) {
                Listed object = Superseded.choose(revisions, supersededMs);
                try {
                    SavedOffsets known = recent.get(object);
                    SavedOffsets saved = known != null ? known : readOrNewer(folders, object);
                    read.put(object, saved);
                    all.add(new Folder(prefixOf(object), kind.equals(SHARED), saved, null));
                } catch (CorruptObjectException e) {
                    all.add(new Folder(
                            prefixOf(object),
                            kind.equals(SHARED),
                            SavedOffsets.builder().build(),
                            e.getMessage()));
                }
            }
        }
        recent = read;
        return all;
    }

    public void forget() {
        recent = Map.of();
    }

    /** Names the expected folders that are corrupt or missing. */
    public static List<String> problems(List<Folder> found, List<String> expected) {
        Map<String, @Nullable String> problems = new TreeMap<>();
        expected.forEach(prefix -> problems.put(prefix, "The offsets in " + prefix + " are missing"));
        found.forEach(folder -> problems.replace(folder.prefix(), folder.problem()));
        return problems.values().stream().filter(Objects::nonNull).toList();
    }

    /** A running cluster may have replaced the object since the listing. */
    private static SavedOffsets readOrNewer(Folders folders, Listed object)
            throws ObjectStoreException, CorruptObjectException {
        try {
            return folders.read(object, OffsetFolders::decode);
        } catch (ObjectStoreException e) {
            List<Listed> newer =
                    e.kind() == ObjectStoreException.Kind.NOT_FOUND ? folders.listAll(prefixOf(object)) : List.of();
            if (newer.isEmpty()) {
                throw e;
            }
            return folders.read(newer.get(newer.size() - 1), OffsetFolders::decode);
        }
    }

    private static String prefixOf(Listed object) {
        return Folders.folderOf(object.key());
    }

    private static SavedOffsets decode(ByteBuf in) {
        return SavedOffsets.read(in, Folders.VERSION);
    }
}
