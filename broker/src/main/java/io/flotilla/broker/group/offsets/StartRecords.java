package io.flotilla.broker.group.offsets;

import static io.flotilla.broker.coordinator.MachineRecord.encode;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.wire.message.GroupMetadataKey;
import io.flotilla.wire.message.HandedStartsValue;
import io.flotilla.wire.message.LastJoinValue;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.TopicStartKey;
import io.flotilla.wire.message.TopicStartValue;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The records of {@code __consumer_offsets} that say where groups start. Readers throw {@link MalformedMessageException}. */
@NullMarked
public final class StartRecords {
    /** Far above Kafka's key types, so that its tools skip them. Streams groups use 10,000. */
    public static final short TOPIC_START_TYPE = 10_001;

    public static final short LAST_JOIN_TYPE = 10_002;
    public static final short HANDED_STARTS_TYPE = 10_003;

    private static final short VERSION = 0;
    private static final byte AT = 0;
    private static final byte RESET = 1;
    private static final byte PENDING = 2;

    private StartRecords() {}

    /** A null start gives the tombstone. */
    public static MachineRecord topicStart(String groupId, String topic, @Nullable TopicStart start) {
        byte[] key = encode(TOPIC_START_TYPE, new TopicStartKey(groupId, topic), VERSION);
        if (start == null) {
            return new MachineRecord(key, null);
        }
        List<TopicStartValue.Run> runs =
                start.runs().stream().map(StartRecords::encodeRun).toList();
        return new MachineRecord(
                key,
                encode(
                        VERSION,
                        new TopicStartValue(start.topicId(), start.changedMs(), start.repeated(), runs),
                        VERSION));
    }

    /** A null offset gives the tombstone. */
    public static MachineRecord lastJoin(String groupId, @Nullable Long metadataOffset) {
        return new MachineRecord(
                encode(LAST_JOIN_TYPE, new GroupMetadataKey(groupId), VERSION),
                metadataOffset == null ? null : encode(VERSION, new LastJoinValue(metadataOffset), VERSION));
    }

    /** Takes partition numbers by topic name. None give the tombstone. */
    public static MachineRecord handedStarts(String groupId, Map<String, BitSet> partitions) {
        List<HandedStartsValue.Topic> topics = partitions.entrySet().stream()
                .map(each -> new HandedStartsValue.Topic(
                        each.getKey(), each.getValue().toByteArray()))
                .toList();
        return new MachineRecord(
                encode(HANDED_STARTS_TYPE, new GroupMetadataKey(groupId), VERSION),
                topics.isEmpty() ? null : encode(VERSION, new HandedStartsValue(topics), VERSION));
    }

    public static Map<String, BitSet> readHandedStarts(ByteBuf in) {
        Map<String, BitSet> partitions = new TreeMap<>();
        HandedStartsValue.read(in, in.readShort())
                .topics()
                .forEach(topic -> partitions.put(topic.name(), BitSet.valueOf(topic.partitions())));
        return partitions;
    }

    public static TopicStartKey readTopicStartKey(ByteBuf in) {
        return TopicStartKey.read(in, VERSION);
    }

    public static TopicStart readTopicStart(ByteBuf in) {
        TopicStartValue value = TopicStartValue.read(in, in.readShort());
        List<TopicStart.Run> runs =
                value.runs().stream().map(StartRecords::decodeRun).toList();
        try {
            return new TopicStart(value.topicId(), value.changedMs(), value.repeated(), runs);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(String.valueOf(e.getMessage()));
        }
    }

    public static long readLastJoin(ByteBuf in) {
        return LastJoinValue.read(in, in.readShort()).metadataOffset();
    }

    private static TopicStartValue.Run encodeRun(TopicStart.Run run) {
        var encoded = TopicStartValue.Run.builder().firstPartition(run.firstPartition());
        return (switch (run.start()) {
                    case PartitionStart.At(long offset) -> encoded.kind(AT).offset(offset);
                    case PartitionStart.Reset() -> encoded.kind(RESET);
                    case PartitionStart.Pending(PositionTerm term) ->
                        encoded.kind(PENDING).term(term.packed());
                })
                .build();
    }

    private static TopicStart.Run decodeRun(TopicStartValue.Run run) {
        PartitionStart start = switch (run.kind()) {
            case AT -> new PartitionStart.At(run.offset());
            case RESET -> PartitionStart.RESET;
            case PENDING -> new PartitionStart.Pending(PositionTerm.unpack(run.term()));
            default -> throw new MalformedMessageException("a start of the unknown kind " + run.kind());
        };
        return new TopicStart.Run(run.firstPartition(), start);
    }
}
