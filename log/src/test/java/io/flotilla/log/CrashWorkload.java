package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.KeyedModel.Entry;
import io.flotilla.log.KeyedModel.Found;
import io.flotilla.log.KeyedModel.Written;
import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.HashSecret;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.snapshot.CompactionMarks;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Does to a log all that is done to one, with compaction, retention, truncations and snapshots of a leader under way at the same
 * time, beside a {@link KeyedModel}. Everything follows from the seed.
 */
final class CrashWorkload {
    private static final long DELETE_RETENTION_MS = 2_000;
    private static final int KEYS = 12;

    final LogFixture fixture = new LogFixture();
    final Random random;
    private KeyedModel model = new KeyedModel();
    /** What the log has been since it was opened: after a crash it may be the beginning of any of these. */
    private final List<KeyedModel> versions = new ArrayList<>();

    private int term;
    /** The log was cut, or made: what comes next begins a term. */
    private boolean cut = true;

    private int value;
    private long committed;
    /** Reported durable and not truncated since: must survive anything, except what was written only, which may go with the power. */
    private long stable;

    private long synced;

    private long compactedTo;
    private long logStart;
    private boolean isShort;
    private Compactor compactor;
    private CompletableFuture<Boolean> swapping;

    private final int mostValueBytes;

    CrashWorkload(long seed) throws IOException {
        random = Seeds.random(seed);
        fixture.drawSettings(random);
        mostValueBytes = 60 << random.nextInt(9);
        fixture.hasPeers = random.nextBoolean();
        fixture.open();
    }

    /** Some operations, now and then with too little space or too few files that can be opened. */
    void work(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            if (isShort && random.nextInt(10) == 0) {
                endShortage();
            } else if (!isShort && random.nextInt(100) == 0) {
                beginShortage();
            }
            step();
        }
        endShortage();
    }

    private void beginShortage() {
        isShort = true;
        if (random.nextBoolean()) {
            fixture.openAtMost(random.nextInt(8));
        } else {
            long used = Long.MAX_VALUE - fixture.disk.freeSpace(LogFixture.ROOT);
            fixture.disk.setCapacity(used + random.nextInt(3000));
        }
    }

    private void endShortage() throws IOException {
        isShort = false;
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.disk.setFaults(Faults.none());
        fixture.directory.upkeep(0);
    }

    private void step() throws IOException {
        switch (random.nextInt(20)) {
            case 0 -> openTerm();
            case 1, 2, 3, 4, 5 -> append();
            case 6 -> appendReplicated();
            case 7 -> truncate();
            case 8, 9, 10 -> commit();
            case 11 -> moveLogStart();
            case 12, 13 -> pass();
            case 14, 15, 16, 17 -> compact();
            case 18 -> fixture.directory.markCommitted();
            default -> lookOrInstall();
        }
        for (int i = random.nextInt(6); i > 0; i--) {
            fixture.tasks.runOne(random);
        }
        noteDurable();
    }

    private void noteDurable() {
        for (long index : fixture.durable) {
            assertThat(index).isLessThanOrEqualTo(model.lastIndex());
            stable = Math.max(stable, index);
        }
        fixture.durable.clear();
        synced = fixture.log.disk().syncedIndex();
    }

    // ---- What is done to the log

    private void openTerm() {
        addRaftEntry(++term);
        fixture.log.append(Batches.leaderChange(1, term), term, fixture.now);
        cut = false;
    }

    private void addRaftEntry(int ofTerm) {
        long index = model.lastIndex() + 1;
        model.add(new Entry(index, index, ofTerm, model.endOffset(), List.of(), null));
    }

    private ByteBuf nextBatch() {
        long offset = model.endOffset();
        long index = model.lastIndex() + 1;
        int count = 1 + random.nextInt(4);
        List<Written> records = new ArrayList<>();
        ProducerState.Description producer = null;
        Compression compression = random.nextInt(8) > 0 ? Compression.NONE : Compression.LZ4;
        try (RecordBatchBuilder builder =
                new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT).compression(compression)) {
            if (random.nextBoolean()) {
                long id = 1 + random.nextInt(3);
                int sequence = model.sequences().getOrDefault(id, -1) + 1;
                builder.producer(id, (short) 0, sequence);
                producer = new ProducerState.Description(id, (short) 0, sequence + count - 1, 0);
            }
            int mostBytes = random.nextInt(10) == 0 ? mostValueBytes : 60;
            for (int i = 0; i < count; i++) {
                String key = "key-" + random.nextInt(KEYS);
                String text =
                        random.nextInt(5) == 0 ? null : "value-" + value++ + "x".repeat(random.nextInt(mostBytes));
                builder.append(fixture.now + i, key, text);
                records.add(new Written(offset + i, key, text, fixture.now));
            }
            model.add(new Entry(index, index + count - 1, term, offset + count, records, producer));
            return builder.build();
        }
    }

    private void append() {
        if (cut) {
            openTerm();
        }
        fixture.log.append(nextBatch(), term, fixture.now);
        assertThat(fixture.log.lastIndex()).isEqualTo(model.lastIndex());
    }

    private void appendReplicated() {
        if (cut) {
            openTerm();
        }
        ByteBuf all = Unpooled.buffer();
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            long offset = model.endOffset();
            ByteBuf batch = nextBatch();
            RecordBatch view = new RecordBatch().wrap(batch, batch.readerIndex());
            view.setBaseOffset(offset);
            view.setPartitionLeaderEpoch(term);
            all.writeBytes(batch);
            batch.release();
        }
        fixture.log.appendReplicated(all, fixture.now, random.nextBoolean());
        assertThat(fixture.log.lastIndex()).isEqualTo(model.lastIndex());
    }

    private void truncate() {
        List<Entry> uncommitted = model.after(committed);
        if (!uncommitted.isEmpty()) {
            long index = uncommitted.get(random.nextInt(uncommitted.size())).firstIndex();
            versions.add(model.copy());
            model.truncateFrom(index);
            stable = Math.min(stable, index - 1);
            fixture.log.truncateFrom(index);
            fixture.durable.clear();
            cut = true;
        }
    }

    private void commit() {
        List<Entry> uncommitted = model.after(committed);
        if (!uncommitted.isEmpty()) {
            int last = uncommitted.size() - 1;
            committed = uncommitted
                    .get(random.nextInt(3) > 0 ? last : random.nextInt(last + 1))
                    .lastIndex();
            fixture.log.committed(committed);
        }
    }

    private void moveLogStart() {
        long highWatermark = fixture.log.offsetAfter(committed);
        long from = fixture.log.logStartOffset();
        if (random.nextInt(3) > 0 || highWatermark <= from) {
            return;
        }
        boolean all = random.nextInt(8) == 0;
        long offset = all ? highWatermark : from + 1 + random.nextInt((int) Math.min(15, highWatermark - from));
        logStart = Math.max(logStart, offset);
        if (cut || random.nextBoolean()) {
            fixture.log.retention().advanceLogStart(offset);
        } else {
            addRaftEntry(term);
            fixture.log.append(Batches.logStart(offset), term, fixture.now);
        }
    }

    private void pass() {
        fixture.now += random.nextInt(700);
        fixture.log.flush();
        fixture.log.tick(fixture.now);
    }

    /** A piece of a compaction. */
    private void compact() throws IOException {
        if (compactor == null) {
            long keyMapBytes = random.nextInt(3) == 0 ? 240 : 1 << 20;
            CompactionSettings settings =
                    new CompactionSettings(0, DELETE_RETENTION_MS, -1, keyMapBytes, new HashSecret(1, 2));
            CompactionPlan plan = fixture.log.compaction().plan(settings, committed, fixture.now);
            if (plan != null) {
                List<CompactionPlan.Source> segments = plan.segments();
                compactedTo =
                        Math.max(compactedTo, segments.get(segments.size() - 1).endOffset());
                compactor = new Compactor(fixture.directory.files(), plan);
            }
        } else if (swapping == null || swapping.isDone() && swapping.join()) {
            swapping = null;
            compactFurther();
        } else if (swapping.isDone()) {
            endCompaction();
        }
    }

    private void compactFurther() throws IOException {
        try {
            Compactor.Progress progress = compactor.step(200 + random.nextInt(2000));
            if (progress instanceof Compactor.Progress.Compacted compacted) {
                swapping = fixture.log.compaction().swap(compacted.segment());
            } else if (progress instanceof Compactor.Progress.Done done) {
                fixture.log.compaction().cleaned(done);
                endCompaction();
            }
        } catch (NoSuchFileException | DamagedLogException | ShortageException e) {
            // Retention was quicker, or there is too little of something.
            endCompaction();
        }
    }

    private void endCompaction() throws IOException {
        if (compactor != null) {
            compactor.close();
        }
        compactor = null;
        swapping = null;
    }

    private void lookOrInstall() throws IOException {
        if (random.nextInt(8) == 0) {
            install();
        } else if (random.nextInt(4) == 0 && !isShort) {
            check();
        }
    }

    /** A leader's snapshot replaces all. */
    private void install() {
        long index = model.lastIndex() + 1 + random.nextInt(5);
        long offset = Math.min(index, model.endOffset() + random.nextInt(2));
        RaftEntries raftEntries =
                RaftEntries.readFrom(Unpooled.buffer().writeLong(index - offset).writeInt(0));
        TermStarts terms = new TermStarts();
        terms.append(++term, index, offset);
        logStart = Math.max(logStart, offset + random.nextInt(3));
        fixture.log.installSnapshot(new Snapshot(
                        index,
                        term,
                        logStart,
                        List.of(new SegmentState(offset, index + 1, 0, RecordBatch.NO_TIMESTAMP, offset)),
                        raftEntries,
                        terms,
                        List.of(new Configuration(0, new byte[] {42})),
                        new ProducerState(),
                        CompactionMarks.NONE,
                        Manifest.EMPTY,
                        new MirrorHistory())
                .encode());
        versions.add(model.copy());
        model.clear();
        model.add(new Entry(index, index, term, offset, List.of(), null));
        fixture.durable.clear();
        stable = 0;
        committed = index;
        cut = true;
    }

    // ---- What must be true of it

    private String objection(KeyedModel version, List<Found> found) {
        return version.objection(found, compactedTo, fixture.now - DELETE_RETENTION_MS);
    }

    private void check() {
        fixture.log.flush();
        // Else a segment may go while others are read.
        fixture.tasks.runAll();
        assertThat(fixture.failure).isNull();
        assertThat(fixture.log.lastIndex()).isEqualTo(model.lastIndex());
        assertThat(fixture.log.logStartOffset()).isLessThanOrEqualTo(logStart);
        List<Found> found = KeyedModel.read(fixture, random);
        assertThat(objection(model, found)).isNull();
        long start = fixture.log.logStartOffset();
        long highWatermark = fixture.log.offsetAfter(committed);
        if (start < highWatermark) {
            checkSearches(found, start, highWatermark);
            checkFetch(found, start + random.nextInt((int) (highWatermark - start)), highWatermark);
        }
        Map<Long, Integer> sequences = new TreeMap<>();
        fixture.log
                .producers()
                .describe()
                .forEach(producer -> sequences.put(producer.producerId(), producer.lastSequence()));
        assertThat(sequences).isEqualTo(model.sequences());
    }

    /** Searches by time must find what a look at all records does. */
    private void checkSearches(List<Found> found, long start, long limit) {
        List<RecordPosition> records = found.stream()
                .flatMap(batch -> batch.records().stream()
                        .filter(record -> record.offset() >= start && record.offset() < limit)
                        .map(record -> new RecordPosition(record.offset(), record.atMs(), batch.term())))
                .toList();
        long timestamp = fixture.now - random.nextInt(1 + random.nextInt(10_000));
        assertThat(fixture.await(fixture.log.findByTimestamp(timestamp, limit)))
                .isEqualTo(records.stream()
                        .filter(record -> record.timestamp() >= timestamp)
                        .findFirst()
                        .orElse(RecordPosition.NONE));
        assertThat(fixture.await(fixture.log.findMaxTimestamp(limit)))
                .isEqualTo(records.stream()
                        .reduce((first, second) -> second.timestamp() > first.timestamp() ? second : first)
                        .orElse(RecordPosition.NONE));
    }

    /** So must a consumer. */
    private void checkFetch(List<Found> found, long offset, long limit) {
        int maxBytes = 1 + random.nextInt(100_000);
        ReadResult result = fixture.await(fixture.log.fetchToSend(offset, limit, maxBytes, true));
        assertThat(result).isInstanceOf(ReadResult.Batches.class);
        ReadResult.Batches batches = (ReadResult.Batches) result;
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(batches.bytes())));
        batches.bytes().release();
        List<Written> records = new ArrayList<>();
        long next = -1;
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            assertThat(batch.baseOffset()).isGreaterThanOrEqualTo(next);
            assertThat(batch.lastOffset()).isGreaterThanOrEqualTo(offset);
            assertThat(batch.recordCount() > 0 || batch.nextOffset() == limit).isTrue();
            records.addAll(KeyedModel.recordsOf(batch));
            next = batch.nextOffset();
        }
        long end = fixture.log.offsetAfter(batches.lastIndex());
        assertThat(next).isGreaterThan(offset).isLessThanOrEqualTo(end);
        assertThat(records.stream().filter(record -> record.offset() >= offset))
                .containsExactlyElementsOf(found.stream()
                        .flatMap(batch -> batch.records().stream())
                        .filter(record -> record.offset() >= offset && record.offset() < end)
                        .toList());
    }

    /** After a clean stop nothing may be missing. */
    void closeAndReopen() throws IOException {
        fixture.close();
        endCompaction();
        noteDurable();
        fixture.open();
        assertThat(fixture.log.committedIndex()).isEqualTo(committed);
        check();
        stable = model.lastIndex();
        versions.clear();
    }

    /** The disk fails once and works again: what a failed sync should have written can be read, and is not on the disk. */
    void failOnce() throws IOException {
        int[] left = {random.nextInt(30)};
        isShort = true;
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- == 0) {
                throw new IOException("bad sector");
            }
        });
        try {
            for (int i = 0; i < 60 && fixture.failure == null; i++) {
                step();
            }
            fixture.tasks.runAll();
        } catch (IOException | LogFailedException e) {
            assertThat(left[0]).isNegative();
        }
        noteDurable();
    }

    /** After a crash the log must be the beginning of something it has been, and hold at least what was durable. */
    void crash(boolean powerLost) throws IOException {
        fixture.kill();
        if (powerLost) {
            losePower();
        }
        while (random.nextInt(3) == 0) {
            losePowerAtTheStart();
        }
        fixture.disk.setFaults(Faults.none());
        isShort = false;
        compactor = null;
        swapping = null;
        fixture.failure = null;
        fixture.open();
        fixture.tasks.runAll();
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.log.lastIndex()).isGreaterThanOrEqualTo(stable);
        versions.add(model.copy());
        List<Found> found = KeyedModel.read(fixture, random);
        List<String> objections = new ArrayList<>();
        KeyedModel origin = null;
        for (KeyedModel version : versions) {
            String objection = !version.agreesUpTo(stable, model)
                    ? "lacks what was durable"
                    : !version.mayEndAt(fixture.log.lastIndex()) ? "never ended there" : objection(version, found);
            origin = objection == null ? version : origin;
            objections.add(objection);
        }
        assertThat(origin).as("%s", objections).isNotNull();
        model = origin;
        model.truncateFrom(fixture.log.lastIndex() + 1);
        versions.clear();
        stable = model.lastIndex();
        committed = fixture.log.committedIndex();
        cut = true;
        check();
    }

    private void losePowerAtTheStart() {
        int[] left = {random.nextInt(30)};
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- <= 0) {
                throw new IOException("Power is gone");
            }
        });
        try {
            fixture.tryOpen();
            fixture.tasks.runAll();
        } catch (IOException e) {
            assertThat(left[0]).isNegative();
        }
        fixture.disk.setFaults(Faults.none());
        fixture.kill();
        losePower();
    }

    private void losePower() {
        fixture.disk.powerLoss(random);
        stable = Math.min(stable, synced);
    }
}
