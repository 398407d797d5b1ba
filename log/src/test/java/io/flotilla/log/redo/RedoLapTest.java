package io.flotilla.log.redo;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.Batches;
import io.flotilla.log.model.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is read of a file of the journal: all that was synced, or that something of it is lost. */
class RedoLapTest {
    private static final UUID DIRECTORY = new UUID(1, 2);
    private static final GroupId GROUP = new GroupId(new UUID(3, 4), 5);

    private final Random random = new Random(7);

    /** The frame that begins a lap. */
    private byte[] first(long lap, int framesBefore) {
        RedoFrame frame = new RedoFrame();
        frame.beginLap(framesBefore);
        return bytes(frame, lap, 0);
    }

    /** A frame of entries with as many bytes. */
    private byte[] frame(long lap, int number, int... lengths) {
        RedoFrame frame = new RedoFrame();
        frame.clear();
        for (int length : lengths) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            frame.add(GROUP, 10, 1000L + length, new ByteBuffer[] {ByteBuffer.wrap(bytes)}, 1);
        }
        return bytes(frame, lap, number);
    }

    private static byte[] bytes(RedoFrame frame, long lap, int number) {
        frame.finish(DIRECTORY, lap, number);
        ByteBuffer out = ByteBuffer.allocate((int) frame.size());
        for (int i = 0; i < frame.count(); i++) {
            out.put(frame.parts()[i]);
        }
        assertThat(out.hasRemaining()).isFalse();
        return out.array();
    }

    private static byte[] file(byte[]... frames) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(frames).mapToInt(frame -> frame.length).sum());
        for (byte[] frame : frames) {
            all.put(frame);
        }
        return all.array();
    }

    private static byte[] flipped(byte[] content, int bit) {
        byte[] changed = content.clone();
        changed[bit / 8] ^= (byte) (1 << bit % 8);
        return changed;
    }

    @Test
    void findsTheBytesOfEachEntryAgain() {
        byte[] second = frame(6, 1, 700, 30);
        LapContent content = new LapContent(file(first(6, 0), second), DIRECTORY);
        RedoLap lap = content.lap();
        assertThat(lap.lap()).isEqualTo(6);
        assertThat(lap.frames()).isEqualTo(2);
        assertThat(lap.isDamaged()).isFalse();
        assertThat(content.entries()).hasSize(2);
        RedoLap.Entry entry = content.entries().get(1);
        assertThat(entry.group()).isEqualTo(GROUP);
        assertThat(entry.baseOffset()).isEqualTo(10);
        assertThat(entry.position()).isEqualTo(1030);
        byte[] expected = Arrays.copyOfRange(second, 32 + 80 + 700, 32 + 80 + 730);
        assertThat(content.bytes(entry)).isEqualTo(ByteBuffer.wrap(expected));
    }

    @Test
    void anEmptyFileHasNoLap() {
        assertThat(RedoLap.read(new byte[0], DIRECTORY).lap()).isEqualTo(RedoLap.NONE);
        RedoLap zeros = RedoLap.read(new byte[4096], DIRECTORY);
        assertThat(zeros.lap()).isEqualTo(RedoLap.NONE);
        assertThat(zeros.isDamaged()).isFalse();
    }

    @Test
    void aFileThatEndsInItsLastFramesPaddingIsTruncated() {
        RedoLap lap = RedoLap.read(Arrays.copyOf(file(first(6, 0), frame(6, 1, 100)), 800), DIRECTORY);
        assertThat(lap.frames()).isEqualTo(2);
        assertThat(lap.isTruncated()).isTrue();
    }

    /** The journal grows before it writes, so no interrupted write leaves a short file. */
    @Test
    void aFileWithoutItsSpareSectorIsTruncated() {
        byte[] whole = file(first(6, 0), frame(6, 1, 1500), new byte[RedoFrame.SECTOR]);
        for (int end = RedoFrame.SECTOR; end <= whole.length; end += RedoFrame.SECTOR / 2) {
            assertThat(RedoLap.read(Arrays.copyOf(whole, end), DIRECTORY).isTruncated())
                    .as("cut at %d", end)
                    .isEqualTo(end < whole.length);
        }
    }

    @Test
    void aFrameHoldsTheAppendsOfManyLogs() {
        int[] lengths = IntStream.rangeClosed(1, 200).toArray();
        assertThat(new LapContent(file(first(6, 0), frame(6, 1, lengths)), DIRECTORY).entries())
                .extracting(entry -> (int) entry.position() - 1000)
                .containsExactlyElementsOf(Arrays.stream(lengths).boxed().toList());
    }

    /** The frame that it replaced may have been a barrier. */
    @Test
    void aFrameInAnothersPlaceIsCorruption() {
        byte[] repeated = frame(6, 1, 90);
        LapContent content = new LapContent(file(first(6, 0), repeated, repeated, frame(6, 3, 40)), DIRECTORY);
        assertThat(content.lap().isDamaged()).isTrue();
        assertThat(content.reliableEntries()).extracting(RedoLap.Entry::frame).containsExactly(3);
    }

    /** If it passed for a torn frame, a replay would bring back what its logs have cut since. */
    @Test
    void aFlippedBitInALongLastFrameOfBarriersVoidsAllBeforeIt() {
        RedoFrame barriers = new RedoFrame();
        barriers.clear();
        IntStream.range(0, 20).forEach(partition -> barriers.addBarrier(new GroupId(GROUP.topicId(), partition)));
        byte[] whole = file(first(6, 0), frame(6, 1, 90), bytes(barriers, 6, 2));

        LapContent content = new LapContent(flipped(whole, (1024 + 700) * Byte.SIZE), DIRECTORY);
        assertThat(content.lap().isDamaged()).isTrue();
        assertThat(content.reliableEntries()).isEmpty();
    }

    @Test
    void framesOfAnEarlierLapAreNotOfThisOne() {
        byte[] old = file(first(4, 0), frame(4, 1, 100), frame(4, 2, 100), frame(4, 3, 100));
        byte[] begun = first(6, 0);
        System.arraycopy(begun, 0, old, 0, begun.length);
        RedoLap lap = RedoLap.read(old, DIRECTORY);
        assertThat(lap.lap()).isEqualTo(6);
        assertThat(lap.frames()).isEqualTo(1);
        assertThat(lap.isDamaged()).isFalse();
    }

    @Test
    void framesOfAnotherDirectoryAreNone() {
        assertThat(RedoLap.read(file(first(6, 0), frame(6, 1, 100)), new UUID(1, 3))
                        .lap())
                .isEqualTo(RedoLap.NONE);
    }

    @Test
    void aLastFrameOfWhichSectorsAreMissingWasBeingWritten() {
        byte[] before = file(first(4, 0), frame(4, 1, 2000), frame(4, 2, 700));
        byte[] whole = file(first(6, 0), frame(6, 1, 2000), frame(6, 2, 700));
        int last = 512 + 2560;
        List<Integer> sectors = new ArrayList<>();
        for (int at = last; at < whole.length; at += 512) {
            sectors.add(at);
        }
        for (int kept = 0; kept < (1 << sectors.size()) - 1; kept++) {
            byte[] torn = whole.clone();
            boolean countsAsMissing = false;
            for (int i = 0; i < sectors.size(); i++) {
                if ((kept & 1 << i) == 0) {
                    System.arraycopy(before, sectors.get(i), torn, sectors.get(i), 512);
                    countsAsMissing |= sectors.get(i) < last + 32 + 40 + 700;
                }
            }
            RedoLap lap = RedoLap.read(torn, DIRECTORY);
            assertThat(lap.isDamaged()).as("sectors %s", kept).isFalse();
            assertThat(lap.frames()).isEqualTo(countsAsMissing ? 2 : 3);
        }
    }

    /** The frame has one byte in its last sector, so the loss of that sector can look like one flipped bit. */
    @Test
    void aLostSectorThatChangesOneBitIsNoCorruption() {
        int length = 513 - RedoFrame.HEADER - RedoFrame.ENTRY;
        byte[] whole = file(first(6, 0), frame(6, 1, length));

        LapContent content = new LapContent(flipped(whole, 1024 * Byte.SIZE), DIRECTORY);
        RedoLap lap = content.lap();
        assertThat(lap.isDamaged()).isFalse();
        assertThat(content.bytes(content.entries().get(0))).isEqualTo(ByteBuffer.wrap(whole, 1025 - length, length));
    }

    @Test
    void aFlippedBitBeyondTheLastFramesFirstSectorIsAmbiguous() {
        byte[] batches = batches();
        byte[] whole = file(first(6, 0), frameOf(batches));
        for (int place = 1024; place < 512 + batches.length; place++) {
            RedoLap lap = RedoLap.read(flipped(whole, place * Byte.SIZE + place % Byte.SIZE), DIRECTORY);
            assertThat(lap.isAmbiguous()).as("byte %s", place).isTrue();
        }
    }

    @Test
    void aTornFrameWhoseCrcIsOneBitOffByChanceIsOnlyTorn() {
        byte[] torn = batches();
        Arrays.fill(torn, 1024, 1536, (byte) 0x55);
        LapContent content = new LapContent(flipped(file(first(6, 0), frameOf(torn)), 3000 * Byte.SIZE), DIRECTORY);
        RedoLap lap = content.lap();
        assertThat(lap.isAmbiguous()).isFalse();
        assertThat(lap.isDamaged()).isFalse();
        assertThat(content.entries()).isEmpty();
    }

    private static byte[] batches() {
        ByteBuf all = Unpooled.wrappedBuffer(Batches.zeros(2000), Batches.leaderChange(1, 2), Batches.zeros(1000));
        byte[] bytes = ByteBufUtil.getBytes(all);
        all.release();
        return bytes;
    }

    private static byte[] frameOf(byte[] batches) {
        RedoFrame frame = new RedoFrame();
        frame.clear();
        frame.add(GROUP, 0, 0, new ByteBuffer[] {ByteBuffer.wrap(batches)}, 1);
        return bytes(frame, 6, 1);
    }

    @Test
    void aFlippedBitIsNoticedWhereverItIs() {
        byte[] whole = file(first(6, 0), frame(6, 1, 90), frame(6, 2, 40));
        for (int bit = 0; bit < whole.length * 8; bit++) {
            RedoLap lap = RedoLap.read(flipped(whole, bit), DIRECTORY);
            boolean counts =
                    bit / 8 % 512 < List.of(32 + 4, 32 + 40 + 90, 32 + 40 + 40).get(bit / 8 / 512);
            assertThat(lap.isDamaged()).as("bit %s", bit).isEqualTo(counts);
            if (!counts) {
                assertThat(lap.frames()).isEqualTo(3);
            }
        }
    }

    @Test
    void theNextLapCountsTheFramesOfTheOneBefore() {
        RedoLap next = RedoLap.read(file(first(7, 3), frame(7, 1, 50)), DIRECTORY);
        byte[] whole = file(first(6, 0), frame(6, 1, 90), frame(6, 2, 40));
        assertThat(next.hasLost(RedoLap.read(whole, DIRECTORY))).isFalse();
        byte[] torn = Arrays.copyOf(whole, 1024 + 60);
        assertThat(RedoLap.read(torn, DIRECTORY).isDamaged())
                .as("its own file takes it for an interrupted write")
                .isFalse();
        assertThat(next.hasLost(RedoLap.read(torn, DIRECTORY))).isTrue();
        assertThat(next.hasLost(RedoLap.read(new byte[0], DIRECTORY)))
                .as("the file is gone")
                .isTrue();
        assertThat(next.hasLost(RedoLap.read(file(first(4, 2), frame(4, 1, 90), frame(4, 2, 40)), DIRECTORY)))
                .as("it was put back to what it had two laps before")
                .isTrue();
        assertThat(RedoLap.read(whole, DIRECTORY).hasLost(RedoLap.read(new byte[0], DIRECTORY)))
                .as("there was none before")
                .isFalse();
    }

    @Test
    void whatIsLostBeforeALaterFrameIsDamageAndTheLaterOneCounts() {
        byte[] whole = file(first(6, 0), frame(6, 1, 900), frame(6, 2, 40));
        for (int from : new int[] {512, 1024}) {
            byte[] lost = whole.clone();
            Arrays.fill(lost, from, from + 512, (byte) 0);
            RedoLap lap = RedoLap.read(lost, DIRECTORY);
            assertThat(lap.lap()).isEqualTo(6);
            assertThat(lap.isDamaged()).as("from %s", from).isTrue();
            assertThat(new LapContent(lost, DIRECTORY).reliableEntries())
                    .as("what is lost may have voided all before it")
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.frame()).isEqualTo(2));
        }
    }

    /** Without it nothing tells which lap it is, and an empty file misses nothing. */
    @Test
    void aDamagedFirstFrameIsNoEmptyFile() {
        byte[] first = first(6, 3);
        for (int bit = 0; bit < (RedoFrame.HEADER + Integer.BYTES) * Byte.SIZE; bit++) {
            RedoLap lap = RedoLap.read(flipped(first, bit), DIRECTORY);
            assertThat(lap.lap()).as("bit %s", bit).isEqualTo(6);
            assertThat(lap.isDamaged()).as("bit %s", bit).isTrue();
        }
        byte[] lost = file(first, frame(6, 1, 900), frame(6, 2, 40), frame(4, 7, 40));
        Arrays.fill(lost, 0, RedoFrame.SECTOR, (byte) 0);
        RedoLap lap = RedoLap.read(lost, DIRECTORY);
        assertThat(lap.lap()).isEqualTo(6);
        assertThat(lap.isDamaged()).isTrue();
        assertThat(new LapContent(lost, DIRECTORY).reliableEntries()).hasSize(2);
    }
}
