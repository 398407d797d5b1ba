package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.MachineRecord;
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
import io.flotilla.wire.message.ClusterSnapshotPartRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.ClusterTopicStateRecord;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;

/**
 * The records of the metadata log and how they are written:
 *
 * <pre>
 * key    type int16
 * value  version int16, message in that version
 * </pre>
 *
 * Numbers are for ever. The messages are defined in {@code ClusterRecords.msg} and {@code ClusterSnapshot.msg}.
 * Write a new type, or a newer version of a message, only once {@link FeatureLevels#formatVersion} allows it.
 */
public enum RecordType {
    CLUSTER_ID(1, ClusterIdRecord.class, ClusterIdRecord.HIGHEST_VERSION, ClusterIdRecord::read),
    BROKER(2, ClusterBrokerRecord.class, ClusterBrokerRecord.HIGHEST_VERSION, ClusterBrokerRecord::read),
    TOPIC(3, ClusterTopicRecord.class, ClusterTopicRecord.HIGHEST_VERSION, ClusterTopicRecord::read),
    PARTITIONS(
            4, ClusterPartitionsRecord.class, ClusterPartitionsRecord.HIGHEST_VERSION, ClusterPartitionsRecord::read),
    TOPIC_REMOVAL(
            5,
            ClusterTopicRemovalRecord.class,
            ClusterTopicRemovalRecord.HIGHEST_VERSION,
            ClusterTopicRemovalRecord::read),
    CONFIG(6, ClusterConfigRecord.class, ClusterConfigRecord.HIGHEST_VERSION, ClusterConfigRecord::read),
    PRODUCER_IDS(
            7,
            ClusterProducerIdsRecord.class,
            ClusterProducerIdsRecord.HIGHEST_VERSION,
            ClusterProducerIdsRecord::read),
    ASSIGNMENT(
            8, ClusterAssignmentRecord.class, ClusterAssignmentRecord.HIGHEST_VERSION, ClusterAssignmentRecord::read),
    VOTERS(9, ClusterVotersRecord.class, ClusterVotersRecord.HIGHEST_VERSION, ClusterVotersRecord::read),
    BROKER_REMOVAL(
            10,
            ClusterBrokerRemovalRecord.class,
            ClusterBrokerRemovalRecord.HIGHEST_VERSION,
            ClusterBrokerRemovalRecord::read),
    FEATURES(11, ClusterFeaturesRecord.class, ClusterFeaturesRecord.HIGHEST_VERSION, ClusterFeaturesRecord::read),
    RECOVERY(15, ClusterRecoveryRecord.class, ClusterRecoveryRecord.HIGHEST_VERSION, ClusterRecoveryRecord::read),
    ACL(30, ClusterAclRecord.class, ClusterAclRecord.HIGHEST_VERSION, ClusterAclRecord::read),
    SNAPSHOT_PART(
            20,
            ClusterSnapshotPartRecord.class,
            ClusterSnapshotPartRecord.HIGHEST_VERSION,
            ClusterSnapshotPartRecord::read),
    DISKS_STATE(
            21, ClusterDisksStateRecord.class, ClusterDisksStateRecord.HIGHEST_VERSION, ClusterDisksStateRecord::read),
    TOPIC_STATE(
            22, ClusterTopicStateRecord.class, ClusterTopicStateRecord.HIGHEST_VERSION, ClusterTopicStateRecord::read),
    DELETED_TOPIC(
            23,
            ClusterDeletedTopicRecord.class,
            ClusterDeletedTopicRecord.HIGHEST_VERSION,
            ClusterDeletedTopicRecord::read),
    SCRAM_CREDENTIAL(
            35,
            ClusterScramCredentialRecord.class,
            ClusterScramCredentialRecord.HIGHEST_VERSION,
            ClusterScramCredentialRecord::read),
    SCRAM_REMOVAL(
            36,
            ClusterScramRemovalRecord.class,
            ClusterScramRemovalRecord.HIGHEST_VERSION,
            ClusterScramRemovalRecord::read),
    SCRAM_KEY(37, ClusterScramKeyRecord.class, ClusterScramKeyRecord.HIGHEST_VERSION, ClusterScramKeyRecord::read),
    BROKER_STATE(
            50,
            ClusterBrokerStateRecord.class,
            ClusterBrokerStateRecord.HIGHEST_VERSION,
            ClusterBrokerStateRecord::read),
    PIN(51, ClusterPinRecord.class, ClusterPinRecord.HIGHEST_VERSION, ClusterPinRecord::read),
    REBALANCE(52, ClusterRebalanceRecord.class, ClusterRebalanceRecord.HIGHEST_VERSION, ClusterRebalanceRecord::read),
    REMOTE_DELETION(
            60,
            ClusterRemoteDeletionRecord.class,
            ClusterRemoteDeletionRecord.HIGHEST_VERSION,
            ClusterRemoteDeletionRecord::read),
    RESTORE(61, ClusterRestoreRecord.class, ClusterRestoreRecord.HIGHEST_VERSION, ClusterRestoreRecord::read),
    MIRROR_LINK(
            70, ClusterMirrorLinkRecord.class, ClusterMirrorLinkRecord.HIGHEST_VERSION, ClusterMirrorLinkRecord::read),
    MIRROR_LINK_REMOVAL(
            71,
            ClusterMirrorLinkRemovalRecord.class,
            ClusterMirrorLinkRemovalRecord.HIGHEST_VERSION,
            ClusterMirrorLinkRemovalRecord::read),
    MIRROR_TOPIC(
            72,
            ClusterMirrorTopicRecord.class,
            ClusterMirrorTopicRecord.HIGHEST_VERSION,
            ClusterMirrorTopicRecord::read),
    QUOTA(40, ClusterQuotaRecord.class, ClusterQuotaRecord.HIGHEST_VERSION, ClusterQuotaRecord::read);

    private static final RecordType[] TYPES = values();

    private final short number;
    private final Class<? extends Message> messageClass;
    private final short version;
    private final Reader reader;

    RecordType(int number, Class<? extends Message> messageClass, short version, Reader reader) {
        this.number = (short) number;
        this.messageClass = messageClass;
        this.version = version;
        this.reader = reader;
    }

    /** The message as a record to append, in its highest version. */
    public static MachineRecord encode(Message message) {
        for (RecordType type : TYPES) {
            if (type.messageClass == message.getClass()) {
                byte[] key = {(byte) (type.number >> 8), (byte) type.number};
                return new MachineRecord(key, MachineRecord.encode(type.version, message, type.version));
            }
        }
        throw new IllegalArgumentException(message.getClass() + " is not a record of the metadata log");
    }

    /**
     * The type of a record.
     *
     * @throws IllegalStateException when this version of the program does not know the type or the version
     */
    static RecordType of(Record record) {
        short number = record.key().getShort(record.key().readerIndex());
        short version = record.value().getShort(record.value().readerIndex());
        for (RecordType type : TYPES) {
            if (type.number == number && version >= 0 && version <= type.version) {
                return type;
            }
        }
        throw new IllegalStateException(
                "metadata log: record type %d version %d at offset %d is not known to this version"
                        .formatted(number, version, record.offset()));
    }

    /** The message in a record. Throws as {@link #of} does. */
    static Message decode(Record record) {
        ByteBuf value = record.value().duplicate();
        short version = value.readShort();
        return of(record).reader.read(value, version);
    }

    /** Whether the value of a metadata record may contain credentials, which no tool prints. */
    public static boolean mayHoldSecrets(Record record) {
        return record.key() != null
                && record.key().readableBytes() == Short.BYTES
                && (SCRAM_CREDENTIAL.matches(record) || SCRAM_KEY.matches(record) || SNAPSHOT_PART.matches(record));
    }

    /** Whether a record has this type. */
    boolean matches(Record record) {
        return record.key().getShort(record.key().readerIndex()) == number;
    }

    private interface Reader {
        Message read(ByteBuf in, short version);
    }
}
