package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RaftEntryBatch;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sole replica loses no record with a file that it can derive, and only their own records with its oldest segments. */
@Tag("ci")
class DerivedFilesTest {
    private static final List<String> DERIVED =
            List.of(".index", ".timeindex", ".snapshot", ".aborted", "purge.marks", "partition.metadata");

    private enum Fault {
        DELETED,
        EMPTIED,
        FLIPPED
    }

    /** A stopped log with committed and aborted transactions that span its segments. */
    private static final class Stopped extends TransactionalLog {
        final List<String> names;
        final List<Long> segments;
        final long start;
        final long end;
        final Map<Long, List<String>> visibleFrom = new HashMap<>();

        Stopped(boolean trimmed, boolean compacted, boolean killed) throws IOException {
            fixture.open();

            fixture.await(
                    fixture.directory.journal().save(LogFixture.ID.group(), new HardState(1, 1), fixture.tasks.loop));
            fixture.log.append(Batches.leaderChange(1, 1), 1, fixture.now);
            for (int i = 0; i < 6; i++) {
                append("unique" + i, "v".repeat(400));
                append("same", i % 2 == 0 ? "v" + i : null);
                write(i, "before" + i, "v");
                roll();
                write(i, "after" + i, "v");
                end(i, i % 2 == 0);
                commitAll();
                if (compacted && i % 2 == 1) {
                    fixture.now += RETENTION_MS;
                    compact(EVERYWHERE);
                }
            }
            if (trimmed) {
                fixture.log.append(
                        RaftEntryBatch.buildLogStart(UnpooledByteBufAllocator.DEFAULT, 0, 1, fixture.now, 10),
                        1,
                        fixture.now);
                commitAll();
            }
            start = fixture.log.logStartOffset();
            end = fixture.log.logEndOffset();
            segments = SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.LOG);
            for (long base : segments) {
                visibleFrom.put(Math.max(start, base), readCommitted(fixture, Math.max(start, base), end, 1 << 20));
            }
            fixture.directory.markCommitted();
            fixture.tasks.runAll();
            if (killed) {
                fixture.kill();
            } else {
                fixture.close();
            }
            names = fixture.disk.list(fixture.path());
        }

        void apply(Fault fault, String name) throws IOException {
            Path file = fixture.path().resolve(name);
            int size = SmallFiles.read(fixture.disk, file).length;
            if (fault == Fault.DELETED) {
                fixture.disk.delete(file);
            } else if (fault == Fault.EMPTIED) {
                SmallFiles.replace(fixture.disk, file, ByteBuffer.allocate(0));
            } else if (size > 0) {
                // In partition.metadata, this makes another valid topic id.
                fixture.disk.flip(file, Math.min(size - 1, 25), 2);
            }
        }

        /** Opens the log as a broker does, and again after a kill. */
        void assertOpensFrom(long offset, String what) throws IOException {
            if (fixture.tryOpen() instanceof OpenResult.Damaged damaged) {
                assertThat(fixture.directory
                                .logs()
                                .rebuildSnapshot(LogFixture.ID, new byte[] {42}, fixture.config, fixture.now))
                        .as("%s: %s", what, damaged)
                        .isTrue();
            }
            for (int starts = 0; starts < 2; starts++) {
                fixture.kill();
                fixture.open();
                commitAll();
                assertThat(fixture.log.logStartOffset()).as(what).isEqualTo(offset);
                assertThat(fixture.log.lastStableOffset()).as(what).isEqualTo(end);
                assertThat(readCommitted()).as(what).isEqualTo(visibleFrom.get(offset));
            }
            fixture.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0{20}.log", "0{20}.log|.*snapshot"})
    void aSegmentThatReturnsAfterTheLogStartMovedIsQuarantined(String moved) throws IOException {
        Stopped log = new Stopped(false, false, false);
        Path oldest = SegmentFiles.log(log.fixture.path(), 0);
        byte[] content = SmallFiles.read(log.fixture.disk, oldest);
        for (String name : log.names) {
            if (name.matches(moved)) {
                log.apply(Fault.DELETED, name);
            }
        }
        log.assertOpensFrom(log.segments.get(1), "without the segment");
        log.fixture.open();
        log.append("later", "v");
        log.commitAll();
        log.fixture.close();

        SmallFiles.replace(log.fixture.disk, oldest, ByteBuffer.wrap(content));
        log.fixture.open();

        assertThat(SmallFiles.read(log.fixture.disk, Path.of(oldest + ".0.quarantine")))
                .isEqualTo(content);
        log.fixture.close();
    }

    /** Covers each pair of trimmed, compacted and killed. */
    static Stream<Arguments> logs() {
        return IntStream.of(0b001, 0b010, 0b100, 0b111)
                .mapToObj(bits -> Arguments.of((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void eachDerivedFileOrAllOfAKindCostNoRecord(boolean trimmed, boolean compacted, boolean killed)
            throws IOException {
        List<String> derived = new Stopped(trimmed, compacted, killed)
                .names.stream()
                        .filter(name -> DERIVED.stream().anyMatch(name::endsWith))
                        .toList();
        assertThat(derived).anyMatch(name -> name.endsWith(compacted ? "purge.marks" : ".aborted"));
        for (String ending : Stream.of(derived, DERIVED, List.of(""))
                .flatMap(List::stream)
                .distinct()
                .toList()) {
            for (Fault fault : Fault.values()) {
                Stopped log = new Stopped(trimmed, compacted, killed);
                for (String name : derived) {
                    if (name.endsWith(ending)) {
                        log.apply(fault, name);
                    }
                }
                log.assertOpensFrom(log.start, "*" + ending + " " + fault);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void theOldestSegmentsCostOnlyTheirRecords(boolean trimmed, boolean compacted, boolean killed) throws IOException {
        List<Long> segments = new Stopped(trimmed, compacted, killed).segments;
        assertThat(segments).hasSizeGreaterThan(2);
        for (long kept : segments.subList(1, segments.size())) {
            for (boolean withSnapshots : List.of(false, true)) {
                Stopped log = new Stopped(trimmed, compacted, killed);
                for (String name : log.names) {
                    long base = SegmentFiles.number(name, SegmentFiles.LOG);
                    if ((base >= 0 && base < kept) || (withSnapshots && name.endsWith(SegmentFiles.SNAPSHOT))) {
                        log.apply(Fault.DELETED, name);
                    }
                }
                log.assertOpensFrom(kept, "below " + kept + (withSnapshots ? ", and the snapshots" : ""));
            }
        }
    }
}
