package io.flotilla.broker.metadata;

import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.Mirrors;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterAssignmentRecord;
import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterBrokerRemovalRecord;
import io.flotilla.wire.message.ClusterBrokerStateRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterDeletedTopicRecord;
import io.flotilla.wire.message.ClusterDisksStateRecord;
import io.flotilla.wire.message.ClusterFeaturesRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterMirrorLinkRecord;
import io.flotilla.wire.message.ClusterMirrorLinkRemovalRecord;
import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.ClusterPinRecord;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.ClusterRebalanceRecord;
import io.flotilla.wire.message.ClusterRecoveryRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.ClusterTopicStateRecord;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What replaying the metadata log yields: the one meaning of each record, for the metadata leader's state machine and for the
 * image on every broker alike. The maps are persistent, so a record costs the logarithm of what there is, and an image of
 * the moment costs nothing. {@link MetadataSnapshot} must restore every field. Used by one thread.
 */
public final class MetadataState implements Cloneable {
    /** Deleted topics whose ids are remembered: a broker that was away for as many deletions keeps what it then finds. */
    private static final int MOST_DELETED = 100_000;

    public long offset = -1;
    public String clusterId;

    /** Null unless {@code cluster.id} chose the cluster's id. It never changes to another value. */
    public String foundingId;

    /** See {@link MetadataImage#backupId}. */
    UUID backupId = Message.ZERO_UUID;

    /** See {@link MetadataImage#storeToken}. */
    UUID storeToken = Message.ZERO_UUID;

    /** See {@link MetadataImage#finishedRestores}. */
    TreePSet<String> finishedRestores = TreePSet.empty();

    public long nextProducerId;
    public int partitionCount;
    /** Who votes in the metadata group; empty until somebody has said. */
    public List<Integer> metadataVoters = List.of();

    public Acls acls = Acls.NONE;
    public BalanceState balance = BalanceState.INITIAL;
    /** See {@link MetadataImage#balancesByDefault}. */
    boolean balancesByDefault;

    public ReplicaCounts replicaCounts = new ReplicaCounts();
    public TreePMap<Integer, BrokerInfo> brokers = TreePMap.empty();
    public TreePMap<Integer, Long> incarnations = TreePMap.empty();
    /** Offsets of the records in which brokers registered last. */
    public TreePMap<Integer, Long> registrations = TreePMap.empty();

    public FeatureLevels features = FeatureLevels.INITIAL;
    /** Has an entry for each registered broker. */
    public TreePMap<Integer, FeatureSupport> featureSupport = TreePMap.empty();

    public TreePMap<Integer, Disks> disks = TreePMap.empty();
    public TreePMap<String, TopicInfo> topicsByName = TreePMap.empty();
    public HashPMap<UUID, TopicInfo> topicsById = HashTreePMap.empty();
    /** Ids of deleted topics by the offsets of the records that deleted them, and the other way round. */
    TreePMap<Long, UUID> deletions = TreePMap.empty();

    public HashPMap<UUID, Long> deletedTopics = HashTreePMap.empty();
    /** Topic names by their {@link TopicNames#metricForm}, of which two topics must not share one. */
    public HashPMap<String, String> namesByMetricForm = HashTreePMap.empty();

    /** Deleted topics that may still have objects in the object store. */
    TreePSet<UUID> remoteDeletions = TreePSet.empty();

    /** Those of them whose objects must stay, each with the topic that was restored from it, or zero. */
    TreePMap<UUID, UUID> keptTopics = TreePMap.empty();

    /** The topics that were restored from the object store, by id. */
    TreePMap<UUID, ClusterRestoreRecord> restores = TreePMap.empty();

    public Mirrors mirrors = Mirrors.NONE;

    /** The ACLs that existing mirror links copied, each with its link. */
    public TreePMap<Acl, String> mirroredAcls = TreePMap.empty();

    public QuotaTable quotas = QuotaTable.EMPTY;

    public ScramUsers scramUsers = ScramUsers.NONE;

    public TreePMap<String, String> clusterConfigs = TreePMap.empty();
    TreePMap<Integer, TreePMap<String, String>> brokerConfigs = TreePMap.empty();
    /** By group id; no entry is empty. */
    public TreePMap<String, TreePMap<String, String>> groupConfigs = TreePMap.empty();
    /** The subscriptions to client metrics, by name; no entry is empty. */
    public TreePMap<String, TreePMap<String, String>> clientMetrics = TreePMap.empty();

    /** Without the upkeep, which each image adds. */
    MetadataSize size = MetadataSize.ZERO;

    /** Not part of the state: a snapshot starts a new one. */
    transient TopicHistory topicHistory = new TopicHistory();

    /** Dynamic configuration of one broker; empty when none. */
    public TreePMap<String, String> brokerConfigs(int brokerId) {
        return brokerConfigs.getOrDefault(brokerId, TreePMap.empty());
    }

    /** What is set on a resource; empty when nothing is. */
    SortedMap<String, String> configs(ConfigResource resource) {
        TopicInfo topic = resource.type() == ConfigResource.TOPIC ? topicsByName.get(resource.name()) : null;
        return switch (resource.type()) {
            case ConfigResource.TOPIC -> topic == null ? TreePMap.empty() : topic.stored();
            case ConfigResource.GROUP -> groupConfigs.getOrDefault(resource.name(), TreePMap.empty());
            case ConfigResource.CLIENT_METRICS -> clientMetrics.getOrDefault(resource.name(), TreePMap.empty());
            case ConfigResource.BROKER -> resource.isAllBrokers() ? clusterConfigs : brokerConfigs(resource.brokerId());
            default -> throw broken("resource type %d is not known to this version", resource.type());
        };
    }

    /** The built-in dead-letter topics of a topic, whether or not that exists. */
    public List<TopicInfo> followersOf(String source) {
        return TopicInfo.followersOf(source, topicsByName);
    }

    /** An equal state that changes independently, and shares this one's collections. */
    MetadataState copy() {
        try {
            MetadataState copy = (MetadataState) clone();
            copy.replicaCounts = replicaCounts.copy();
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** The state of this moment, immutable. */
    public MetadataImage image() {
        return new MetadataImage(this);
    }

    /**
     * Applies the next record.
     *
     * @throws IllegalStateException for a record that cannot follow what was applied, or that this version does not know:
     *     the log or this program is broken, and going on would make images differ between brokers
     */
    public void replay(Record record) {
        RecordType type = RecordType.of(record);
        Message message = RecordType.decode(record);
        MetadataSize sizeAfter = size.after(this, type, message);
        apply(type, message, record.offset());
        size = sizeAfter;
        offset = record.offset();
    }

    private void apply(RecordType type, Message message, long at) {
        switch (type) {
            case CLUSTER_ID -> identify((ClusterIdRecord) message);
            case FEATURES -> features = FeatureLevels.of((ClusterFeaturesRecord) message);
            case VOTERS -> metadataVoters = List.copyOf(((ClusterVotersRecord) message).voters());
            case PRODUCER_IDS -> nextProducerId = ((ClusterProducerIdsRecord) message).nextProducerId();
            case BROKER -> register((ClusterBrokerRecord) message, at);
            case BROKER_REMOVAL -> unregister(((ClusterBrokerRemovalRecord) message).brokerId());
            case BROKER_STATE -> balance = balance.with((ClusterBrokerStateRecord) message);
            case DISKS_STATE -> set((ClusterDisksStateRecord) message);
            case TOPIC -> add((ClusterTopicRecord) message, at);
            case TOPIC_STATE -> add(StateRecords.topic((ClusterTopicStateRecord) message));
            case TOPIC_REMOVAL -> remove((ClusterTopicRemovalRecord) message, at);
            case DELETED_TOPIC -> rememberDeletion(((ClusterDeletedTopicRecord) message).topicId(), at);
            case PARTITIONS -> add((ClusterPartitionsRecord) message, at);
            case ASSIGNMENT -> assign((ClusterAssignmentRecord) message, at);
            case RECOVERY -> recover((ClusterRecoveryRecord) message);
            case PIN -> balance = balance.with((ClusterPinRecord) message);
            case REBALANCE -> balance = balance.with((ClusterRebalanceRecord) message);
            case CONFIG -> set((ClusterConfigRecord) message);
            case ACL -> apply((ClusterAclRecord) message);
            case QUOTA -> quotas = quotas.with((ClusterQuotaRecord) message);
            case SCRAM_CREDENTIAL -> scramUsers = scramUsers.with((ClusterScramCredentialRecord) message);
            case SCRAM_REMOVAL -> scramUsers = scramUsers.without((ClusterScramRemovalRecord) message);
            case SCRAM_KEY -> scramUsers = scramUsers.with((ClusterScramKeyRecord) message);
            case REMOTE_DELETION -> apply((ClusterRemoteDeletionRecord) message);
            case RESTORE -> add((ClusterRestoreRecord) message);
            case MIRROR_LINK -> mirrors = mirrors.with(MirrorLink.of((ClusterMirrorLinkRecord) message));
            case MIRROR_LINK_REMOVAL -> remove((ClusterMirrorLinkRemovalRecord) message);
            case MIRROR_TOPIC -> set((ClusterMirrorTopicRecord) message);
            case SNAPSHOT_PART -> {} // A snapshot repeats the state that the records before it have built.
            // With this case, the compiler demands one for every type.
            case null -> throw new NullPointerException();
        }
    }

    private void identify(ClusterIdRecord id) {
        clusterId = id.clusterId();
        backupId = id.backupId();
        storeToken = id.storeToken().equals(Message.ZERO_UUID) ? storeToken : id.storeToken();
        finishedRestores = finishedRestores.plusAll(id.finishedRestores());
        foundingId = id.foundingId() == null ? foundingId : id.foundingId();
        balancesByDefault = id.balances();
    }

    private void set(ClusterDisksStateRecord broker) {
        disks = disks.plus(broker.brokerId(), StateRecords.disks(broker));
    }

    private void apply(ClusterRemoteDeletionRecord deletion) {
        UUID topicId = deletion.topicId();
        remoteDeletions = deletion.done() ? remoteDeletions.minus(topicId) : remoteDeletions.plus(topicId);
        keptTopics = deletion.kept() && !deletion.done()
                ? keptTopics.plus(topicId, deletion.heir())
                : keptTopics.minus(topicId);
    }

    private void add(ClusterRestoreRecord restore) {
        restores = restores.plus(restore.topicId(), restore);
    }

    private void remove(ClusterMirrorLinkRemovalRecord removal) {
        mirrors = mirrors.withoutLink(removal.name());
        mirroredAcls = mirroredAcls.minusAll(aclsOf(removal.name()));
    }

    private void set(ClusterMirrorTopicRecord topic) {
        mirrors = mirrors.with(MirrorTopic.of(topic));
        topicHistory = topicHistory.with(topic.topicId());
    }

    /** The ACLs that a mirror link copied, in order. */
    public List<Acl> aclsOf(String link) {
        return mirroredAcls.keySet().stream()
                .filter(acl -> link.equals(mirroredAcls.get(acl)))
                .toList();
    }

    private void apply(ClusterAclRecord record) {
        Acl acl = AclRecords.aclOf(record);
        acls = record.removed() ? acls.minus(acl) : acls.plus(acl);
        mirroredAcls =
                record.mirrorLink() == null ? mirroredAcls.minus(acl) : mirroredAcls.plus(acl, record.mirrorLink());
    }

    private void register(ClusterBrokerRecord record, long at) {
        int id = record.brokerId();
        if (!brokers.containsKey(id)) {
            balance = balance.withoutBroker(id);
        }
        brokers = brokers.plus(id, BrokerInfo.of(record));
        incarnations = incarnations.plus(id, record.incarnation());
        registrations = registrations.plus(id, at);
        featureSupport = featureSupport.plus(id, FeatureSupport.of(record));
        disks = disks.plus(id, disks.getOrDefault(id, Disks.NONE).now(record.directories(), at));
    }

    private void unregister(int broker) {
        require(brokers.containsKey(broker), "broker %d is not registered", broker);
        brokers = brokers.minus(broker);
        incarnations = incarnations.minus(broker);
        registrations = registrations.minus(broker);
        featureSupport = featureSupport.minus(broker);
        disks = disks.minus(broker);
        if (!balance.isLeaving(broker)) {
            balance = balance.withoutBroker(broker);
        }
    }

    private void add(ClusterTopicRecord record, long at) {
        List<List<Integer>> replicas = record.partitions().stream()
                .map(ClusterTopicRecord.Partition::replicas)
                .toList();
        add(TopicInfo.made(record.name(), record.topicId(), replicas, at, TreePMap.empty()));
    }

    private void add(TopicInfo topic) {
        require(!topicsByName.containsKey(topic.name()), "topic %s exists", topic.name());
        // Brokers delete logs by topic id, so the removal of one topic would delete the other's records.
        require(!topicsById.containsKey(topic.id()), "topic %s has the id of another topic", topic.name());
        putAndDerive(topic);
        namesByMetricForm = namesByMetricForm.plus(TopicNames.metricForm(topic.name()), topic.name());
        partitionCount += topic.partitions();
        replicaCounts.add(topic.replicas());
    }

    private void add(ClusterPartitionsRecord record, long at) {
        TopicInfo topic = existing(record.topicId());
        require(
                topic.partitions() == record.firstPartition(),
                "%s has %d partitions",
                topic.name(),
                topic.partitions());
        List<Assignment> added = record.partitions().stream()
                .map(partition -> Assignment.original(partition.replicas(), at))
                .toList();
        put(topic.withMore(added));
        partitionCount += added.size();
        replicaCounts.add(added.stream().map(Assignment::replicas).toList());
    }

    private void assign(ClusterAssignmentRecord record, long at) {
        TopicInfo topic = existing(record.topicId());
        int partition = record.partition();
        require(
                partition >= 0 && partition < topic.partitions(),
                "%s has %d partitions, not %d",
                topic.name(),
                topic.partitions(),
                partition);
        replicaCounts.remove(List.of(topic.replicas().get(partition)));
        put(topic.with(
                partition,
                topic.assignments()
                        .get(partition)
                        .next(record.replicas(), record.adding(), record.removing(), record.leaving(), at)));
        replicaCounts.add(List.of(record.replicas()));
    }

    private void recover(ClusterRecoveryRecord record) {
        TopicInfo topic = existing(record.topicId());
        put(topic.with(
                record.partition(), topic.assignments().get(record.partition()).recoveredIn(record.term())));
    }

    private void remove(ClusterTopicRemovalRecord record, long at) {
        TopicInfo topic = existing(record.topicId());
        topicsByName = topicsByName.minus(topic.name());
        topicsById = topicsById.minus(topic.id());
        topicHistory = topicHistory.with(topic.id());
        namesByMetricForm = namesByMetricForm.minus(TopicNames.metricForm(topic.name()));
        partitionCount -= topic.partitions();
        replicaCounts.remove(topic.replicas());
        balance = balance.withoutTopic(topic.id());
        restores = restores.minus(topic.id());
        mirrors = mirrors.withoutTopic(topic.id(), topic.name());
        rememberDeletion(topic.id(), at);
        followersOf(topic.name()).forEach(this::putAndDerive);
    }

    private void rememberDeletion(UUID topicId, long at) {
        deletions = deletions.plus(at, topicId);
        deletedTopics = deletedTopics.plus(topicId, at);
        if (deletions.size() > MOST_DELETED) {
            deletedTopics = deletedTopics.minus(deletions.firstEntry().getValue());
            deletions = deletions.minusFirstEntry();
        }
    }

    private void set(ClusterConfigRecord record) {
        ConfigResource resource = new ConfigResource(record.resourceType(), record.resourceName());
        TreePMap<String, String> before = (TreePMap<String, String>) configs(resource);
        TreePMap<String, String> configs =
                record.value() == null ? before.minus(record.name()) : before.plus(record.name(), record.value());
        String name = resource.name();
        if (resource.type() == ConfigResource.TOPIC) {
            TopicInfo topic = topicsByName.get(name);
            require(topic != null, "topic %s of a configuration does not exist", name);
            putAndDerive(topic.with(configs));
        } else if (resource.type() == ConfigResource.GROUP) {
            groupConfigs = configs.isEmpty() ? groupConfigs.minus(name) : groupConfigs.plus(name, configs);
        } else if (resource.type() == ConfigResource.CLIENT_METRICS) {
            clientMetrics = configs.isEmpty() ? clientMetrics.minus(name) : clientMetrics.plus(name, configs);
        } else if (resource.isAllBrokers()) {
            clusterConfigs = configs;
        } else {
            int broker = resource.brokerId();
            brokerConfigs = configs.isEmpty() ? brokerConfigs.minus(broker) : brokerConfigs.plus(broker, configs);
        }
    }

    /** Puts a topic whose settings are new, and derives those that follow from them. No image has the one without the other. */
    private void putAndDerive(TopicInfo topic) {
        put(BuiltInDeadLetterTopic.parse(topic.name())
                .map(builtIn -> topic.following(topicsByName.get(builtIn.source())))
                .orElse(topic));
        followersOf(topic.name()).forEach(this::putAndDerive);
    }

    private void put(TopicInfo topic) {
        topicsByName = topicsByName.plus(topic.name(), topic);
        topicsById = topicsById.plus(topic.id(), topic);
        topicHistory = topicHistory.with(topic.id());
    }

    private TopicInfo existing(UUID id) {
        TopicInfo topic = topicsById.get(id);
        require(topic != null, "topic with id %s does not exist", id);
        return topic;
    }

    private static void require(boolean holds, String otherwise, Object... arguments) {
        if (!holds) {
            throw broken(otherwise, arguments);
        }
    }

    private static IllegalStateException broken(String what, Object... arguments) {
        return new IllegalStateException("metadata log: " + what.formatted(arguments));
    }
}
