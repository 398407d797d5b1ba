package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.record.EmptyBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers get the shapes that Kafka sends, whatever the log stores; replicas get what it stores. */
class ConsumerShapesTest extends CompactedLog {
    private static final int MAX_BYTES = 1 << 20;

    private void put(String key, String value) {
        fixture.log.append(record(key, value, fixture.now), term, fixture.now);
    }

    private void changeLeader() {
        term++;
        fixture.log.append(Batches.leaderChange(1, term), term, fixture.now);
    }

    /** Appends an empty batch, as a leader replicates it from a compacted segment. */
    private void superseded(int offsets) {
        ByteBuf batch = Unpooled.buffer();
        EmptyBatch.write(batch, fixture.log.logEndOffset(), fixture.log.logEndOffset() + offsets, term);
        fixture.log.appendReplicated(batch, fixture.now, true);
    }

    private ByteBuf send(long offset, int maxBytes, boolean atLeastOne) {
        ReadResult result =
                fixture.await(fixture.log.fetchToSend(offset, fixture.log.logEndOffset(), maxBytes, atLeastOne));
        return ((ReadResult.Batches) result).bytes();
    }

    private List<String> sent(long offset, int maxBytes) {
        ByteBuf bytes = send(offset, maxBytes, true);
        List<String> spans = spans(bytes);
        bytes.release();
        return spans;
    }

    @Test
    void aFetchSkipsSupersededSegmentsAndReplicationDoesNot() throws IOException {
        for (int i = 0; i < 5; i++) {
            put("a", "x".repeat(600));
            changeLeader();
            roll();
        }
        compact(EVERYWHERE);

        for (long offset = 0; offset < 5; offset++) {
            assertThat(sent(offset, MAX_BYTES)).containsExactly("4..4");
            assertThat(sent(offset, 1)).containsExactly("4..4");
        }
        assertThat(send(0, 100, false).readableBytes()).isZero();
        assertThat(records()).startsWith("0..0", "1..1", "2..2", "3..3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheEmptyBatchAtTheEndIsSent(boolean fromFile) {
        changeLeader();
        superseded(3);
        put("a", "1");
        superseded(2);
        changeLeader();
        superseded(2);
        put("b", "1");
        superseded(4);
        changeLeader();
        superseded(7);
        changeLeader();
        if (fromFile) {
            roll();
        }

        assertThat(sent(0, MAX_BYTES)).containsExactly("3..3", "8..8", "13..19");
        assertThat(sent(5, MAX_BYTES)).containsExactly("8..8", "13..19");
        assertThat(sent(4, 1)).containsExactly("8..8");
        for (long offset = 9; offset < 20; offset++) {
            assertThat(sent(offset, MAX_BYTES)).containsExactly("13..19");
        }
    }

    @ParameterizedTest
    @CsvSource({"200, false", "20000, true"})
    void largeBatchesBetweenEmptyOnesStayInTheFileAndSmallOnesAreCopiedOnce(int valueBytes, boolean inFile)
            throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.recheckMs = Long.MAX_VALUE / 2;
        fixture.closeAndReopen();
        int batches = 800_000 / valueBytes / 2;
        for (int i = 0; i < batches; i++) {
            superseded(1);
            put("key" + i, "x".repeat(valueBytes));
        }
        roll();

        ByteBuf bytes = send(0, MAX_BYTES, true);

        assertThat(bytes instanceof CompositeByteBuf parts && parts.component(0).unwrap() instanceof FileBytes)
                .isEqualTo(inFile);
        assertThat(bytes.nioBufferCount()).isEqualTo(inFile ? batches : 1);
        assertThat(spans(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes))))
                .hasSize(batches)
                .startsWith("1..1", "3..3");
        bytes.release();
    }
}
