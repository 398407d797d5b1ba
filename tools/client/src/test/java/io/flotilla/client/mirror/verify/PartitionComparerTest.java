package io.flotilla.client.mirror.verify;

import static io.flotilla.wire.fetched.RecordDigests.ABORTED;
import static io.flotilla.wire.fetched.RecordDigests.LOG_APPEND_TIME;
import static io.flotilla.wire.fetched.RecordDigests.NO_VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.client.mirror.verify.Comparison.Difference;
import io.flotilla.client.mirror.verify.Comparison.Field;
import io.flotilla.client.mirror.verify.Comparison.LeftOut;
import io.flotilla.client.mirror.verify.Comparison.Reason;
import io.flotilla.wire.fetched.RecordDigests.Page;
import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The rules of a comparison, on logs in memory that grow, shrink and compact while they are read. */
class PartitionComparerTest {
    private static final int SEEDS = 300;
    private static final int RECORDS = 200;

    private Random random = new Random(0);
    private Log source = new Log();
    private Log mirror = new Log();
    private Runnable beforeRead = () -> {};

    private final class Log implements Side {
        final TreeMap<Long, Digest> records = new TreeMap<>();
        long start;
        long end;
        long readableEnd = Long.MAX_VALUE;
        long stableOffset = Long.MAX_VALUE;

        void append(long key, int flags) {
            records.put(end, new Digest(end, (byte) flags, end, key, end, end));
            end++;
        }

        /** As a cleaner does: records below the first offset may be replaced, and tombstones below the second expire. */
        void compact(long below, long expireBelow) {
            Map<Long, Long> latest = new HashMap<>();
            records.headMap(below).values().stream()
                    .filter(record -> (record.flags() & ABORTED) == 0)
                    .forEach(record -> latest.put(record.key(), record.offset()));
            records.headMap(below)
                    .values()
                    .removeIf(record -> latest.getOrDefault(record.key(), -1L) != record.offset()
                            || (record.flags() == NO_VALUE && record.offset() < expireBelow));
        }

        @Override
        public Bounds bounds() {
            long stable = Math.min(end, stableOffset);
            return new Bounds(start, Math.min(stable, readableEnd), stable, end);
        }

        @Override
        public Page read(long offset) {
            beforeRead.run();
            long limit = bounds().readableEnd();
            assertThat(offset).isLessThan(limit);
            long next = Math.min(limit, offset + 1 + random.nextInt(20));
            return offset < start
                    ? null
                    : new Page(List.copyOf(records.subMap(offset, next).values()), next);
        }
    }

    private void fill(int seed) {
        random = new Random(seed);
        source = new Log();
        mirror = new Log();
        beforeRead = () -> {};
        for (int i = 0; i < RECORDS; i++) {
            appendRandom();
        }
    }

    private void appendRandom() {
        int kind = random.nextInt(10);
        both(random.nextInt(40), kind == 0 ? ABORTED : kind == 1 ? NO_VALUE : 0);
    }

    private void both(long key, int flags) {
        source.append(key, flags);
        mirror.append(key, flags);
    }

    private void compactRandomly(Log log) {
        log.compact(random.nextLong(log.end + 1), random.nextLong(log.end + 1));
    }

    private Comparison compare(boolean compacts) {
        return compare(compacts, mirror.end, false);
    }

    private Comparison compare(boolean compacts, long copiedOffset, boolean promoted) {
        PartitionComparer.Limits limits = new PartitionComparer.Limits(random.nextBoolean() ? 3 : 1000, 0);
        return new PartitionComparer(source, mirror, compacts, limits, (fraction, records) -> {})
                .run(copiedOffset, promoted);
    }

    @Test
    void aPlantedDifferenceIsNamedWithItsOffsetAndField() {
        for (int seed = 0; seed < SEEDS; seed++) {
            fill(seed);
            assertThat(compare(false)).isEqualTo(new Comparison(0, RECORDS, RECORDS, 0, List.of(), List.of()));
            long offset = random.nextInt(RECORDS);
            Field field = List.of(Field.values()).get(seed % Field.values().length);
            Log changed = random.nextBoolean() ? source : mirror;
            changed.records.compute(offset, (same, record) -> altered(record, field));
            assertThat(compare(false).differences())
                    .as("seed %d", seed)
                    .extracting(Difference::offset, Difference::field)
                    .containsExactly(tuple(offset, field));
        }
    }

    private static Digest altered(Digest record, Field field) {
        int flipped = field == Field.ABORTED ? ABORTED : field == Field.TIMESTAMP_TYPE ? LOG_APPEND_TIME : 0;
        return field == Field.OFFSET
                ? null
                : new Digest(
                        record.offset(),
                        (byte) (record.flags() ^ flipped),
                        field == Field.TIMESTAMP ? -1 : record.timestamp(),
                        field == Field.KEY ? -1 : record.key(),
                        field == Field.VALUE ? -1 : record.value(),
                        field == Field.HEADERS ? -1 : record.headers());
    }

    @Test
    void sidesThatCompactAndGrowDuringTheComparisonDoNotDiffer() {
        long compacted = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            fill(seed);
            compactRandomly(source);
            compactRandomly(mirror);
            beforeRead = () -> {
                if (random.nextInt(8) == 0) {
                    appendRandom();
                    compactRandomly(random.nextBoolean() ? source : mirror);
                }
            };
            Comparison result = compare(true);
            assertThat(result.differences()).as("seed %d", seed).isEmpty();
            assertThat(result.leftOut()).as("seed %d", seed).isEmpty();
            compacted += result.compacted();
        }
        assertThat(compacted).isGreaterThan(SEEDS);
    }

    @Test
    void compactionDoesNotExplainTheLossOfAKeysLastValue() {
        for (int seed = 0; seed < SEEDS; seed++) {
            fill(seed);
            Log clean = new Log();
            clean.records.putAll(source.records);
            clean.compact(RECORDS, RECORDS);
            long lost = List.copyOf(clean.records.keySet()).get(random.nextInt(clean.records.size()));
            compactRandomly(source);
            compactRandomly(mirror);
            (random.nextBoolean() ? source : mirror).records.remove(lost);
            assertThat(compare(true).differences())
                    .as("seed %d", seed)
                    .extracting(Difference::offset)
                    .contains(lost);
        }
    }

    @Test
    void aMissedTombstoneDiffersWhileTheKeyRemains() {
        both(7, 0);
        both(7, NO_VALUE);
        both(8, 0);
        mirror.records.remove(1L);
        Difference missed =
                new Difference(1, Field.OFFSET, "the mirror lacks the tombstone, and still has its key at offset 0");
        assertThat(compare(true).differences()).containsExactly(missed);
        source.records.remove(0L);
        assertThat(compare(true).differences()).containsExactly(missed);
        mirror.records.remove(0L);
        assertThat(compare(true).differences()).isEmpty();
    }

    @Test
    void anAbortedRecordReplacesNothing() {
        both(7, 0);
        both(7, ABORTED);
        mirror.records.remove(0L);
        assertThat(compare(true).differences()).extracting(Difference::offset).containsExactly(0L);
    }

    @Test
    void aRecordBeyondTheCopyExplainsAGapOnlyIfItCanBeRead() {
        both(7, 0);
        both(8, 0);
        source.append(7, 0);
        source.compact(3, 0);
        LeftOut notCopied = new LeftOut(2, 3, Reason.NOT_COPIED);
        assertThat(compare(true)).isEqualTo(new Comparison(0, 2, 1, 1, List.of(), List.of(notCopied)));
        source.readableEnd = 2;
        assertThat(compare(true).leftOut()).containsExactly(new LeftOut(0, 1, Reason.MAYBE_COMPACTED), notCopied);
    }

    @Test
    void onlyWhatBothHoldIsCompared() {
        fill(1);
        source.start = 10;
        source.stableOffset = 140;
        mirror.records.tailMap(150L).replaceAll((offset, record) -> altered(record, Field.VALUE));
        beforeRead = () -> mirror.start = 30;
        Comparison result = compare(false, 150, true);
        assertThat(result.differences()).isEmpty();
        assertThat(result.records()).isEqualTo(110);
        assertThat(result.leftOut())
                .containsExactly(
                        new LeftOut(0, 10, Reason.DELETED_AT_SOURCE),
                        new LeftOut(10, 30, Reason.DELETED_MEANWHILE),
                        new LeftOut(140, 150, Reason.OPEN_TRANSACTION),
                        new LeftOut(150, RECORDS, Reason.NOT_COPIED),
                        new LeftOut(150, RECORDS, Reason.AFTER_PROMOTION));
    }

    @Test
    void aSourceThatEndsBeforeTheCopyDiffers() {
        fill(2);
        source.end = 120;
        assertThat(compare(false).differences()).extracting(Difference::offset).containsExactly(120L);
    }

    @Test
    void manyDifferencesStopTheComparison() {
        fill(3);
        mirror.records.clear();
        Comparison result = compare(false);
        assertThat(result.differences()).hasSize(PartitionComparer.MAX_DIFFERENCES);
        assertThat(result.leftOut()).containsExactly(new LeftOut(10, RECORDS, Reason.TOO_MANY_DIFFERENCES));
    }

    @Test
    void aNewLeaderChangesNoResult() {
        for (int seed = 0; seed < SEEDS; seed++) {
            fill(seed);
            compactRandomly(source);
            compactRandomly(mirror);
            mirror.records.pollLastEntry();
            Comparison calm = compare(true);
            int[] readsLeft = {random.nextInt(30)};
            beforeRead = () -> {
                if (readsLeft[0]-- == 0) {
                    throw new Side.SecretChangedException();
                }
            };
            assertThat(compare(true)).as("seed %d", seed).isEqualTo(calm);
        }
    }
}
