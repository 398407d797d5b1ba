package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogModel.Entry;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Drives a log with random operations beside a {@link LogModel}, and compares the two. Everything follows from the seed.
 */
final class LogWorkload {
    final LogFixture fixture = new LogFixture();
    final Random random;
    LogModel model = new LogModel();
    /** What the log has been since it was opened: after a crash it may be the beginning of any of these. */
    private final List<LogModel> versions = new ArrayList<>();

    private long committed;
    /** Reported durable and not truncated since: must survive anything, except what was written only, which may go with the power. */
    private long stable;

    private long synced;

    private int term = 1;
    /** The log was cut: what comes next begins a term. */
    private boolean cut;

    /** Reads need files; while none can be opened, they may not be possible. */
    private boolean shortOfFiles;

    private final int mostValueBytes;
    private final int latestMs;
    /** Under way, each with the comparison of what it finds. */
    private final List<CompletableFuture<Void>> reads = new ArrayList<>();

    LogWorkload(long seed) {
        random = Seeds.random(seed);
        fixture.drawSettings(random);
        mostValueBytes = 16 << random.nextInt(13);
        latestMs = 10 << random.nextInt(10);
    }

    void open() throws IOException {
        fixture.open();
        reads.clear();
        versions.clear();
    }

    /** From now on only few files can be opened. */
    void openFewFiles() {
        shortOfFiles = true;
        fixture.openAtMost(random.nextInt(8));
    }

    /** Files can be opened again. */
    void openFreely() throws IOException {
        fixture.openFreely();
        shortOfFiles = false;
    }

    /** Ends the process, once the reads under way have given back what they hold. */
    void kill() {
        for (int i = 0; i < 10_000 && !reads.isEmpty(); i++) {
            fixture.tasks.runOne(random);
            checkReads();
        }
        assertThat(reads).isEmpty();
        noteDurable();
        fixture.kill();
    }

    /** After a kill. */
    void losePower(Random chance) {
        fixture.disk.powerLoss(chance);
        stable = Math.min(stable, synced);
    }

    /** One random operation, and now and then some of the background's work. */
    void step() {
        int what = random.nextInt(18);
        switch (cut && what <= 7 ? 0 : what) {
            case 0 -> {
                append(Batches.leaderChange(1, ++term));
                cut = false;
            }
            case 1 -> appendRaftEntries();
            case 2, 3, 4 -> append(someRecords());
            case 5, 6 -> append(producedRecords());
            case 7 -> appendReplicated();
            case 8 -> truncate();
            case 9, 10 -> commit();
            case 11 -> readEntries();
            case 12, 13 -> fetch();
            case 14 -> findByTime();
            case 15 -> logStart();
            case 16 -> tick();
            default -> fixture.directory.markCommitted();
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            fixture.tasks.runOne(random);
        }
        noteDurable();
        checkReads();
    }

    private void noteDurable() {
        for (long index : fixture.durable) {
            assertThat(index).isLessThanOrEqualTo(model.lastIndex());
            stable = Math.max(stable, index);
        }
        fixture.durable.clear();
        synced = fixture.log.disk().syncedIndex();
    }

    /** One, or so many that a read finds nothing else for long. */
    private void appendRaftEntries() {
        for (int i = random.nextInt(20) == 0 ? 100 : 1; i > 0; i--) {
            append(Batches.voters(new byte[] {(byte) random.nextInt()}));
        }
    }

    private int valueBytes() {
        return random.nextInt(1 + random.nextInt(mostValueBytes));
    }

    private ByteBuf someRecords() {
        Compression compression = random.nextBoolean() ? Compression.NONE : Compression.LZ4;
        long[] timestamps = random.longs(1 + random.nextInt(4), 0, latestMs).toArray();
        return Batches.records(compression, valueBytes(), timestamps);
    }

    private ByteBuf producedRecords() {
        long id = 1 + random.nextInt(3);
        ProducerState.Description last = model.producers().get(id);
        int epoch = last == null ? 0 : last.epoch() + (random.nextInt(5) == 0 ? 1 : 0);
        int sequence = last == null || epoch > last.epoch() ? 0 : RecordBatch.addToSequence(last.lastSequence(), 1);
        int count = 1 + random.nextInt(3);
        assertThat(fixture.log.producers().check(id, (short) epoch, sequence, sequence + count - 1))
                .isInstanceOf(ProducerState.Check.Ok.class);
        return Batches.produced(id, epoch, sequence, count, valueBytes());
    }

    private void append(ByteBuf batch) {
        stamp(batch, model.endOffset());
        List<Entry> entries = LogModel.parse(batch, model.lastIndex() + 1);
        model.append(entries);
        assertThat(fixture.log.append(batch, term, fixture.now)).isEqualTo(model.lastIndex());
        comparePositions();
    }

    private void stamp(ByteBuf batch, long offset) {
        RecordBatch view = new RecordBatch().wrap(batch, batch.readerIndex());
        view.setBaseOffset(offset);
        view.setPartitionLeaderEpoch(term);
    }

    private void appendReplicated() {
        ByteBuf all = Unpooled.buffer();
        long offset = model.endOffset();
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            ByteBuf batch = random.nextInt(5) == 0 ? Batches.leaderChange(1, ++term) : someRecords();
            stamp(batch, offset);
            offset = new RecordBatch().wrap(batch, 0).nextOffset();
            all.writeBytes(batch);
            batch.release();
        }
        model.append(LogModel.parse(all, model.lastIndex() + 1));
        fixture.log.appendReplicated(all, fixture.now, random.nextBoolean());
        comparePositions();
    }

    private void truncate() {
        List<Entry> uncommitted = model.between(committed + 1, model.lastIndex());
        if (!uncommitted.isEmpty()) {
            long index = uncommitted.get(random.nextInt(uncommitted.size())).firstIndex();
            versions.add(model.copy());
            model.truncateFrom(index);
            cut = true;
            stable = Math.min(stable, index - 1);
            // Reports on their way may be void now; those delivered later must be about the new log.
            fixture.log.truncateFrom(index);
            fixture.durable.clear();
            term++;
            comparePositions();
        }
    }

    private void commit() {
        List<Entry> uncommitted = model.between(committed + 1, model.lastIndex());
        if (!uncommitted.isEmpty()) {
            committed = uncommitted.get(random.nextInt(uncommitted.size())).lastIndex();
            fixture.log.committed(committed);
        }
    }

    private void logStart() {
        long highWatermark = model.offsetAfter(committed);
        if (random.nextInt(3) == 0 && highWatermark > fixture.log.logStartOffset()) {
            long offset = highWatermark - random.nextInt((int) (highWatermark - fixture.log.logStartOffset()));
            if (cut || random.nextBoolean()) {
                fixture.log.retention().advanceLogStart(offset);
            } else {
                append(Batches.logStart(offset));
            }
        }
    }

    private void tick() {
        fixture.now += random.nextInt(700);
        fixture.log.flush();
        fixture.log.tick(fixture.now);
    }

    // ---- Reads, compared when they come to their end, whatever has been done to the log meanwhile

    private <T> void compareWhenDone(CompletableFuture<T> read, BiConsumer<T, Throwable> comparison) {
        reads.add(read.handle((result, failure) -> {
            comparison.accept(result, failure);
            return null;
        }));
    }

    private void checkReads() {
        reads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        reads.removeIf(CompletableFuture::isDone);
    }

    private int mostBytes() {
        return 1 + random.nextInt(1 + random.nextInt(8 * mostValueBytes));
    }

    private void readEntries() {
        long first = fixture.log.firstIndex();
        if (model.lastIndex() >= first) {
            long from = first + random.nextInt((int) (model.lastIndex() - first + 1));
            long last = from + random.nextInt((int) (model.lastIndex() - from + 1));
            compareEntries(from, last, mostBytes());
        }
    }

    private void compareEntries(long from, long last, int maxBytes) {
        compareWhenDone(fixture.log.readEntries(from, last, maxBytes), (result, failure) -> {
            PartitionLog log = fixture.log;
            if (isRead(result, from < log.firstIndex() || from > log.lastIndex() + 1)) {
                compareEntries((ReadResult.Batches) result, from, last, maxBytes);
            }
        });
    }

    /** Whether a read has found something, and not come too late or at a time at which nothing can be read. */
    private boolean isRead(ReadResult result, boolean isOutside) {
        if (fixture.log.isClosed()) {
            assertThat(result).isInstanceOf(ReadResult.Closed.class);
            return false;
        }
        boolean mayFail = isOutside && result instanceof ReadResult.OutOfRange
                || shortOfFiles && result instanceof ReadResult.Unavailable;
        assertThat(mayFail || result instanceof ReadResult.Batches)
                .as("%s", result)
                .isTrue();
        return !mayFail;
    }

    private void compareEntries(ReadResult.Batches batches, long from, long last, int maxBytes) {
        List<Entry> entries = LogModel.parse(batches.bytes(), batches.firstIndex());
        assertThat(model.contains(entries)).isTrue();
        List<Entry> expected = model.between(from, last);
        if (expected.isEmpty()) {
            assertThat(entries).isEmpty();
        } else {
            assertThat(entries).isNotEmpty();
            assertThat(entries.get(0)).isEqualTo(expected.get(0));
            assertThat(batches.lastIndex())
                    .isEqualTo(entries.get(entries.size() - 1).lastIndex());
            assertThat(entries.size() == 1 || batches.bytes().readableBytes() <= maxBytes)
                    .isTrue();
        }
        batches.bytes().release();
    }

    private void fetch() {
        long start = fixture.log.logStartOffset();
        long highWatermark = model.offsetAfter(committed);
        if (highWatermark <= start) {
            return;
        }
        long offset = start + random.nextInt((int) (highWatermark - start));
        int maxBytes = mostBytes();
        boolean toSend = random.nextBoolean();
        CompletableFuture<ReadResult> read = toSend
                ? fixture.log.fetchToSend(offset, highWatermark, maxBytes, true)
                : fixture.log.fetch(offset, highWatermark, maxBytes, true);
        compareWhenDone(read, (result, failure) -> {
            if (isRead(result, offset < fixture.log.logStartOffset())) {
                compareRecords((ReadResult.Batches) result, offset, highWatermark, maxBytes);
            }
        });
    }

    private void compareRecords(ReadResult.Batches batches, long offset, long highWatermark, int maxBytes) {
        int size = batches.bytes().readableBytes();
        List<Entry> records = LogModel.parse(batches.bytes(), 0);
        batches.bytes().release();
        assertThat(records).isNotEmpty().noneMatch(Entry::raft);
        List<Long> expected = model.entries().stream()
                .filter(entry -> !entry.raft() && entry.nextOffset() > offset && entry.nextOffset() <= highWatermark)
                .map(Entry::checksum)
                .toList();
        assertThat(records.stream().map(Entry::checksum).toList()).isEqualTo(expected.subList(0, records.size()));
        assertThat(records.size() == 1 || size <= maxBytes).isTrue();
        assertThat(fixture.log.offsetAfter(batches.lastIndex()))
                .isEqualTo(records.get(records.size() - 1).nextOffset());
    }

    private void findByTime() {
        long limit = model.offsetAfter(random.nextBoolean() ? committed : random.nextLong(committed + 1));
        List<RecordPosition> records = model.records(limit);
        long from = fixture.log.logStartOffset();
        long timestamp = random.nextInt(latestMs + 1);
        compareWhenDone(
                fixture.log.findByTimestamp(timestamp, limit),
                (found, failure) -> compareFound(
                        found,
                        failure,
                        from,
                        start -> records.stream()
                                .filter(record -> record.offset() >= start && record.timestamp() >= timestamp)
                                .findFirst()));
        compareWhenDone(
                fixture.log.findMaxTimestamp(limit),
                (found, failure) -> compareFound(
                        found,
                        failure,
                        from,
                        start -> records.stream()
                                .filter(record -> record.offset() >= start)
                                .reduce((first, second) -> second.timestamp() > first.timestamp() ? second : first)));
    }

    /** @param from where the log began when this was asked for; it may have moved since */
    private void compareFound(
            RecordPosition found, Throwable failure, long from, LongFunction<Optional<RecordPosition>> expected) {
        if (fixture.log.isClosed()) {
            assertThat(failure).isInstanceOf(CancellationException.class);
        } else if (!shortOfFiles || !(failure instanceof ShortageException)) {
            assertThat(failure).isNull();
            assertThat(LongStream.rangeClosed(from, fixture.log.logStartOffset())
                            .mapToObj(start -> expected.apply(start).orElse(RecordPosition.NONE)))
                    .contains(found);
        }
    }

    private void comparePositions() {
        PartitionLog log = fixture.log;
        assertThat(log.lastIndex()).isEqualTo(model.lastIndex());
        assertThat(log.logEndOffset()).isEqualTo(model.endOffset());
        assertThat(log.lastTerm()).isEqualTo(model.lastTerm());
        assertThat(describe(log.producers())).isEqualTo(new TreeMap<>(model.producers()));
    }

    private static Map<Long, ProducerState.Description> describe(ProducerState producers) {
        Map<Long, ProducerState.Description> result = new TreeMap<>();
        producers.describe().forEach(producer -> result.put(producer.producerId(), producer));
        return result;
    }

    /** Compares everything that can be asked of the log. */
    void compareAll() {
        fixture.log.flush();
        comparePositions();
        PartitionLog log = fixture.log;
        for (Entry entry : model.entries()) {
            if (entry.firstIndex() >= log.firstIndex()) {
                assertThat(log.termAt(entry.lastIndex())).isEqualTo(entry.term());
                assertThat(log.offsetAfter(entry.lastIndex())).isEqualTo(entry.nextOffset());
                if (!entry.raft()) {
                    assertThat(log.indexOf(entry.baseOffset())).isEqualTo(entry.firstIndex());
                }
                compareEntries(entry.firstIndex(), model.lastIndex(), 1);
            }
        }
        findByTime();
        fixture.tasks.runAll();
        checkReads();
        assertThat(reads).isEmpty();
        List<TermStart> starts = model.termStarts();
        List<TermStart> found = log.termStarts();
        assertThat(starts.subList(starts.size() - found.size(), starts.size())).isEqualTo(found);
    }

    /** After a clean stop nothing may be missing. */
    void closeAndReopen() throws IOException {
        fixture.close();
        checkReads();
        noteDurable();
        open();
        assertThat(fixture.log.committedIndex()).isEqualTo(committed);
        compareAll();
        stable = model.lastIndex();
    }

    /** After a crash the log must be the beginning of something it has been, and hold at least what was durable. */
    void recover() throws IOException {
        cut = true;
        versions.add(model.copy());
        fixture.open();
        reads.clear();
        PartitionLog log = fixture.log;
        fixture.tasks.runAll();
        assertThat(log.lastIndex()).isGreaterThanOrEqualTo(stable);
        List<Entry> survivors = new ArrayList<>();
        long next = log.firstIndex();
        while (next <= log.lastIndex()) {
            ReadResult.Batches batches = fixture.entries(next, log.lastIndex(), 1 << 20);
            survivors.addAll(LogModel.parse(batches.bytes(), batches.firstIndex()));
            next = batches.lastIndex() + 1;
            batches.bytes().release();
        }
        List<Entry> mustBe = model.between(log.firstIndex(), stable);
        assertThat(survivors.subList(0, mustBe.size())).isEqualTo(mustBe);
        versions.forEach(version -> version.truncateFrom(log.lastIndex() + 1));
        model = versions.stream()
                .filter(version -> version.lastIndex() == log.lastIndex() && version.lastTerm() == log.lastTerm())
                .filter(version -> version.contains(survivors))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The log is nothing that was ever written: " + survivors));
        versions.clear();
        stable = model.lastIndex();
        committed = log.committedIndex();
        term = Math.max(term, model.lastTerm());
        compareAll();
    }
}
