package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.index.AbortFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Random transactions, truncations, restarts, retention and compactions, compared with a list of what was written. */
class TransactionModelTest extends TransactionalLog {
    private static final int STEPS = 250;
    private static final long PLAIN = -1;

    /** A record, or a marker if the key is null. Its position in {@link #entries} is its offset. */
    private record Entry(long producerId, String key, String value, boolean commit) {}

    private final List<Entry> entries = new ArrayList<>();
    private Random random;
    private int highWatermark;
    private boolean compacted;

    @RepeatedTest(6)
    void readersSeeExactlyTheCommittedRecords(RepetitionInfo repetition) throws IOException {
        random = new Random(repetition.getCurrentRepetition());
        for (int step = 0; step < STEPS; step++) {
            step(step, repetition.getCurrentRepetition() % 2 == 0);
            assertThat(fixture.log.lastStableOffset()).isEqualTo(stableOffset());
            if (step % 10 == 0) {
                checkReads(fixture);
            }
            if (step % 50 == 49) {
                LogFixture follower = newFollower();
                replicateTo(follower);
                assertThat(follower.log.lastStableOffset()).isEqualTo(stableOffset());
                checkReads(follower);
                follower.close();
            }
        }
    }

    private void step(int step, boolean compacts) throws IOException {
        long producerId = random.nextInt(3);
        String key = "k" + random.nextInt(8);
        int choice = random.nextInt(100);
        if (choice < 30) {
            write(producerId, key, "v" + step);
            entries.add(new Entry(producerId, key, "v" + step, false));
        } else if (choice < 55) {
            boolean commit = random.nextBoolean();
            end(producerId, commit);
            entries.add(new Entry(producerId, null, null, commit));
        } else if (choice < 62) {
            append(key, "v" + step);
            entries.add(new Entry(PLAIN, key, "v" + step, false));
        } else if (choice < 80) {
            highWatermark += random.nextInt(entries.size() - highWatermark + 1);
            fixture.tasks.runAll();
            fixture.log.committed(highWatermark);
        } else if (choice < 85) {
            int size = highWatermark + random.nextInt(entries.size() - highWatermark + 1);
            fixture.log.truncateFrom(size + 1L);
            entries.subList(size, entries.size()).clear();
        } else if (choice < 88) {
            crash();
        } else if (choice < 90) {
            fixture.closeAndReopen();
        } else if (choice < 93) {
            loseAnAbortFile();
        } else if (compacts) {
            fixture.now += RETENTION_MS;
            fixture.tasks.runAll();
            if (plan(0, EVERYWHERE) != null) {
                // It has corrupt files rebuilt, which would fail this compaction.
                readCommitted();
                compact(EVERYWHERE);
                compacted = true;
            }
        } else {
            fixture.log.retention().advanceLogStart(random.nextInt(highWatermark + 1));
            fixture.tasks.runAll();
        }
    }

    private void loseAnAbortFile() throws IOException {
        fixture.tasks.runAll();
        List<AbortFile> files = fixture.log.state().transactions().aborted().files();
        if (!files.isEmpty()) {
            fixture.disk.delete(files.get(random.nextInt(files.size())).path(fixture.path()));
        }
    }

    /** Returns the offset of the marker that ends a record's transaction, or the number of entries. */
    private int markerOf(int offset) {
        long producerId = entries.get(offset).producerId();
        int marker = offset;
        while (marker < entries.size()
                && (entries.get(marker).producerId() != producerId
                        || entries.get(marker).key() != null)) {
            marker++;
        }
        return marker;
    }

    private long stableOffset() {
        int offset = 0;
        while (offset < highWatermark
                && (entries.get(offset).producerId() == PLAIN || markerOf(offset) < highWatermark)) {
            offset++;
        }
        return Math.max(offset, fixture.log.logStartOffset());
    }

    private void checkReads(LogFixture replica) {
        List<String> expected = new ArrayList<>();
        Map<String, String> newest = new HashMap<>();
        for (int offset = (int) fixture.log.logStartOffset(); offset < stableOffset(); offset++) {
            Entry entry = entries.get(offset);
            if (entry.key() != null
                    && (entry.producerId() == PLAIN
                            || entries.get(markerOf(offset)).commit())) {
                expected.add(entry.key() + "=" + entry.value());
                newest.put(entry.key(), entry.key() + "=" + entry.value());
            }
        }
        List<String> read = readCommitted(replica, 1 + random.nextInt(1000));
        if (compacted) {
            expected.removeIf(record -> !read.contains(record) && !newest.containsValue(record));
        }
        assertThat(read).isEqualTo(expected);
    }
}
