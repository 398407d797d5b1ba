package io.flotilla.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterQuotaRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The counted size of each kind of metadata covers the heap that it takes, with its snapshot, and is not far above. */
@Tag("ci")
class MetadataSizeTest {
    private static final long FILL_BYTES = 12 << 20;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics",
                "partitions",
                "deletions",
                "settings",
                "groups",
                "wide",
                "acls",
                "rights",
                "users",
                "quotas"
            })
    void theCountFollowsTheHeap(String kind) {
        IntFunction<List<Message>> changes = changes(kind);
        // The classes' own constants are no metadata.
        assertThat(MetadataSnapshot.write(replay(changes, 1))).isNotEmpty();
        long before = liveBytes();
        MetadataState state = replay(changes, 100_000);
        var snapshot = MetadataSnapshot.write(state);
        long live = liveBytes() - before;
        assertThat(snapshot).isNotEmpty();
        assertThat((double) state.image().size().bytes() / live).isBetween(0.9, 1.3);
    }

    private static MetadataState replay(IntFunction<List<Message>> changes, int maxCount) {
        MetadataState state = new MetadataState();
        for (int i = 0; i < maxCount && state.image().size().bytes() < FILL_BYTES; i++) {
            for (Message change : changes.apply(i)) {
                MachineRecord record = RecordType.encode(change);
                state.replay(new Record(
                        state.offset + 1,
                        0,
                        Unpooled.wrappedBuffer(record.key()),
                        Unpooled.wrappedBuffer(record.value()),
                        List.of()));
            }
        }
        return state;
    }

    private static IntFunction<List<Message>> changes(String kind) {
        return switch (kind) {
            case "topics" -> i -> List.of(topic(i, 1));
            case "partitions" -> i -> List.of(topic(i, 100));
            case "deletions" -> i -> List.of(topic(i, 1), new ClusterTopicRemovalRecord(new UUID(1, i)));
            case "settings" ->
                i -> List.of(
                        topic(i, 1),
                        new ClusterConfigRecord(ConfigResource.TOPIC, "sales.orders-" + i, "retention.ms", "86400000"),
                        new ClusterConfigRecord(
                                ConfigResource.TOPIC, "sales.orders-" + i, "cleanup.policy", "compact"));
            case "groups" -> i -> List.of(group("sales.report-" + i));
            case "wide" -> i -> List.of(group("’" + "x".repeat(10_000) + i));
            case "acls" -> i -> List.of(acl(i, 3));
            case "rights" -> i -> List.of(acl(i / 4, 3 + i % 4));
            case "users" ->
                i -> List.of(new ClusterScramCredentialRecord(
                        "app-" + i, (byte) 2, 4096, new byte[24], new byte[64], new byte[64], 0));
            default -> i -> List.of(new ClusterQuotaRecord("app-" + i, null, null, "producer_byte_rate", 1e6, false));
        };
    }

    private static Message topic(int number, int partitions) {
        var partition = new ClusterTopicRecord.Partition(List.of(1, 2, 3));
        return new ClusterTopicRecord(
                "sales.orders-" + number, new UUID(1, number), Collections.nCopies(partitions, partition));
    }

    private static Message acl(int number, int operation) {
        return AclRecords.of(
                Acl.of((byte) 2, "sales.orders-" + number, (byte) 3, "User:app-" + number, "*", (byte) operation, (byte)
                        3),
                false);
    }

    private static Message group(String id) {
        return new ClusterConfigRecord(ConfigResource.GROUP, id, "share.auto.offset.reset", "earliest");
    }

    private static long liveBytes() {
        // The serial collector leaves some garbage in place, except in every fourth collection.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
