package io.flotilla.broker.metadata;

import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.ClusterTopicStateRecord;
import io.flotilla.wire.message.Message;
import io.netty.buffer.ByteBufUtil;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The heap that the cluster metadata needs, in bytes: its objects, and its encoded form while a broker writes or reads a snapshot. Equal
 * states have equal sizes, whatever records led to them. Immutable.
 *
 * @param byKind has no entry of 0 bytes
 */
@NullMarked
public record MetadataSize(TreePMap<Kind, Long> byKind) {
    static final MetadataSize ZERO = new MetadataSize(TreePMap.empty());

    // What each thing takes beside its texts. MetadataSizeTest compares these with the heap.
    private static final int TOPIC = 520;
    private static final int PARTITION = 256;
    private static final int SETTING = 104;
    private static final int NAMED_SETTING = SETTING + 64;
    private static final int ACL = 330;
    private static final int ACL_SET = 240;
    private static final int CREDENTIAL = 200;
    private static final int QUOTA = 232;
    private static final int DELETED_TOPIC = 240;
    private static final int SMALL_RECORD = 96;
    private static final int LARGE_RECORD = 320;

    /** The parts of the metadata. Names in {@code TOPIC_SETTINGS} and {@code GROUP_SETTINGS} belong to teams. */
    public enum Kind {
        TOPICS("topics and partitions"),
        TOPIC_SETTINGS("topic settings"),
        GROUP_SETTINGS("group settings"),
        BROKER_SETTINGS("broker settings"),
        SUBSCRIPTIONS("subscriptions to client metrics"),
        ACLS("ACLs"),
        USERS("users"),
        QUOTAS("quotas"),
        /** What the cluster keeps by itself, which no request can be refused for. */
        UPKEEP("records of deleted, restored and mirrored topics");

        private final String title;

        Kind(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }

        /** Returns the kind that has the settings of a type of {@link ConfigResource}. */
        public static Kind ofSettings(byte resourceType) {
            return switch (resourceType) {
                case ConfigResource.TOPIC -> TOPIC_SETTINGS;
                case ConfigResource.GROUP -> GROUP_SETTINGS;
                case ConfigResource.CLIENT_METRICS -> SUBSCRIPTIONS;
                default -> BROKER_SETTINGS;
            };
        }
    }

    public long bytes() {
        return byKind.values().stream().mapToLong(Long::longValue).sum();
    }

    public long bytes(Kind kind) {
        return byKind.getOrDefault(kind, 0L);
    }

    /** Returns what a topic takes without its settings. Its name is in memory twice, once as metrics spell it. */
    public static long ofTopic(String name, int partitions) {
        return TOPIC + text(name) + HeapSize.of(name) + (long) PARTITION * partitions;
    }

    /** Returns what all settings of a resource take. */
    public static long ofSettings(ConfigResource resource, Map<String, String> settings) {
        long bytes = 0;
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            bytes += ofSetting(resource, setting.getKey(), setting.getValue());
        }
        return bytes;
    }

    /** Returns by how much an ACL's record changes the size of a state. */
    public static long growth(MetadataState state, ClusterAclRecord record) {
        long bytes = ACL + text(record.resourceName()) + text(record.principal()) + text(record.host());
        Acl acl = AclRecords.aclOf(record);
        Set<Acl> alike = state.acls.alike(acl);
        boolean existed = alike.contains(acl);
        if (alike.size() == (existed ? 1 : 0)) {
            bytes += ACL_SET;
        }
        return (record.removed() ? 0 : bytes) - (existed ? bytes : 0);
    }

    /** Returns by how much a quota's record changes the size of a state. */
    public static long growth(MetadataState state, ClusterQuotaRecord record) {
        long bytes = QUOTA + text(record.user()) + text(record.clientId()) + text(record.ip());
        Map<QuotaKey, Double> quotas = state.quotas.of(new QuotaEntity(record.user(), record.clientId(), record.ip()));
        boolean existed =
                QuotaKey.named(record.key()).filter(quotas::containsKey).isPresent();
        return (record.remove() ? 0 : bytes) - (existed ? bytes : 0);
    }

    /** Returns by how much a credential's record changes the size of a state. */
    public static long growth(MetadataState state, ClusterScramCredentialRecord record) {
        return ofCredential(record) - ofCredential(state, record.name(), record.mechanism());
    }

    /** Returns the size after a record that the state has not applied yet, without {@link Kind#UPKEEP}. */
    MetadataSize after(MetadataState state, RecordType type, Message message) {
        return switch (type) {
            case CONFIG -> with(state, (ClusterConfigRecord) message);
            case ACL -> plus(Kind.ACLS, growth(state, (ClusterAclRecord) message));
            case QUOTA -> plus(Kind.QUOTAS, growth(state, (ClusterQuotaRecord) message));
            case SCRAM_CREDENTIAL -> plus(Kind.USERS, growth(state, (ClusterScramCredentialRecord) message));
            case SCRAM_REMOVAL -> {
                var removal = (ClusterScramRemovalRecord) message;
                yield plus(Kind.USERS, -ofCredential(state, removal.name(), removal.mechanism()));
            }
            case TOPIC -> {
                var topic = (ClusterTopicRecord) message;
                yield plus(Kind.TOPICS, ofTopic(topic.name(), topic.partitions().size()));
            }
            case TOPIC_STATE -> {
                var topic = (ClusterTopicStateRecord) message;
                yield plus(Kind.TOPICS, ofTopic(topic.name(), topic.partitions().size()));
            }
            case PARTITIONS -> {
                var added = (ClusterPartitionsRecord) message;
                yield plus(Kind.TOPICS, (long) PARTITION * added.partitions().size());
            }
            case TOPIC_REMOVAL -> without(state.topicsById.get(((ClusterTopicRemovalRecord) message).topicId()));
            // The upkeep counts these.
            case DELETED_TOPIC, REMOTE_DELETION, RESTORE, MIRROR_LINK, MIRROR_LINK_REMOVAL, MIRROR_TOPIC -> this;
            // These keep a bounded amount for the cluster, for each broker or for each partition.
            case CLUSTER_ID, FEATURES, VOTERS, PRODUCER_IDS, SCRAM_KEY, SNAPSHOT_PART -> this;
            case BROKER, BROKER_REMOVAL, BROKER_STATE, DISKS_STATE, ASSIGNMENT, RECOVERY, PIN, REBALANCE -> this;
        };
    }

    private MetadataSize with(MetadataState state, ClusterConfigRecord config) {
        ConfigResource resource = new ConfigResource(config.resourceType(), config.resourceName());
        String before = state.configs(resource).get(config.name());
        return plus(
                Kind.ofSettings(resource.type()),
                ofSetting(resource, config.name(), config.value()) - ofSetting(resource, config.name(), before));
    }

    /** Adds {@link Kind#UPKEEP}, which follows from the sizes of the state's collections. */
    MetadataSize withUpkeep(MetadataState state) {
        long small = (long) state.remoteDeletions.size() + state.keptTopics.size() + state.mirroredAcls.size();
        long large = (long) state.restores.size() + state.mirrors.topics().size();
        for (MirrorLink link : state.mirrors.links().values()) {
            large += link.retiredTopics().size();
        }
        long links = state.mirrors.links().values().stream()
                .mapToLong(link -> LARGE_RECORD + text(link.topics()) + text(link.groups()))
                .sum();
        return plus(
                Kind.UPKEEP,
                (long) DELETED_TOPIC * state.deletions.size() + SMALL_RECORD * small + LARGE_RECORD * large + links);
    }

    private MetadataSize without(@Nullable TopicInfo topic) {
        if (topic == null) {
            return this;
        }
        long settings = ofSettings(new ConfigResource(ConfigResource.TOPIC, topic.name()), topic.stored());
        return plus(Kind.TOPICS, -ofTopic(topic.name(), topic.partitions())).plus(Kind.TOPIC_SETTINGS, -settings);
    }

    private MetadataSize plus(Kind kind, long growth) {
        long bytes = bytes(kind) + growth;
        return new MetadataSize(bytes == 0 ? byKind.minus(kind) : byKind.plus(kind, bytes));
    }

    /** A snapshot repeats the resource's name in each setting. Topics and brokers have their own entries in memory. */
    private static long ofSetting(ConfigResource resource, String name, @Nullable String value) {
        if (value == null) {
            return 0;
        }
        long bytes = text(name) + text(value);
        return switch (resource.type()) {
            case ConfigResource.TOPIC -> SETTING + bytes + resource.name().length();
            case ConfigResource.GROUP, ConfigResource.CLIENT_METRICS -> NAMED_SETTING + bytes + text(resource.name());
            default -> SETTING + bytes;
        };
    }

    private static long ofCredential(MetadataState state, String user, byte mechanism) {
        ClusterScramCredentialRecord stored = state.scramUsers.credentials(user).get(mechanism);
        return stored == null ? 0 : ofCredential(stored);
    }

    private static long ofCredential(ClusterScramCredentialRecord record) {
        long keys = HeapSize.of(record.salt()) + HeapSize.of(record.storedKey()) + HeapSize.of(record.serverKey());
        return CREDENTIAL + text(record.name()) + 2 * keys;
    }

    private static long text(@Nullable String text) {
        return text == null ? 0 : HeapSize.of(text) + ByteBufUtil.utf8Bytes(text);
    }
}
