package io.flotilla.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ProduceRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceTargetTest {
    @ParameterizedTest
    @ValueSource(shorts = {3, 8, 9, 12, 13})
    void aPartOfAFrameGivesTheFirstPartitionOrNothing(short version) {
        ProduceRequest request = ProduceRequest.builder()
                .transactionalId("t".repeat(200))
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name("ab")
                        .topicId(new UUID(0, 1))
                        .partitionData(List.of(new ProduceRequest.Partition(7, Unpooled.EMPTY_BUFFER)))
                        .build()))
                .build();
        ProduceTarget expected = new ProduceTarget(version < 13 ? "6162" : "0".repeat(31) + "1", 7);
        ByteBuf frame = FrameEncoder.request(UnpooledByteBufAllocator.DEFAULT, request, version, 1, "client");
        for (int length = 0; length < frame.readableBytes(); length++) {
            assertThat(ProduceTarget.read(frame.slice(frame.readerIndex(), length)))
                    .isIn(null, expected);
        }
        assertThat(ProduceTarget.read(frame)).isEqualTo(expected);
        frame.release();
    }
}
