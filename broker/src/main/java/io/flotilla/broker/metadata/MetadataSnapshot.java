package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterDeletedTopicRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterSnapshot;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SnapshotEntries;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Converts the metadata state to bytes and back. A snapshot is a list of metadata records with their offsets, which
 * {@link MetadataState#replay} turns into the same state again. New state therefore needs only its records in {@link #addAll}.
 */
@NullMarked
final class MetadataSnapshot {
    /** The leader appends a snapshot at once, and a replica refuses appends when 64 MiB wait for their commit. */
    private static final int MAX_BYTES = 48 << 20;

    private final MetadataState state;
    private final Queue<ClusterSnapshot.Entry> entries = new ArrayDeque<>();
    private int entryBytes;

    private MetadataSnapshot(MetadataState state) {
        this.state = state;
    }

    /**
     * Returns the snapshot of a state, in parts. Each entry becomes garbage once it is in a part.
     *
     * @throws IllegalStateException as soon as the snapshot is too large to append
     */
    static Queue<byte[]> write(MetadataState state) {
        MetadataSnapshot writer = new MetadataSnapshot(state);
        writer.addAll();
        Queue<byte[]> parts = new ArrayDeque<>();
        ByteBuf unsplit = Unpooled.buffer();
        SnapshotEntries.writeStart(unsplit, writer.entries.size());
        while (!writer.entries.isEmpty()) {
            SnapshotEntries.write(unsplit, writer.entries.remove());
            split(unsplit, SnapshotParts.PART_BYTES, parts);
        }
        SnapshotEntries.writeEnd(unsplit);
        split(unsplit, 1, parts);
        return parts;
    }

    private static void split(ByteBuf unsplit, int minBytes, Queue<byte[]> parts) {
        while (unsplit.readableBytes() >= minBytes) {
            byte[] part = new byte[Math.min(unsplit.readableBytes(), SnapshotParts.PART_BYTES)];
            unsplit.readBytes(part);
            parts.add(part);
        }
        unsplit.discardReadBytes();
    }

    /** Builds the state in a snapshot, some entries at a time, and drops the parts that it has read. */
    static final class Reader {
        private final MetadataState state = new MetadataState();
        private final CompositeByteBuf parts;
        private final long offset;
        private int remaining;

        /** @param offset of the snapshot's last part in the log */
        Reader(CompositeByteBuf parts, long offset) {
            this.parts = parts;
            this.offset = offset;
            this.remaining = SnapshotEntries.readStart(parts);
        }

        /**
         * Returns the state, or null if entries remain.
         *
         * @throws IllegalStateException as {@link MetadataState#replay} does
         */
        @Nullable
        MetadataState read(int maxEntries) {
            for (int i = 0; i < maxEntries && remaining > 0; i++, remaining--) {
                ClusterSnapshot.Entry entry = SnapshotEntries.read(parts);
                parts.discardReadComponents();
                state.replay(new Record(
                        entry.offset(),
                        0,
                        Unpooled.wrappedBuffer(entry.key()),
                        Unpooled.wrappedBuffer(entry.value()),
                        List.of()));
            }
            if (remaining > 0) {
                return null;
            }
            state.offset = offset;
            return state;
        }
    }

    private void addAll() {
        // First, so that a broker that is too old says so before it meets a record type that it does not know.
        add(state.features.toRecord());
        if (state.clusterId != null) {
            add(new ClusterIdRecord(
                    state.clusterId,
                    state.balancesByDefault,
                    state.backupId,
                    List.copyOf(state.finishedRestores),
                    state.storeToken,
                    state.foundingId));
        }
        add(new ClusterVotersRecord(state.metadataVoters));
        add(new ClusterProducerIdsRecord(state.nextProducerId));
        state.acls.all().forEach(acl -> add(AclRecords.added(acl, state.mirroredAcls.get(acl))));
        state.brokers.values().forEach(this::addBroker);
        // After the brokers: it replaces the directories that their records imply.
        state.disks.forEach((broker, disks) -> add(StateRecords.of(broker, disks)));
        // After the brokers too: a first registration resets the state.
        state.balance.toRecords().forEach(this::add);
        state.quotas.toRecords().forEach(this::add);
        addConfigs(ConfigResource.BROKER, "", state.clusterConfigs);
        state.brokerConfigs.forEach((broker, configs) -> addConfigs(ConfigResource.BROKER, broker.toString(), configs));
        state.groupConfigs.forEach((group, configs) -> addConfigs(ConfigResource.GROUP, group, configs));
        state.clientMetrics.forEach((name, configs) -> addConfigs(ConfigResource.CLIENT_METRICS, name, configs));
        for (TopicInfo topic : state.topicsByName.values()) {
            add(StateRecords.of(topic));
            addConfigs(ConfigResource.TOPIC, topic.name(), topic.stored());
        }
        state.scramUsers.toRecords().forEach(this::add);
        state.mirrors.toRecords().forEach(this::add);
        state.restores.values().forEach(this::add);
        state.remoteDeletions.forEach(id -> add(new ClusterRemoteDeletionRecord(
                id, false, state.keptTopics.containsKey(id), state.keptTopics.getOrDefault(id, Message.ZERO_UUID))));
        state.deletions.forEach((offset, topicId) -> add(new ClusterDeletedTopicRecord(topicId), offset));
    }

    private void addBroker(BrokerInfo broker) {
        int id = broker.id();
        FeatureSupport support = state.featureSupport.getOrDefault(id, FeatureSupport.NONE);
        ClusterBrokerRecord record = ClusterBrokerRecord.builder()
                .brokerId(id)
                .incarnation(Objects.requireNonNull(state.incarnations.get(id)))
                .host(broker.host())
                .port(broker.port())
                .rack(broker.rack())
                .endpoints(broker.recordedEndpoints())
                .features(support.toList(ClusterBrokerRecord.Feature::new))
                .holdsLevels(support.holdsLevels())
                .build();
        add(record, Objects.requireNonNull(state.registrations.get(id)));
    }

    private void addConfigs(byte resourceType, String resourceName, Map<String, String> configs) {
        configs.forEach((name, value) -> add(new ClusterConfigRecord(resourceType, resourceName, name, value)));
    }

    /** Adds a record whose offset the state does not store. */
    private void add(Message message) {
        add(message, state.offset);
    }

    private void add(Message message, long offset) {
        MachineRecord record = RecordType.encode(message);
        ClusterSnapshot.Entry entry = new ClusterSnapshot.Entry(offset, record.key(), record.value());
        entryBytes += SnapshotEntries.size(entry);
        if (entryBytes > MAX_BYTES) {
            throw new IllegalStateException("the snapshot exceeds its limit of " + MAX_BYTES + " bytes");
        }
        entries.add(entry);
    }
}
