package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.ConsumerGroupMemberMetadataKey;
import io.flotilla.wire.message.ConsumerGroupMetadataKey;
import io.flotilla.wire.message.ConsumerGroupMetadataValue;
import io.flotilla.wire.message.ConsumerGroupRegularExpressionValue;
import io.flotilla.wire.message.GroupMetadataKey;
import io.flotilla.wire.message.GroupMetadataValue;
import io.flotilla.wire.message.ShareSnapshotKey;
import io.flotilla.wire.message.ShareSnapshotValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class InternalRecordsTest {
    private static final String GROUPS = "__consumer_offsets";
    private static final String SHARES = "__share_group_state";

    @Test
    void aShareSnapshotNamesItsTopicIdAndDeliveryStates() {
        ByteBuf key = key(0, new ShareSnapshotKey("workers", new UUID(0, 1), 3)::write);
        List<ShareSnapshotValue.Batch> batches = List.of(
                new ShareSnapshotValue.Batch(40, 41, (byte) 2, (short) 1),
                new ShareSnapshotValue.Batch(42, 42, (byte) 4, (short) 5));
        ByteBuf value = value(0, new ShareSnapshotValue(1, 2, 3, 40, 3, 0, 0, batches, 0, 0, null, 0)::write);

        assertThat(json(SHARES, key, null)).isEqualTo("""
                {"groupId":"workers","topicId":"AAAAAAAAAAAAAAAAAAAAAQ","partition":3,"type":"ShareSnapshot"}""");
        assertThat(json(SHARES, key, value))
                .contains("\"startOffset\":40", "\"lastOffset\":41,\"deliveryState\":\"Acknowledged\"")
                .contains("\"deliveryState\":\"Archived\",\"deliveryCount\":5");
    }

    @Test
    void aClassicGroupShowsItsMembersWithTheirBytesAsBase64() {
        ByteBuf key = key(2, new GroupMetadataKey("billing")::write);
        GroupMetadataValue.Member member =
                new GroupMetadataValue.Member("m-1", null, "app", "/127.0.0.1", 1, 2, new byte[] {1}, new byte[] {-1});
        ByteBuf value =
                value(3, new GroupMetadataValue("consumer", 7, "range", "m-1", 0, List.of(member), false)::write);

        assertThat(json(GROUPS, key, null)).isEqualTo("{\"group\":\"billing\",\"type\":\"GroupMetadata\"}");
        assertThat(json(GROUPS, key, value))
                .contains("\"generation\":7", "\"groupInstanceId\":null", "\"assignment\":\"/w==\"");
    }

    @Test
    void aConsumerGroupShowsItsEpochAndItsRegularExpressions() {
        ByteBuf group = key(3, new ConsumerGroupMetadataKey("billing")::write);
        assertThat(json(GROUPS, group, value(0, new ConsumerGroupMetadataValue(9, 77)::write)))
                .isEqualTo("{\"epoch\":9,\"metadataHash\":77}");

        ByteBuf regex = key(16, new ConsumerGroupMemberMetadataKey("billing", "or.*")::write);
        ByteBuf resolved = value(0, new ConsumerGroupRegularExpressionValue(List.of("orders"), 1, 2)::write);
        assertThat(json(GROUPS, regex, null)).contains("\"regularExpression\":\"or.*\"");
        assertThat(json(GROUPS, regex, resolved)).contains("\"topics\":[\"orders\"]");
    }

    @Test
    void otherBytesAreNotDecodedAndSayWhy() {
        ByteBuf key = key(2, new GroupMetadataKey("billing")::write);
        assertThat(InternalRecords.decode(SHARES, key, null).problem()).isEqualTo("the record type 2 is unknown");
        assertThat(InternalRecords.decode(GROUPS, key, Unpooled.copiedBuffer("\0\3x", UTF_8))
                        .problem())
                .isEqualTo("it is not a record of __consumer_offsets");
    }

    private static String json(String topic, ByteBuf key, ByteBuf value) {
        return InternalRecords.decode(topic, key, value).json();
    }

    private static ByteBuf key(int type, BiConsumer<ByteBuf, Short> message) {
        ByteBuf out = Unpooled.buffer().writeShort(type);
        message.accept(out, (short) 0);
        return out;
    }

    private static ByteBuf value(int version, BiConsumer<ByteBuf, Short> message) {
        ByteBuf out = Unpooled.buffer().writeShort(version);
        message.accept(out, (short) version);
        return out;
    }
}
