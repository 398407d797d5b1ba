package io.flotilla.client.mirror.verify;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.fetched.RecordDigests.Page;
import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares what a {@code read_committed} consumer sees of a promoted partition here and at the source that it returns to. For one thread. */
public final class ReturnComparison {
    private final Side source;
    private final Side mirror;
    private final boolean compacted;
    private final boolean withTimestamps;
    private final long shift;

    /**
     * @param withTimestamps false if the source replaces them
     * @param shift how much lower the records' offsets are at the source
     */
    public ReturnComparison(
            KafkaClient here,
            KafkaClient there,
            TopicPartition partition,
            boolean compacted,
            boolean withTimestamps,
            long shift) {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        this.source = new FetchedSide(there, partition, "source", secret, shift);
        this.mirror = new FetchedSide(here, partition, "mirror", secret);
        this.compacted = compacted;
        this.withTimestamps = withTimestamps;
        this.shift = shift;
    }

    /** Describes the first difference from {@code start} up to {@code end}, among the offsets that both sides hold. Calls {@code progress} now and then. */
    public Optional<String> firstDifference(long start, long end, Runnable progress) {
        Comparison comparison = new PartitionComparer(
                        new Visible(source, start, shift, withTimestamps),
                        new Visible(mirror, start, 0, withTimestamps),
                        compacted,
                        new PartitionComparer.Limits(MirrorVerification.MAX_GAPS, 0),
                        (fraction, records) -> progress.run())
                .run(end, true);
        return Stream.concat(
                        comparison.differences().stream()
                                .map(each -> "at offset " + each.offset() + ", " + each.detail()),
                        comparison.leftOut().stream()
                                .filter(range -> range.reason() == Comparison.Reason.OPEN_TRANSACTION)
                                .map(range -> "at offset " + range.start() + ", a transaction is open"))
                .findFirst();
    }

    /** Hides what does not return: aborted records and the timestamp type. Adds the shift to all offsets. */
    private record Visible(Side side, long start, long shift, boolean withTimestamps) implements Side {
        @Override
        public Bounds bounds() {
            Bounds all = side.bounds();
            return new Bounds(
                    Math.max(start, all.start() + shift),
                    all.readableEnd() + shift,
                    all.stableOffset() + shift,
                    all.highWatermark() + shift);
        }

        @Override
        public @Nullable Page read(long offset) {
            Page page = side.read(offset - shift);
            if (page == null) {
                return null;
            }
            List<Digest> visible = page.digests().stream()
                    .filter(each -> (each.flags() & RecordDigests.ABORTED) == 0)
                    .map(each -> new Digest(
                            each.offset() + shift,
                            (byte) (each.flags() & ~RecordDigests.LOG_APPEND_TIME),
                            withTimestamps ? each.timestamp() : 0,
                            each.key(),
                            each.value(),
                            each.headers()))
                    .toList();
            return new Page(visible, page.nextOffset() + shift);
        }
    }
}
