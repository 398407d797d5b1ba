package io.flotilla.console.records;

import static java.util.Map.entry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.client.records.Decoded;
import io.flotilla.wire.message.ConsumerGroupCurrentMemberAssignmentValue;
import io.flotilla.wire.message.ConsumerGroupMemberMetadataKey;
import io.flotilla.wire.message.ConsumerGroupMemberMetadataValue;
import io.flotilla.wire.message.ConsumerGroupMetadataKey;
import io.flotilla.wire.message.ConsumerGroupMetadataValue;
import io.flotilla.wire.message.ConsumerGroupRegularExpressionValue;
import io.flotilla.wire.message.ConsumerGroupTargetAssignmentMemberValue;
import io.flotilla.wire.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.flotilla.wire.message.GroupMetadataKey;
import io.flotilla.wire.message.GroupMetadataValue;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.OffsetCommitKey;
import io.flotilla.wire.message.OffsetCommitValue;
import io.flotilla.wire.message.ShareGroupCurrentMemberAssignmentValue;
import io.flotilla.wire.message.ShareGroupMemberMetadataValue;
import io.flotilla.wire.message.ShareGroupMetadataValue;
import io.flotilla.wire.message.ShareGroupTargetAssignmentMemberValue;
import io.flotilla.wire.message.ShareGroupTargetAssignmentMetadataValue;
import io.flotilla.wire.message.ShareSnapshotKey;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.flotilla.wire.message.StreamsGroupCurrentMemberAssignmentValue;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import io.flotilla.wire.message.StreamsGroupMetadataValue;
import io.flotilla.wire.message.StreamsGroupTargetAssignmentMemberValue;
import io.flotilla.wire.message.StreamsGroupTargetAssignmentMetadataValue;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import io.flotilla.wire.message.TransactionLogKey;
import io.flotilla.wire.message.TransactionLogValue;
import io.flotilla.wire.text.Uuids;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Decodes the records of the coordinators' topics. A key starts with its type, and a value with its version. */
final class InternalRecords {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Reader GROUP = ConsumerGroupMetadataKey::read;
    private static final Reader MEMBER = ConsumerGroupMemberMetadataKey::read;
    private static final Reader REGEX = (in, version) -> {
        ConsumerGroupMemberMetadataKey key = ConsumerGroupMemberMetadataKey.read(in, version);
        return new RegexKey(key.groupId(), key.memberId());
    };

    /** By topic and Kafka's number of the type. */
    private static final Map<String, Map<Integer, Type>> TYPES = Map.of(
            "__consumer_offsets",
            Map.ofEntries(
                    type(0, "OffsetCommit", OffsetCommitKey::read, OffsetCommitValue::read),
                    type(1, "OffsetCommit", OffsetCommitKey::read, OffsetCommitValue::read),
                    type(2, "GroupMetadata", GroupMetadataKey::read, GroupMetadataValue::read),
                    type(3, "ConsumerGroupMetadata", GROUP, ConsumerGroupMetadataValue::read),
                    type(5, "ConsumerGroupMemberMetadata", MEMBER, ConsumerGroupMemberMetadataValue::read),
                    type(
                            6,
                            "ConsumerGroupTargetAssignmentMetadata",
                            GROUP,
                            ConsumerGroupTargetAssignmentMetadataValue::read),
                    type(
                            7,
                            "ConsumerGroupTargetAssignmentMember",
                            MEMBER,
                            ConsumerGroupTargetAssignmentMemberValue::read),
                    type(
                            8,
                            "ConsumerGroupCurrentMemberAssignment",
                            MEMBER,
                            ConsumerGroupCurrentMemberAssignmentValue::read),
                    type(10, "ShareGroupMemberMetadata", MEMBER, ShareGroupMemberMetadataValue::read),
                    type(11, "ShareGroupMetadata", GROUP, ShareGroupMetadataValue::read),
                    type(
                            12,
                            "ShareGroupTargetAssignmentMetadata",
                            GROUP,
                            ShareGroupTargetAssignmentMetadataValue::read),
                    type(13, "ShareGroupTargetAssignmentMember", MEMBER, ShareGroupTargetAssignmentMemberValue::read),
                    type(14, "ShareGroupCurrentMemberAssignment", MEMBER, ShareGroupCurrentMemberAssignmentValue::read),
                    type(16, "ConsumerGroupRegularExpression", REGEX, ConsumerGroupRegularExpressionValue::read),
                    type(17, "StreamsGroupMetadata", GROUP, StreamsGroupMetadataValue::read),
                    type(19, "StreamsGroupMemberMetadata", MEMBER, StreamsGroupMemberMetadataValue::read),
                    type(
                            20,
                            "StreamsGroupTargetAssignmentMetadata",
                            GROUP,
                            StreamsGroupTargetAssignmentMetadataValue::read),
                    type(
                            21,
                            "StreamsGroupTargetAssignmentMember",
                            MEMBER,
                            StreamsGroupTargetAssignmentMemberValue::read),
                    type(
                            22,
                            "StreamsGroupCurrentMemberAssignment",
                            MEMBER,
                            StreamsGroupCurrentMemberAssignmentValue::read),
                    type(23, "StreamsGroupTopology", GROUP, StreamsGroupTopologyValue::read),
                    type(
                            10_000,
                            "StreamsGroupTopologyDescription",
                            GROUP,
                            StreamsGroupTopologyDescriptionUpdateRequest::read)),
            "__transaction_state",
            Map.ofEntries(type(0, "TransactionLog", TransactionLogKey::read, TransactionLogValue::read)),
            "__share_group_state",
            Map.ofEntries(type(0, "ShareSnapshot", ShareSnapshotKey::read, ShareSnapshotValue::read)));

    /** The fields that hold a code, with Kafka's name for each. */
    private static final Map<String, List<String>> CODES = Map.of(
            "transactionStatus",
            List.of(
                    "Empty",
                    "Ongoing",
                    "PrepareCommit",
                    "PrepareAbort",
                    "CompleteCommit",
                    "CompleteAbort",
                    "Dead",
                    "PrepareEpochFence"),
            "deliveryState",
            List.of("Available", "Acquired", "Acknowledged", "Archiving", "Archived"));

    private interface Reader {
        Record read(ByteBuf in, short version);
    }

    private record Type(String name, Reader key, Reader value) {}

    record RegexKey(String groupId, String regularExpression) {}

    private InternalRecords() {}

    private static Map.Entry<Integer, Type> type(int number, String name, Reader key, Reader value) {
        return entry(number, new Type(name, key, value));
    }

    static boolean knows(String topic) {
        return TYPES.containsKey(topic);
    }

    /** Decodes the value, or the key if the value is null. */
    static Decoded decode(String topic, ByteBuf key, @Nullable ByteBuf value) {
        StringWriter json = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(json)) {
            ByteBuf in = key.duplicate();
            int number = in.readShort();
            Type type = TYPES.getOrDefault(topic, Map.of()).get(number);
            if (type == null) {
                return new Decoded("", null, 0, null, "the record type " + number + " is unknown");
            }
            out.writeStartObject();
            if (value == null) {
                writeFields(type.key().read(in, (short) 0), out);
                out.writeStringField("type", type.name());
            } else {
                in = value.duplicate();
                writeFields(type.value().read(in, in.readShort()), out);
            }
            out.writeEndObject();
        } catch (MalformedMessageException | IndexOutOfBoundsException | IOException e) {
            return new Decoded("", null, 0, null, "it is not a record of " + topic);
        }
        return new Decoded("", null, 0, json.toString(), null);
    }

    private static void writeFields(Record message, JsonGenerator out) throws IOException {
        for (RecordComponent field : message.getClass().getRecordComponents()) {
            out.writeFieldName(field.getName());
            Object value;
            try {
                value = field.getAccessor().invoke(message);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("cannot read " + field, e);
            }
            List<String> names = CODES.getOrDefault(field.getName(), List.of());
            write(value instanceof Byte code && code >= 0 && code < names.size() ? names.get(code) : value, out);
        }
    }

    private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
        switch (value) {
            case Record struct -> {
                out.writeStartObject();
                writeFields(struct, out);
                out.writeEndObject();
            }
            case List<?> list -> {
                out.writeStartArray();
                for (Object element : list) {
                    write(element, out);
                }
                out.writeEndArray();
            }
            case ByteBuf bytes -> out.writeBinary(ByteBufUtil.getBytes(bytes));
            case UUID id -> out.writeString(Uuids.text(id));
            case null, default -> out.writeObject(value);
        }
    }
}
