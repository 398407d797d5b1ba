package io.flotilla.log.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.model.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bad frame counts as an interrupted write only if the last stop explains it. Otherwise a replica could forget a vote and vote again. */
class JournalFramesTest {
    private static final int SECTOR = 512;
    private static final int COUNT = 16;
    private static final GroupState VOTED = new GroupState(4, 2, 0, 0);

    /** A frame of so many groups covers the file's second sector. */
    private static final int MANY = 30;

    private FrameLayout layout = FrameLayout.PLAIN;
    private GroupState written = VOTED;
    private byte[] file;

    private static List<GroupId> groups(int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new GroupId(new UUID(1, 2), partition))
                .toList();
    }

    /** One frame. For the old layout, which has no writer, it drops the header's CRC and the filler. */
    private ByteBuffer encode(int groups, long synced) {
        ByteBuffer checked = JournalFrames.encode(groups(groups), group -> written, synced);
        if (layout == FrameLayout.CHECKED) {
            return checked;
        }
        ByteBuffer plain = ByteBuffer.allocate(layout.length(groups))
                .put(checked.slice(0, layout.headerBytes))
                .put(checked.slice(FrameLayout.CHECKED.headerBytes, groups * FrameLayout.GROUP_BYTES))
                .flip();
        return plain.putInt(0, layout.magic).putInt(4, Checksum.of(plain.slice(8, plain.limit() - 8)));
    }

    private void create(FrameLayout fileLayout, int groups) {
        layout = fileLayout;
        file = encode(groups, layout.length(groups)).array();
    }

    /** Appends a frame after a sync, and returns where it begins. */
    private int append(int groups) {
        return append(groups, file.length);
    }

    private int append(int groups, long synced) {
        int start = file.length;
        ByteBuffer frame = encode(groups, synced);
        file = ByteBuffer.allocate(start + frame.remaining())
                .put(file)
                .put(frame)
                .array();
        return start;
    }

    private boolean isCorruptAfter(LastStop stop) {
        return isCorrupt(file, stop);
    }

    private static boolean isCorrupt(byte[] content, LastStop stop) {
        return JournalFrames.replay(content, stop, (group, state) -> {}).damaged();
    }

    @ParameterizedTest
    @EnumSource
    void aCutOffFrameIsCorruptionOnlyAfterACleanStop(FrameLayout fileLayout) {
        create(fileLayout, 1);
        int start = append(2);
        for (int end = start + 1; end < file.length; end++) {
            for (LastStop stop : LastStop.values()) {
                assertThat(isCorrupt(Arrays.copyOf(file, end), stop))
                        .as("cut at %d, %s", end, stop)
                        .isEqualTo(stop == LastStop.CLEAN);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aZeroedSectorOfAnUnsyncedFrameIsCorruptionUnlessTheDiskLostWrites(FrameLayout fileLayout) {
        create(fileLayout, 1);
        int synced = append(MANY);
        append(1, synced);
        Arrays.fill(file, SECTOR, 2 * SECTOR, (byte) 0);

        assertThat(isCorruptAfter(LastStop.CLEAN)).isTrue();
        assertThat(isCorruptAfter(LastStop.KILLED)).isTrue();
        assertThat(isCorruptAfter(LastStop.POWER_LOST)).isFalse();
        assertThat(isCorruptAfter(LastStop.DISK_FAILED)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void noPartOfARewrittenFileIsAnInterruptedWrite(FrameLayout fileLayout) {
        create(fileLayout, 4096 + MANY);
        int secondFrame = layout.length(4096);
        for (int end : new int[] {0, 100, secondFrame, secondFrame + 100}) {
            assertThat(isCorrupt(Arrays.copyOf(file, end), LastStop.POWER_LOST))
                    .as("cut at %d", end)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptedWriteDoesNotHideCorruptionBeforeIt(FrameLayout fileLayout) {
        for (int corruptFrame = 0; corruptFrame < 2; corruptFrame++) {
            create(fileLayout, 1);
            int[] starts = {0, append(1), append(1), append(1)};
            file = Arrays.copyOf(file, file.length - 10);
            file[starts[corruptFrame] + 30] ^= 3;

            assertThat(JournalFrames.replay(file, LastStop.KILLED, (group, state) -> {}))
                    .isEqualTo(new JournalFrames.Replayed(starts[corruptFrame], true));
        }
    }

    /** The plain frame ends one byte into a sector, with a commit mark of 0. So that sector looks lost. */
    @Test
    void aFlippedBitIsCorruptionAlsoIfTheLastSectorHoldsOnlyZeros() {
        create(FrameLayout.PLAIN, 1);
        int start = 0;
        while (file.length < SECTOR) {
            start = append(1);
        }
        assertThat(file).hasSize(SECTOR + 1);
        for (int bit = start * Byte.SIZE; bit < SECTOR * Byte.SIZE; bit++) {
            byte[] flipped = file.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThat(isCorrupt(flipped, LastStop.POWER_LOST))
                    .as("bit %d", bit)
                    .isTrue();
        }
    }

    /** The sector held only the end of a commit mark, so its loss looks like one flipped bit. */
    @Test
    void aLostSectorThatChangesOneBitOfAPlainFrameIsNoCorruption() {
        create(FrameLayout.PLAIN, 1);
        for (int frame = 0; frame < 7; frame++) {
            append(1);
        }
        written = VOTED.withCommitted(32, 0);
        append(1);
        assertThat(file).hasSize(SECTOR + 1);
        file[SECTOR] = 0;

        List<GroupState> states = new ArrayList<>();
        assertThat(JournalFrames.replay(file, LastStop.POWER_LOST, (group, state) -> states.add(state))
                        .damaged())
                .isFalse();
        // The same bytes result if the bit flipped after a sync, so the frame must stay.
        assertThat(states).last().isEqualTo(written);
    }

    @Test
    void aGarbledCountOfAPlainFrameIsNoInterruptedWrite() {
        endWithAPlainFrameWhoseCountCrossesASector();
        Random random = new Random(1);
        for (int at = SECTOR; at < file.length; at++) {
            file[at] = (byte) random.nextInt();
        }
        file[SECTOR] = 100;

        assertThat(isCorruptAfter(LastStop.POWER_LOST)).isTrue();
    }

    @Test
    void aPlainFrameOfManyGroupsMayBeInterruptedAnywhere() {
        for (int cut = endWithAPlainFrameWhoseCountCrossesASector(); cut < file.length; cut++) {
            assertThat(isCorrupt(Arrays.copyOf(file, cut), LastStop.POWER_LOST))
                    .as("cut at %d", cut)
                    .isFalse();
        }
    }

    /** Returns where that frame begins. */
    private int endWithAPlainFrameWhoseCountCrossesASector() {
        create(FrameLayout.PLAIN, 2);
        for (int frame = 0; frame < 7; frame++) {
            append(1);
        }
        int start = append(8);
        assertThat(start + COUNT + Integer.BYTES).isEqualTo(SECTOR + 1);
        return start;
    }

    /** The places are those of the magic, the count, and the group's partition, flag, term and commit mark. */
    @ParameterizedTest
    @ValueSource(ints = {0, COUNT + 1, 36, 40, 41, 49})
    void aPlainFrameThatSeemsCutOffIsCorruptIfItHoldsAnImpossibleValue(int place) {
        create(FrameLayout.PLAIN, 1);
        int start = append(1);
        ByteBuffer.wrap(file).putInt(start + COUNT, 7);
        file[start + place] = (byte) 0xF0;

        assertThat(isCorruptAfter(LastStop.KILLED)).isTrue();
    }

    /** Recovery refuses a log that lacks this term. So a higher one would refuse a good log, and a lower one accept an old copy. */
    @Test
    void theCommittedEntrysTermComesBackExactlyOrNotAtAll() {
        int term = 300;
        for (int committedTerm = 0; committedTerm <= term; committedTerm++) {
            GroupState saved = new GroupState(term, 2, 9, committedTerm);
            List<GroupState> read = new ArrayList<>();
            JournalFrames.replay(
                    JournalFrames.encodeFile(groups(1), group -> saved).array(),
                    LastStop.CLEAN,
                    (group, state) -> read.add(state));

            assertThat(read).containsExactly(term - committedTerm <= 125 ? saved : saved.withCommitted(9, 0));
        }
    }
}
