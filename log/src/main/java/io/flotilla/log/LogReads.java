package io.flotilla.log;

import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.read.BatchSelection;
import io.flotilla.log.read.DeletedRecords;
import io.flotilla.log.read.ExpectedReaders;
import io.flotilla.log.read.FileRanges;
import io.flotilla.log.read.FileRead;
import io.flotilla.log.read.IndexLookup;
import io.flotilla.log.read.LogReader;
import io.flotilla.log.read.ReadKind;
import io.flotilla.log.read.RecentAppends;
import io.flotilla.log.read.Tail;
import io.flotilla.log.read.TimeSearch;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.Selection;
import io.flotilla.log.segment.Selection.Content;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reads of a {@link PartitionLog}: from memory at once, from files in the background. A file read that a truncation
 * or a swap of segments overtook is done again, for what it found may be gone. Touched by the log's loop only.
 */
final class LogReads {
    private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);
    private static final CompletableFuture<ReadResult> OUT_OF_RANGE =
            CompletableFuture.completedFuture(new ReadResult.OutOfRange());

    private static final long LEAST_READ_AHEAD_BYTES = 128 << 10;
    private static final long MOST_READ_AHEAD_BYTES = 2 << 20;

    /** Linux reads up to two windows beyond a request. This covers a {@code read_ahead_kb} of 1,024; the default is 128. */
    private static final long KERNEL_READ_AHEAD_BYTES = 2 << 20;

    private final PartitionLog log;
    private final LogStore store;
    private final Executor loop;
    private final IndexLookup indexes;
    private final LogReader reader;
    private final TimeSearch search;
    private final CheckedRanges checked;
    private final SequentialReads sequential = new SequentialReads();
    private final RecentAppends recent;
    private final ExpectedReaders readers = new ExpectedReaders();
    private boolean cachesAppends;
    /** Of the log when positions were last known to mean what they meant, and how often segments had been swapped. */
    private int generation;

    private long swaps;

    LogReads(PartitionLog log, LogStore store, Executor loop, int indexInterval) {
        this.log = log;
        this.store = store;
        this.loop = loop;
        this.indexes = new IndexLookup(store.patched(), indexInterval);
        this.reader = new LogReader(store.fileSystem(), store.patched(), store.allocator(), indexes);
        this.search = new TimeSearch(store.fileSystem(), indexes);
        this.checked = new CheckedRanges(store.recheckMs(), log::needsTick);
        this.recent = new RecentAppends(store.nanoTime());
    }

    IndexLookup indexes() {
        return indexes;
    }

    ExpectedReaders readers() {
        return readers;
    }

    /** Decides whether the next appends stay in the page cache. */
    void beginAppend(boolean asLeader, long nowMs) {
        cachesAppends = readers.expectsReaders(asLeader, nowMs);
        log.writer().setExpectsReaders(cachesAppends);
    }

    /** A part of a segment is about to be written, and is good. */
    void appended(long firstIndex, Segment segment, long from, long to) {
        keepUp();
        if (cachesAppends) {
            recent.add(firstIndex);
            checked.add(segment.baseOffset(), from, to);
        }
    }

    /** To be called every few seconds. */
    void tick(long nowMs) {
        checked.tick(nowMs);
    }

    long nextTickMs() {
        return checked.nextTickMs();
    }

    /** After a truncation, or when files were replaced or swapped, positions may mean something else. */
    private void keepUp() {
        if (generation != log.generation() || swaps != log.compaction().swaps()) {
            generation = log.generation();
            swaps = log.compaction().swaps();
            checked.clear();
            sequential.clear();
        }
    }

    CompletableFuture<ReadResult> entries(long fromIndex, long lastIndex, int maxBytes) {
        if (fromIndex < log.firstIndex() || fromIndex > log.lastIndex() + 1) {
            return OUT_OF_RANGE;
        }
        return read(new Wanted(fromIndex, lastIndex, maxBytes, true, Content.ENTRIES));
    }

    CompletableFuture<ReadResult> fetch(
            long offset, long limitOffset, int maxBytes, boolean atLeastOne, Content content) {
        if (offset < log.localStartOffset() || offset > log.logEndOffset()) {
            return OUT_OF_RANGE;
        }
        readers.fetched();
        // At once: sendfile would wait on the loop for pages that the writer evicts after this read.
        log.writer().setExpectsReaders(true);
        // Of the last record, not what comes before the next one: that may be taken back while this waits for a file.
        long last = log.indexOf(Math.min(limitOffset, log.logEndOffset()) - 1);
        return read(new Wanted(log.indexOf(offset), last, maxBytes, atLeastOne, content));
    }

    CompletableFuture<ReadResult> withoutDeleted(ReadResult result) {
        long start = log.logStartOffset();
        if (result instanceof ReadResult.Batches read
                && read.bytes().isReadable()
                && start >= log.localStartOffset()
                && read.firstIndex() < log.indexOf(start)) {
            return removeBelow(
                    start,
                    read.bytes(),
                    kept -> new ReadResult.Batches(
                            kept, read.firstIndex(), read.lastIndex(), read.full(), read.aborted()));
        } else if (result instanceof ReadResult.Tiered read && DeletedRecords.beginBelow(read.bytes(), start)) {
            return removeBelow(
                    start, read.bytes(), kept -> new ReadResult.Tiered(kept, read.aborted(), read.nextOffset()));
        }
        return CompletableFuture.completedFuture(result);
    }

    /** Off the loop, because the bytes may be in a file, and compressed. */
    private CompletableFuture<ReadResult> removeBelow(
            long start, ByteBuf batches, Function<ByteBuf, ReadResult> toResult) {
        CompletableFuture<ReadResult> future = new CompletableFuture<>();
        store.reads().execute(ReadKind.OLDER, () -> {
            try {
                ReadResult result = toResult.apply(DeletedRecords.remove(batches, start, store.allocator()));
                loop.execute(() -> future.complete(result));
            } catch (RuntimeException | OutOfMemoryError e) {
                loop.execute(() -> future.complete(new ReadResult.Unavailable(e)));
            }
        });
        return future;
    }

    /** A read as it was asked for; what it says about indexes holds also after a truncation. */
    private record Wanted(long fromIndex, long lastIndex, int maxBytes, boolean atLeastOne, Content content) {
        boolean withRaftEntries() {
            return content == Content.ENTRIES;
        }

        /** Whether the bytes may stay in the file, to be sent from there. */
        boolean fromFile() {
            return content == Content.RECORDS;
        }
    }

    private CompletableFuture<ReadResult> read(Wanted wanted) {
        long fromIndex = wanted.fromIndex();
        long last = Math.min(wanted.lastIndex(), log.lastIndex());
        if (fromIndex > last) {
            return CompletableFuture.completedFuture(
                    new ReadResult.Batches(Unpooled.EMPTY_BUFFER, fromIndex, fromIndex - 1, false));
        }
        Tail tail = log.tail();
        boolean inMemory = tail.covers(fromIndex);
        if (inMemory || recent.contains(fromIndex)) {
            tail.demand(log.committedIndex() - fromIndex + 1);
        }
        if (inMemory) {
            BatchSelection selection = new BatchSelection(
                    new Selection(fromIndex, last, wanted.maxBytes(), wanted.atLeastOne(), wanted.content()));
            tail.read(fromIndex, selection);
            // A consumer may leave its response unread for long. A link copies entries only when it backs up.
            return CompletableFuture.completedFuture(
                    wanted.withRaftEntries() ? selection.toResult() : selection.toCompactResult());
        }
        return readFile(wanted, last);
    }

    private CompletableFuture<ReadResult> readFile(Wanted wanted, long last) {
        keepUp();
        LogState state = log.state();
        RaftEntries raftEntries = state.raftEntries();
        int number = state.segments().holding(wanted.fromIndex());
        Segment segment = state.segments().get(number);
        long offset = raftEntries.offsetAfter(wanted.fromIndex() - 1);
        SequentialReads.Place place = wanted.withRaftEntries() ? null : sequential.find(offset);
        // The file also has most of the tail, so a reader that starts before the tail need not stop there.
        FileRange range =
                range(segment, startOf(segment, offset, place), log.tail().writtenBytes(segment, log.durableIndex()));
        LogReader.Request request = new LogReader.Request(
                offset,
                isIn(place, segment),
                raftEntries.runBefore(wanted.fromIndex(), segment.baseIndex()),
                wanted.fromIndex(),
                last,
                wanted.maxBytes(),
                wanted.atLeastOne(),
                wanted.content(),
                state.termStarts().from(wanted.fromIndex()),
                wanted.fromFile() && store.recheckMs().getAsLong() > 0,
                wanted.fromFile() ? checked.of(segment.baseOffset()) : FileRanges.NONE);
        ReadKind kind = kindOf(wanted, place);
        int ofGeneration = log.generation();
        long ofSwaps = log.compaction().swaps();
        CompletableFuture<ReadResult> future = new CompletableFuture<>();
        store.reads().execute(kind, () -> {
            FileRead read = reader.read(range, request);
            loop.execute(() -> {
                if (log.compaction().isSwappedSince(ofSwaps)) {
                    log.compaction().afterSwap(() -> readAgain(future, read.result(), wanted));
                } else if (isStill(wanted, ofGeneration)) {
                    // Asked only now: the prefetch may have found the range cached while this read waited.
                    boolean expectedCold = place != null && place.isCold();
                    learn(wanted, kind, range, read, expectedCold);
                    if (read.result() instanceof ReadResult.Batches batches && hasOnlySkipped(batches, wanted, last)) {
                        readAgain(future, batches, after(batches, wanted));
                    } else {
                        future.complete(read.result());
                    }
                } else {
                    readAgain(future, read.result(), wanted);
                }
            });
        });
        return future;
    }

    private ReadKind kindOf(Wanted wanted, SequentialReads.Place place) {
        if (recent.contains(wanted.fromIndex())) {
            return ReadKind.RECENT;
        }
        return switch (wanted.content()) {
            case ENTRIES -> ReadKind.CATCH_UP;
            case BATCHES -> ReadKind.INTERNAL;
            case RECORDS -> place != null && place.isCold() ? ReadKind.COLD : ReadKind.OLDER;
        };
    }

    /** The kind of a small read that accompanies a client's read at an offset. */
    ReadKind kindAt(long offset) {
        return recent.contains(log.indexOf(offset)) ? ReadKind.RECENT : ReadKind.OLDER;
    }

    /** Whether a read found nothing to send in its segment, and the range goes on. */
    private static boolean hasOnlySkipped(ReadResult.Batches batches, Wanted wanted, long last) {
        return !batches.bytes().isReadable() && batches.lastIndex() >= wanted.fromIndex() && batches.lastIndex() < last;
    }

    /** The same read, from the first offset that it has not passed. */
    private Wanted after(ReadResult.Batches passed, Wanted wanted) {
        long next = log.indexOf(log.offsetAfter(passed.lastIndex()));
        return new Wanted(next, wanted.lastIndex(), wanted.maxBytes(), wanted.atLeastOne(), wanted.content());
    }

    private static long startOf(Segment segment, long offset, SequentialReads.Place place) {
        return isIn(place, segment) ? place.position() : segment.positionBefore(offset);
    }

    private static boolean isIn(SequentialReads.Place place, Segment segment) {
        return place != null && place.segment() == segment.baseOffset();
    }

    /** Whether what was read in the background may be delivered. */
    private boolean isStill(Wanted wanted, int ofGeneration) {
        return !log.isClosed() && wanted.fromIndex() >= log.firstIndex() && ofGeneration == log.generation();
    }

    private void readAgain(CompletableFuture<ReadResult> future, ReadResult result, Wanted wanted) {
        if (result instanceof ReadResult.Batches batches) {
            batches.bytes().release();
        }
        if (log.isClosed()) {
            future.complete(new ReadResult.Closed());
        } else if (wanted.fromIndex() < log.firstIndex() || wanted.fromIndex() > log.lastIndex() + 1) {
            future.complete(new ReadResult.OutOfRange());
        } else {
            read(wanted).thenAccept(future::complete);
        }
    }

    /** Remembers what a read found out, and reads ahead for whoever goes on where it ended. */
    private void learn(Wanted wanted, ReadKind kind, FileRange range, FileRead read, boolean expectedCold) {
        if (read.result() instanceof ReadResult.Damaged) {
            checked.clear();
        }
        if (!(read.result() instanceof ReadResult.Batches batches)) {
            return;
        }
        if (read.crcChecked()) {
            checked.add(range.baseOffset(), read.start(), read.end());
        }
        boolean cold = read.fromDisk() || expectedCold;
        long length = Math.min(
                Math.min(Math.max(read.end() - read.start(), LEAST_READ_AHEAD_BYTES), MOST_READ_AHEAD_BYTES),
                range.end() - read.end());
        if (cold && length > 0) {
            // Later reads will find these bytes in the page cache, and must check them all the same.
            checked.remove(range.baseOffset(), read.end(), read.end() + length + KERNEL_READ_AHEAD_BYTES);
        }
        if (wanted.withRaftEntries() || read.end() >= range.end() || batches.lastIndex() < batches.firstIndex()) {
            return;
        }
        long next = log.offsetAfter(batches.lastIndex());
        SequentialReads.Place place = sequential.add(next, range.baseOffset(), read.end(), cold);
        if (cold && place != null) {
            store.reads().execute(kind, () -> {
                boolean fromDisk = reader.prefetch(range, read.end(), length);
                loop.execute(() -> place.setCold(fromDisk));
            });
        }
    }

    CompletableFuture<RecordPosition> findByTimestamp(long timestamp, long limitOffset) {
        return search(() -> {
            List<FileRange> ranges = new ArrayList<>();
            List<Segment> segments = log.state().segments();
            for (int i = 0; i < segments.size(); i++) {
                Segment segment = segments.get(i);
                if (segment.maxTimestamp() >= timestamp && segment.baseOffset() < limitOffset) {
                    addRange(ranges, i, startOfTime(segment.index(), timestamp, limitOffset));
                }
            }
            TimeSearch.Scope scope = scope(ranges, limitOffset, true);
            return () -> search.first(scope, timestamp);
        });
    }

    private static long startOfTime(SegmentIndex index, long timestamp, long limitOffset) {
        return index == null ? FileRange.UNKNOWN : index.positionBeforeTime(timestamp, limitOffset);
    }

    CompletableFuture<RecordPosition> findMaxTimestamp(long limitOffset) {
        return search(() -> {
            List<Segment> segments = log.state().segments();
            int best = -1;
            List<FileRange> rest = new ArrayList<>();
            for (int i = 0; i < segments.size(); i++) {
                Segment segment = segments.get(i);
                boolean whole = segment.baseOffset() >= log.logStartOffset()
                        && log.state().endOffsetOf(i) <= limitOffset
                        && fileEnd(i) == segment.size();
                if (!whole) {
                    addRange(rest, i, startBelow(segment.index(), limitOffset));
                } else if (best < 0
                        || segment.maxTimestamp() > segments.get(best).maxTimestamp()) {
                    best = i;
                }
            }
            List<FileRange> known = new ArrayList<>();
            long knownMax = best < 0 ? 0 : segments.get(best).maxTimestamp();
            if (best >= 0) {
                addRange(known, best, startOfTime(segments.get(best).index(), knownMax, limitOffset));
            }
            TimeSearch.Scope knownScope = scope(known, limitOffset, false);
            TimeSearch.Scope restScope = scope(rest, limitOffset, true);
            return () -> search.max(knownScope, knownMax, restScope);
        });
    }

    /** Where in a segment the largest timestamp below an offset may be: not before its last time entry there. */
    private long startBelow(SegmentIndex index, long limitOffset) {
        return index == null || index.baseOffset() < log.logStartOffset()
                ? 0
                : index.positionBeforeTime(Long.MAX_VALUE, limitOffset);
    }

    /** A look through files, in the background. */
    private interface Search {
        RecordPosition run() throws ShortageException;
    }

    /** Runs a search; the plan is made on the loop, again if a truncation or a swap overtook the search. */
    private CompletableFuture<RecordPosition> search(Supplier<Search> plan) {
        CompletableFuture<RecordPosition> future = new CompletableFuture<>();
        search(plan, future);
        return future;
    }

    private void search(Supplier<Search> plan, CompletableFuture<RecordPosition> future) {
        Search work = plan.get();
        int ofGeneration = log.generation();
        long ofSwaps = log.compaction().swaps();
        long firstIndex = log.firstIndex();
        store.reads().execute(ReadKind.OLDER, () -> {
            RecordPosition found = RecordPosition.NONE;
            Throwable failure = null;
            try {
                found = work.run();
            } catch (DamagedLogException | ShortageException e) {
                failure = e;
            } catch (RuntimeException | Error e) {
                LOG.warn("A search in {} failed", store.files().directory(), e);
                failure = e;
            }
            RecordPosition result = found;
            Throwable problem = failure;
            loop.execute(() -> {
                boolean same = ofGeneration == log.generation()
                        && firstIndex == log.firstIndex()
                        && !log.compaction().isSwappedSince(ofSwaps);
                if (log.isClosed()) {
                    // Its files may have been gone, or another log's, when they were searched.
                    future.cancel(false);
                } else if (!same) {
                    log.compaction().afterSwap(() -> search(plan, future));
                } else if (problem == null) {
                    future.complete(result);
                } else {
                    future.completeExceptionally(problem);
                }
            });
        });
    }

    private TimeSearch.Scope scope(List<FileRange> ranges, long limitOffset, boolean withTail) {
        Tail tail = log.tail();
        List<ByteBuf> buffers = withTail ? tail.retain() : List.of();
        return new TimeSearch.Scope(ranges, buffers, log.logStartOffset(), limitOffset);
    }

    /** Adds what is to be searched in a segment's file, unless all that is in memory. */
    private void addRange(List<FileRange> ranges, int segment, long start) {
        FileRange range = range(log.state().segments().get(segment), start, fileEnd(segment));
        if (range.end() > Math.max(0, start)) {
            ranges.add(range);
        }
    }

    private FileRange range(Segment segment, long start, long end) {
        boolean closed = segment.index() == null && end == segment.size();
        return new FileRange(store.files().directory(), segment.baseOffset(), start, end, closed);
    }

    /** How far a segment is to be read from its file: what is in memory may not be written yet. */
    long fileEnd(int number) {
        Segment segment = log.state().segments().get(number);
        Tail tail = log.tail();
        if (tail.isEmpty() || log.state().segments().holding(tail.firstIndex()) > number) {
            return segment.size();
        }
        return tail.covers(segment.baseIndex()) ? 0 : tail.firstPosition();
    }
}
