package io.flotilla.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.Seeds;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the index with a plain list, while transactions move to files, are forgotten and pass through snapshots. */
class AbortIndexTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final int LONGEST_TRANSACTION = 12;
    private static final int SEGMENT_OFFSETS = 40;

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private final List<AbortedTransaction> expected = new ArrayList<>();
    private AbortIndex index = new AbortIndex();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aFetchGetsExactlyTheTransactionsThatOverlapItByFirstOffset(long seed) throws IOException {
        Random random = Seeds.random(seed);
        disk.createDirectories(DIRECTORY);
        for (int marker = LONGEST_TRANSACTION; marker < 300; marker++) {
            int first = marker - 1 - random.nextInt(LONGEST_TRANSACTION);
            expected.add(new AbortedTransaction(random.nextInt(1000), first, marker));
            index.recent()
                    .add(expected.get(expected.size() - 1).producerId(), first, marker, marker - LONGEST_TRANSACTION);
            switch (random.nextInt(10)) {
                case 0, 1 -> moveToAFile(marker - random.nextInt(20));
                case 2 -> forgetBelow(marker - random.nextInt(100));
                case 3 -> restoreFromASnapshot(marker + 1);
                default -> {}
            }
            for (int fetch = 0; fetch < 5; fetch++) {
                int from = Math.max(0, marker - random.nextInt(60));
                assertListed(from, from + 1 + random.nextInt(20));
            }
        }
    }

    /** The follower gets that marker from the log, and would list its transaction twice. */
    @Test
    void aSnapshotListsNoFileWhoseMarkerItDoesNotCover() throws IOException {
        disk.createDirectories(DIRECTORY);
        index.recent().add(1, 39, 40, 39);
        moveToAFile(41);

        assertThat(index.filesBelow(40)).isEmpty();
        assertThat(index.filesBelow(41)).hasSize(1);
    }

    private void moveToAFile(long committed) throws IOException {
        long oldest = index.recent().get(0).markerOffset();
        long segment = oldest - oldest % SEGMENT_OFFSETS;
        AbortIndex.Append append = index.nextAppend(segment, Math.min(committed, segment + SEGMENT_OFFSETS), 1);
        if (append != null) {
            index.written(append.file().append(disk, DIRECTORY, append.entries()));
        }
    }

    private void forgetBelow(long offset) {
        index.forgetBelow(offset);
        expected.removeIf(aborted -> aborted.markerOffset() < offset);
    }

    private void restoreFromASnapshot(long endOffset) {
        ByteBuf bytes = Unpooled.buffer();
        index.recent().writeTo(bytes, endOffset);
        index.writeFilesTo(bytes, endOffset);
        index = new AbortIndex();
        index.recent().readFrom(bytes);
        index.readFilesFrom(bytes);
    }

    private void assertListed(long from, long to) throws IOException {
        assertThat(index.overlapping(from, to).read(disk, DIRECTORY, from, to))
                .as("offsets %d to %d", from, to)
                .isEqualTo(expected.stream()
                        .filter(aborted -> aborted.markerOffset() >= from && aborted.firstOffset() < to)
                        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                        .toList());
    }
}
