package io.flotilla.wire.fetched;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RecordDigestsTest {
    /** The leak detector would record a stack trace for each of many appends. */
    private static final UnpooledByteBufAllocator UNTRACKED = new UnpooledByteBufAllocator(false, true);

    private final RecordDigests digests = new RecordDigests(new byte[] {1}, "t-0");

    private static ByteBuf batch(Consumer<RecordBatchBuilder> content) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UNTRACKED)) {
            content.accept(builder);
            ByteBuf built = builder.build();
            ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(built));
            built.release();
            return copy;
        }
    }

    private static FetchResponse.Partition fetched(ByteBuf... batches) {
        return FetchResponse.Partition.builder()
                .abortedTransactions(List.of(new FetchResponse.AbortedTransaction(9, 0)))
                .records(Unpooled.copiedBuffer(batches))
                .build();
    }

    private Digest digest(Consumer<RecordBatchBuilder> content) {
        return digests.of(fetched(batch(content)), 0, Long.MAX_VALUE).digests().get(0);
    }

    private Digest withHeaders(RecordHeader... headers) {
        return digest(batch -> batch.append(5, null, null, List.of(headers)));
    }

    @Test
    void everyFieldCountsButCompressionDoesNot() {
        Digest plain = digest(batch -> batch.append(5, "k", "v"));
        assertThat(digest(batch -> batch.compression(Compression.GZIP).append(5, "k", "v")))
                .isEqualTo(plain);
        assertThat(List.of(
                        plain,
                        digest(batch -> batch.append(6, "k", "v")),
                        digest(batch -> batch.append(5, "", "v")),
                        digest(batch -> batch.append(5, null, "v")),
                        digest(batch -> batch.append(5, "k", "")),
                        digest(batch -> batch.append(5, "k", null)),
                        digest(batch -> batch.logAppendTime(5).append(5, "k", "v")),
                        digest(batch ->
                                batch.producer(9, (short) 0, 0).transactional().append(5, "k", "v")),
                        withHeaders(),
                        withHeaders(RecordHeader.of("a", "b")),
                        withHeaders(RecordHeader.of("ab", "")),
                        withHeaders(new RecordHeader("ab", null))))
                .doesNotHaveDuplicates();
    }

    @Test
    void onlyKeysOfOneSecretAndPartitionHaveEqualDigests() {
        FetchResponse.Partition twice =
                fetched(batch(batch -> batch.append(5, "k", "v").append(5, "k", "v")));
        List<Digest> both = digests.of(twice, 0, 2).digests();
        assertThat(both.get(0).key()).isEqualTo(both.get(1).key());
        assertThat(both.get(0).value()).isNotEqualTo(both.get(1).value());
        for (RecordDigests other :
                List.of(new RecordDigests(new byte[] {2}, "t-0"), new RecordDigests(new byte[] {1}, "t-1"))) {
            assertThat(other.of(twice, 0, 1).digests().get(0).key())
                    .isNotEqualTo(both.get(0).key());
        }
    }

    @Test
    void aPageKeepsToItsRangeAndSize() {
        int count = RecordDigests.MAX_PAGE_RECORDS + 10;
        FetchResponse.Partition large = fetched(batch(batch -> {
            for (int i = 0; i < count; i++) {
                batch.append(5, "", "");
            }
        }));
        assertThat(digests.of(large, 3, 5).digests()).extracting(Digest::offset).containsExactly(3L, 4L);
        assertThat(digests.of(large, 3, 5).nextOffset()).isEqualTo(5);
        assertThat(digests.of(large, 1, Long.MAX_VALUE).nextOffset()).isEqualTo(RecordDigests.MAX_PAGE_RECORDS + 1);
    }

    @Test
    void aCorruptBatchFailsThePageThatBeginsWithIt() {
        ByteBuf corrupt = batch(batch -> batch.baseOffset(1).append(5, "k", "v"));
        corrupt.setByte(corrupt.writerIndex() - 2, 'w');
        ByteBuf intact = batch(batch -> batch.append(5, "k", "v"));
        assertThat(digests.of(fetched(intact, corrupt), 0, 2).nextOffset()).isEqualTo(1);
        assertThatThrownBy(() -> digests.of(fetched(corrupt), 1, 2)).isInstanceOf(InvalidBatchException.class);
    }
}
