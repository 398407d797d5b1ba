package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.ListSavedTopicsResponse.Cluster;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of the topics and states that clusters have saved in a store. Each appears with its newest revision.
 *
 * @param problems about saved topics that cannot be read
 * @param cursor where the next page starts; null after the last
 */
public record Catalog(
        List<Entry> topics,
        List<Cluster> clusters,
        List<String> problems,
        @Nullable String cursor) {
    /** Each topic costs a request. */
    private static final int MAX_TOPICS = 50;

    private static final String CLUSTER_ID = "((?:[\\w*+-]|%\\p{XDigit}{2})+)/";
    private static final String ID = "([\\w-]{22})/";
    private static final String REVISION = "(?:" + Pattern.quote(Superseded.PREFIX) + ")?[\\d-]+";
    private static final Pattern TOPIC_KEY = Pattern.compile(CLUSTER_ID + ID + Backups.TOPIC + "/\\d[\\d-]+");
    private static final Pattern CLUSTER_KEY =
            Pattern.compile(CLUSTER_ID + Pattern.quote(Backups.CLUSTER) + ID + REVISION);

    /** A saved topic, and whose it is. */
    public record Entry(String clusterId, UUID topicId, SavedTopic topic) {}

    /**
     * Reads a page. Blocks.
     *
     * @param cursor empty for the first page
     */
    public static Catalog read(ObjectStore store, String cursor) throws ObjectStoreException {
        ObjectStore.Page page = store.list("", cursor);
        List<Entry> topics = new ArrayList<>();
        List<Cluster> clusters = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (ObjectStore.Page folder : Listings.byFolder(page)) {
            if (!isTopicOrState(folder.lastKey())) {
                continue;
            }
            List<Listed> revisions = Listings.current(store, Folders.folderOf(folder.lastKey()), folder);
            Listed object = revisions.getLast();
            Matcher state = CLUSTER_KEY.matcher(object.key());
            if (state.matches()) {
                clusters.add(cluster(store, object, state));
            }
            Matcher key = TOPIC_KEY.matcher(object.key());
            if (!key.matches()) {
                continue;
            }
            try {
                topics.add(new Entry(
                        URLDecoder.decode(key.group(1), StandardCharsets.UTF_8),
                        Ids.parse(key.group(2)),
                        new Folders(store).read(object, Backups::readTopic)));
            } catch (CorruptObjectException e) {
                problems.add(String.valueOf(e.getMessage()));
            } catch (ObjectStoreException e) {
                requireArchived(e);
                problems.add(String.valueOf(e.getMessage()));
            }
            if (topics.size() == MAX_TOPICS) {
                return new Catalog(topics, clusters, problems, skipRest(object.key()));
            }
        }
        return new Catalog(topics, clusters, problems, page.hasMore() ? skipRest(page.lastKey()) : null);
    }

    /**
     * Reads a page of this cluster's live and deleted topics with one name. It lists no other key, so the page says nothing about the
     * rest of the store. Blocks.
     *
     * @param cursor empty for the first page
     */
    public static Catalog named(ObjectStore store, MetadataImage image, String name, String cursor) throws IOException {
        TopicInfo live = image.topic(name);
        // The metadata has no names of deleted topics.
        List<UUID> ids = Stream.concat(
                        Stream.ofNullable(live).map(TopicInfo::id),
                        image.remoteDeletions().stream().filter(image::isKept))
                .filter(id -> Ids.format(id).compareTo(cursor) > 0)
                .sorted(Comparator.comparing(Ids::format))
                .limit(MAX_TOPICS)
                .toList();
        List<Entry> topics = new ArrayList<>();
        int corrupt = 0;
        for (UUID id : ids) {
            try {
                new Backups(store)
                        .topic(image.clusterId(), id)
                        .filter(topic -> topic.name().equals(name)
                                || TopicKind.ownerOf(topic.name()).equals(name))
                        .ifPresent(topic -> topics.add(new Entry(image.clusterId(), id, topic)));
            } catch (CorruptObjectException e) {
                corrupt++;
            }
        }
        return new Catalog(
                topics,
                List.of(),
                corrupt == 0 ? List.of() : List.of("the saved settings of a topic are corrupt; ask an administrator"),
                ids.size() < MAX_TOPICS ? null : Ids.format(ids.get(MAX_TOPICS - 1)));
    }

    private static Cluster cluster(ObjectStore store, Listed object, Matcher key) throws ObjectStoreException {
        Cluster.Builder cluster = Cluster.builder()
                .clusterId(URLDecoder.decode(key.group(1), StandardCharsets.UTF_8))
                .backupId(Ids.parse(key.group(2)));
        try {
            SavedCluster saved = new Folders(store).read(object, Backups::readCluster);
            return cluster.savedMs(saved.savedMs())
                    .topics(saved.topics().size())
                    .build();
        } catch (CorruptObjectException e) {
            // Only a restore of this cluster needs the object, and names it.
            return cluster.build();
        } catch (ObjectStoreException e) {
            requireArchived(e);
            return cluster.build();
        }
    }

    /** One cluster's archived objects must not hide the other clusters. */
    private static void requireArchived(ObjectStoreException failure) throws ObjectStoreException {
        if (failure.kind() != ObjectStoreException.Kind.ARCHIVED) {
            throw failure;
        }
    }

    private static boolean isTopicOrState(String key) {
        return TOPIC_KEY.matcher(key).matches() || CLUSTER_KEY.matcher(key).matches();
    }

    /**
     * A key after which the next topic or state starts, once this key's folder is read. So a topic or the offsets cost one listing, however
     * many objects and hidden versions they have.
     */
    private static String skipRest(String key) {
        String[] parts = key.split("/", -1);
        boolean pastSettings = parts.length > 3 && parts[2].compareTo(Backups.TOPIC) > 0;
        boolean isOffsets = parts.length > 3 && OffsetFolders.KINDS.contains(parts[1] + "/");
        boolean isHistory = parts.length > 3 && parts[1].startsWith(CutHistory.FOLDER);
        return (isTopicOrState(key) || pastSettings || isOffsets || isHistory) && parts[2].compareTo(Listings.END) < 0
                ? parts[0] + "/" + parts[1] + "/" + Listings.END
                : key;
    }
}
