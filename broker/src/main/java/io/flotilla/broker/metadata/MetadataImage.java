package io.flotilla.broker.metadata;

import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.message.ClusterRestoreRecord;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import org.pcollections.HashPMap;
import org.pcollections.TreePMap;

/**
 * The cluster's committed metadata at one moment. Immutable; safe to share between threads. Images share what did not
 * change: a topic that is the same object in two images is the same topic with the same partitions and configuration.
 */
public final class MetadataImage {
    /** Before any record was read. */
    public static final MetadataImage EMPTY = new MetadataState().image();

    private final long offset;
    private final String clusterId;
    private final UUID backupId;
    private final UUID storeToken;
    private final Set<String> finishedRestores;
    private final TreePMap<Integer, BrokerInfo> brokers;
    private final TreePMap<Integer, Long> incarnations;
    private final TreePMap<Integer, Long> registrations;
    private final FeatureLevels features;
    private final TreePMap<Integer, FeatureSupport> featureSupport;
    private final List<Integer> metadataVoters;
    private final Acls acls;
    private final BalanceState balance;
    private final boolean balancesByDefault;
    private final TreePMap<Integer, Disks> disks;
    private final TreePMap<String, TopicInfo> topicsByName;
    private final HashPMap<UUID, TopicInfo> topicsById;
    private final HashPMap<UUID, Long> deletedTopics;
    private final long lastDeletion;
    private final Collection<UUID> remoteDeletions;
    private final Map<UUID, UUID> keptTopics;
    private final Map<UUID, ClusterRestoreRecord> restores;
    private final ScramUsers scramUsers;
    private final QuotaTable quotas;
    private final Mirrors mirrors;
    private final TreePMap<String, String> clusterConfigs;
    private final TreePMap<Integer, TreePMap<String, String>> brokerConfigs;
    private final TreePMap<String, TreePMap<String, String>> groupConfigs;
    private final TreePMap<String, TreePMap<String, String>> clientMetrics;
    private final MetadataSize size;
    /** Differs between equal images of different brokers. */
    private final transient TopicHistory topicHistory;

    MetadataImage(MetadataState state) {
        this.topicHistory = state.topicHistory;
        this.offset = state.offset;
        this.size = state.size.withUpkeep(state);
        this.clusterId = state.clusterId;
        this.backupId = state.backupId;
        this.storeToken = state.storeToken;
        this.finishedRestores = state.finishedRestores;
        this.brokers = state.brokers;
        this.incarnations = state.incarnations;
        this.registrations = state.registrations;
        this.features = state.features;
        this.featureSupport = state.featureSupport;
        this.metadataVoters = state.metadataVoters;
        this.acls = state.acls;
        this.balance = state.balance;
        this.balancesByDefault = state.balancesByDefault;
        this.disks = state.disks;
        this.topicsByName = state.topicsByName;
        this.topicsById = state.topicsById;
        this.deletedTopics = state.deletedTopics;
        this.remoteDeletions = state.remoteDeletions;
        this.keptTopics = state.keptTopics;
        this.restores = state.restores;
        this.quotas = state.quotas;
        this.mirrors = state.mirrors;
        this.lastDeletion = state.deletions.isEmpty() ? -1 : state.deletions.lastKey();
        this.scramUsers = state.scramUsers;
        this.clusterConfigs = state.clusterConfigs;
        this.brokerConfigs = state.brokerConfigs;
        this.groupConfigs = state.groupConfigs;
        this.clientMetrics = state.clientMetrics;
    }

    /** Kafka-style cluster id (22 characters of URL-safe base64); null until the first broker has registered. */
    public String clusterId() {
        return clusterId;
    }

    /** Names this cluster's backup, since operators may reuse a cluster id. Zero without an object store or format version 5. */
    public UUID backupId() {
        return backupId;
    }

    /** Names the mark of the object store that the cluster claimed last. Zero without a store or format version 9. */
    public UUID storeToken() {
        return storeToken;
    }

    /** The names of the restores that have run to their end in this cluster. */
    public Set<String> finishedRestores() {
        return finishedRestores;
    }

    /** Offset of the last metadata record in this image; -1 for the empty image. */
    public long offset() {
        return offset;
    }

    /** The heap that this metadata needs on each broker. */
    public MetadataSize size() {
        return size;
    }

    /** Whether no metadata was read yet: then nothing tells what there is. */
    public boolean isEmpty() {
        return offset < 0;
    }

    /** Registered brokers by id, alive or not. */
    public SortedMap<Integer, BrokerInfo> brokers() {
        return brokers;
    }

    /** Whether the broker's process with this incarnation has registered. */
    public boolean isRegistered(int brokerId, long incarnation) {
        Long registered = incarnations.get(brokerId);
        return registered != null && registered == incarnation;
    }

    /** Offset of the record in which a broker registered last; -1 for one that has not. */
    public long registeredAt(int brokerId) {
        return registrations.getOrDefault(brokerId, -1L);
    }

    /** The finalized feature levels; they tell which formats may be written and sent. */
    public FeatureLevels features() {
        return features;
    }

    /** The feature levels that a broker registered as supported; {@link FeatureSupport#NONE} for an unknown broker. */
    public FeatureSupport featureSupport(int brokerId) {
        return featureSupport.getOrDefault(brokerId, FeatureSupport.NONE);
    }

    /** Whether a topic belongs to the schema registry, so that clients may only read it. */
    public boolean isReserved(TopicInfo topic) {
        return topic.name().equals(TopicNames.SCHEMAS) && SchemasTopic.isReserved(topic, featureSupport.values());
    }

    /** Whether any registered broker serves the schema registry. */
    public boolean servesSchemas() {
        return SchemasTopic.isReserved(TopicNames.SCHEMAS, featureSupport.values());
    }

    /** The brokers that vote in the metadata group; empty before the first broker has registered. */
    public List<Integer> metadataVoters() {
        return metadataVoters;
    }

    /** The brokers' states, pinned partitions, and what the balancer is doing. */
    public BalanceState balance() {
        return balance;
    }

    /** Whether replicas move automatically where no property says so: false in a cluster that an earlier release founded. */
    public boolean balancesByDefault() {
        return balancesByDefault;
    }

    /** The access control lists. */
    public Acls acls() {
        return acls;
    }

    /** The ids of a broker's log directories; empty when they are not known. */
    public List<UUID> directories(int brokerId) {
        Disks known = disks.get(brokerId);
        return known == null ? List.of() : known.directories();
    }

    /**
     * Offset of the record in which a broker last lost a log directory, or else registered first: what it had on its disks before
     * may be gone. -1 for a broker that is not registered.
     */
    public long diskLostAt(int brokerId) {
        Disks known = disks.get(brokerId);
        return known == null ? -1 : known.lost();
    }

    /** Offset of the record since which a broker has had a log directory without a break; -1 if it does not have it. */
    public long directorySince(int brokerId, UUID directory) {
        Disks.Stay stay = stay(brokerId, directory);
        return stay == null ? -1 : stay.since();
    }

    /** Offset of the record in which a directory of a broker had gone before it came back; -1 if that is not known. */
    public long directoryLeftBefore(int brokerId, UUID directory) {
        Disks.Stay stay = stay(brokerId, directory);
        return stay == null ? -1 : stay.before().left();
    }

    private Disks.Stay stay(int brokerId, UUID directory) {
        Disks known = disks.get(brokerId);
        return known == null ? null : known.present().get(directory);
    }

    /**
     * Whether a broker has all the log directories again that it has had since this one had gone: nothing that happened to the
     * replicas in it meanwhile is hidden.
     *
     * @param since what {@link #directorySince} was when it was last used
     */
    public boolean showsAllSinceLeft(int brokerId, UUID directory, long since) {
        Disks known = disks.get(brokerId);
        return known != null && known.showsAllSinceItLeft(directory, since);
    }

    /**
     * Offset of a record until which a log directory that has come back to a broker was certainly in use before. Any, if it is not known to
     * have been away.
     *
     * @param since what {@link #directorySince} was when it was last used
     */
    public long directoryInUseUntil(int brokerId, UUID directory, long since) {
        Disks known = disks.get(brokerId);
        return known == null ? Long.MAX_VALUE : known.inUseUntil(directory, since);
    }

    /** The topic, or null. */
    public TopicInfo topic(String name) {
        return topicsByName.get(name);
    }

    /** The topic, or null. */
    public TopicInfo topic(UUID id) {
        return topicsById.get(id);
    }

    /** Whether the topic with this id existed and was deleted; false for one that is not known, or was deleted long ago. */
    public boolean isDeleted(UUID id) {
        return deletedTopics.containsKey(id);
    }

    /** The deleted topics that may still have objects in the object store, ordered by id. */
    public Collection<UUID> remoteDeletions() {
        return remoteDeletions;
    }

    /** Whether a deleted topic's objects must stay, for its waiting time or for its {@linkplain #heirOf heir}. */
    public boolean isKept(UUID topicId) {
        return keptTopics.containsKey(topicId);
    }

    /** The topic that was restored from a deleted one, if it exists or is kept itself; otherwise null. */
    public UUID heirOf(UUID topicId) {
        UUID heir = keptTopics.get(topicId);
        return heir != null && (topic(heir) != null || isKept(heir)) ? heir : null;
    }

    /** How a topic was restored from the object store; null if it was not. */
    public ClusterRestoreRecord restoreOf(UUID topicId) {
        return restores.get(topicId);
    }

    /** Offset of the record that deleted a topic last; -1 if none was deleted. */
    public long lastDeletion() {
        return lastDeletion;
    }

    /** All topics, ordered by name. */
    public Collection<TopicInfo> topics() {
        return topicsByName.values();
    }

    /**
     * The ids of the topics that were created, deleted or changed since another image, their mirror records included; perhaps of a few
     * more. It costs a step per change, or per topic if a snapshot or very many changes lie between the images.
     */
    public Set<UUID> topicsChangedSince(MetadataImage earlier) {
        Set<UUID> recorded = topicHistory.since(earlier.topicHistory);
        if (recorded != null) {
            return recorded;
        }
        Set<UUID> changed = new LinkedHashSet<>();
        for (MetadataImage image : List.of(earlier, this)) {
            for (TopicInfo topic : image.topics()) {
                UUID id = topic.id();
                if (!Objects.equals(earlier.topic(id), topic(id))
                        || !Objects.equals(earlier.mirrors.topic(id), mirrors.topic(id))) {
                    changed.add(id);
                }
            }
        }
        return changed;
    }

    /** The topics of another image that this one lacks. */
    public List<TopicInfo> topicsGoneSince(MetadataImage earlier) {
        return topicsChangedSince(earlier).stream()
                .filter(id -> topic(id) == null)
                .map(earlier::topic)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The built-in dead-letter topics of a topic. */
    public List<TopicInfo> followersOf(String source) {
        return TopicInfo.followersOf(source, topicsByName);
    }

    /** The topics from this name on, ordered by name. */
    public Collection<TopicInfo> topicsFrom(String name) {
        return topicsByName.tailMap(name, true).values();
    }

    /** The client quotas; the same object in all images until one of them changes. */
    public QuotaTable quotas() {
        return quotas;
    }

    /** The mirror links and their topics; the same object in all images until one of them changes. */
    public Mirrors mirrors() {
        return mirrors;
    }

    /** The users that log in with a password. */
    public ScramUsers scramUsers() {
        return scramUsers;
    }

    /** What is set on a group; empty when nothing is. {@link GroupConfigs} gives the values in effect. */
    public SortedMap<String, String> groupConfigs(String groupId) {
        return groupConfigs.getOrDefault(groupId, TreePMap.empty());
    }

    /** The ids of the groups on which anything is set, in order. */
    public Collection<String> configuredGroups() {
        return groupConfigs.keySet();
    }

    /** The settings of each subscription to client metrics, by its name. */
    public SortedMap<String, ? extends SortedMap<String, String>> clientMetrics() {
        return clientMetrics;
    }

    /** Cluster-wide dynamic broker configuration (explicitly set values only). */
    public SortedMap<String, String> clusterConfigs() {
        return clusterConfigs;
    }

    /** Dynamic configuration of one broker (explicitly set values only); empty when none. */
    public SortedMap<String, String> brokerConfigs(int brokerId) {
        return brokerConfigs.getOrDefault(brokerId, TreePMap.empty());
    }
}
