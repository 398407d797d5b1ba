package io.flotilla.broker.group.consumer;

import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.ConsumerProtocolAssignment;
import io.flotilla.wire.message.ConsumerProtocolSubscription;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions and assignments that classic consumers embed in JoinGroup and SyncGroup: a version, then the message. Newer versions
 * only append fields. Readers throw {@link MalformedMessageException}.
 */
final class EmbeddedProtocol {
    private EmbeddedProtocol() {}

    static ConsumerProtocolSubscription readSubscription(Protocol protocol) {
        ByteBuf in = Unpooled.wrappedBuffer(protocol.metadata());
        return ConsumerProtocolSubscription.read(in, version(in));
    }

    static ConsumerProtocolAssignment readAssignment(byte[] bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        return bytes.length == 0
                ? ConsumerProtocolAssignment.builder().build()
                : ConsumerProtocolAssignment.read(in, version(in));
    }

    /** Returns an assignment in the version of the member's subscription. */
    static byte[] writeAssignment(Set<PartitionId> partitions, ConsumerMember.Classic member, MetadataImage image) {
        short version = version(Unpooled.wrappedBuffer(member.protocols().get(0).metadata()));
        ConsumerProtocolAssignment assignment = ConsumerProtocolAssignment.builder()
                .assignedPartitions(Descriptions.named(partitions, image).topicPartitions().stream()
                        .map(topic ->
                                new ConsumerProtocolAssignment.TopicPartition(topic.topicName(), topic.partitions()))
                        .toList())
                .build();
        byte[] bytes = new byte[Short.BYTES + assignment.size(version)];
        assignment.write(Unpooled.wrappedBuffer(bytes).writerIndex(0).writeShort(version), version);
        return bytes;
    }

    /** Returns the member that a classic consumer with this subscription is. */
    static ConsumerMember member(
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            ConsumerProtocolSubscription subscription,
            ConsumerMember.Classic classic) {
        return new ConsumerMember(
                instanceId,
                subscription.rackId(),
                clientId,
                clientHost,
                ConsumerMember.sorted(subscription.topics()),
                "",
                rebalanceTimeoutMs,
                null,
                classic);
    }

    static Set<PartitionId> owned(ConsumerProtocolSubscription subscription, MetadataImage image) {
        Set<PartitionId> partitions = new TreeSet<>();
        subscription
                .ownedPartitions()
                .forEach(topic -> add(partitions, image.topic(topic.topic()), topic.partitions()));
        return partitions;
    }

    static Set<PartitionId> assigned(ConsumerProtocolAssignment assignment, MetadataImage image) {
        Set<PartitionId> partitions = new TreeSet<>();
        assignment
                .assignedPartitions()
                .forEach(topic -> add(partitions, image.topic(topic.topic()), topic.partitions()));
        return partitions;
    }

    private static void add(Set<PartitionId> partitions, @Nullable TopicInfo topic, List<Integer> numbers) {
        if (topic != null) {
            numbers.stream()
                    .filter(number -> number >= 0)
                    .forEach(number -> partitions.add(new PartitionId(topic.id(), number)));
        }
    }

    private static short version(ByteBuf in) {
        short version = in.readableBytes() < Short.BYTES ? -1 : in.readShort();
        if (version < 0) {
            throw new MalformedMessageException("no version");
        }
        return (short) Math.min(version, ConsumerProtocolSubscription.HIGHEST_VERSION);
    }
}
