package io.flotilla.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The log, its snapshots and its backups all go through {@link MetadataState#replay}, which must skip no unknown record. */
@NullMarked
class UnknownRecordTest {
    private final MetadataState state = new MetadataState();
    private final MachineRecord voters = RecordType.encode(new ClusterVotersRecord(List.of(1)));

    @Test
    void aKnownRecordIsApplied() {
        replay(voters);
        assertThat(state.metadataVoters).containsExactly(1);
        assertThat(state.offset).isZero();
    }

    @Test
    void anUnknownTypeIsRefused() {
        assertRefused(new MachineRecord(new byte[] {0, 99}, voters.value()), "type 99");
    }

    @Test
    void anUnknownVersionIsRefused() {
        voters.value()[1] = 99;
        assertRefused(voters, "version 99");
    }

    @Test
    void aSettingOfAnUnknownKindOfResourceDoesNotPassForABrokers() {
        assertRefused(RecordType.encode(new ClusterConfigRecord((byte) 64, "1", "name", "value")), "resource type 64");
        assertThat(state.brokerConfigs(1)).isEmpty();
    }

    @Test
    void aSecondTopicWithTheSameIdIsRefused() {
        replay(topic("first"));
        assertRefused(topic("second"), "has the id");
    }

    private static MachineRecord topic(String name) {
        var partition = ClusterTopicRecord.Partition.builder().replicas(List.of(1));
        return RecordType.encode(ClusterTopicRecord.builder()
                .name(name)
                .topicId(new UUID(7, 7))
                .partitions(List.of(partition.build()))
                .build());
    }

    private void assertRefused(MachineRecord record, String reason) {
        long offset = state.offset;
        assertThatIllegalStateException().isThrownBy(() -> replay(record)).withMessageContaining(reason);
        assertThat(state.offset).isEqualTo(offset);
    }

    private void replay(MachineRecord record) {
        state.replay(new Record(
                state.offset + 1,
                0,
                Unpooled.wrappedBuffer(record.key()),
                Unpooled.wrappedBuffer(record.value()),
                List.of()));
    }
}
