package io.flotilla.log.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogRules;
import io.flotilla.log.Seeds;
import io.flotilla.log.Tasks;
import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The vote journal tells every garbled frame from a torn one. */
class CheckedFramesTest {
    private static final Path DIRECTORY = Path.of("/d");
    private static final Path FILE = DIRECTORY.resolve(HardStateJournal.FILE);
    private static final int SECTOR = 512;

    /** So many frames of 72 bytes bring the next one to each place in a sector where a frame can start. */
    private static final int ALIGNMENTS = 64;

    private static final HardState EARLIER = new HardState(1, 1);
    private static final HardState LAST = new HardState(2, 3);

    /** One process's journal. */
    private static final class Life {
        final MemoryFileSystem disk;
        final Tasks tasks = new Tasks();
        final Flusher flusher = new Flusher(DIRECTORY, tasks.background, 4, () -> 0, LogRules.LOG, failure -> {});
        final HardStateJournal journal;
        boolean isCorrupt;

        Life(MemoryFileSystem disk, LastStop stop) throws IOException {
            this.disk = disk;
            SmallFiles.createDirectories(disk, DIRECTORY);
            journal = HardStateJournal.open(disk, DIRECTORY, flusher, stop, what -> isCorrupt = true);
        }

        Life() throws IOException {
            this(new MemoryFileSystem(), LastStop.CLEAN);
        }

        /** Saves in one frame, and returns whether that succeeded. */
        boolean save(int groups, HardState state) {
            CompletableFuture<?>[] saves = IntStream.range(0, groups)
                    .mapToObj(number -> journal.save(group(number), state, tasks.loop))
                    .toArray(CompletableFuture[]::new);
            tasks.runAll();
            return Arrays.stream(saves).allMatch(save -> save.isDone() && !save.isCompletedExceptionally());
        }

        byte[] content() throws IOException {
            return SmallFiles.read(disk, FILE);
        }
    }

    /** A journal whose last frame begins at {@code start} and holds the votes {@link #LAST}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Written(byte[] content, int start) {
        static Written after(int frames, int groups) throws IOException {
            Life life = new Life();
            for (int i = 0; i < frames; i++) {
                life.save(1, EARLIER);
            }
            int start = life.content().length;
            life.save(groups, LAST);
            return new Written(life.content(), start);
        }
    }

    private static GroupId group(int number) {
        return new GroupId(new UUID(1, number), 0);
    }

    private static Life restart(byte[] content, LastStop stop) throws IOException {
        MemoryFileSystem disk = new MemoryFileSystem();
        SmallFiles.createDirectories(disk, DIRECTORY);
        SmallFiles.write(disk, FILE, ByteBuffer.wrap(content));
        return new Life(disk, stop);
    }

    /** A power loss excuses the most. */
    private static boolean isCorrupt(byte[] content) {
        return JournalFrames.replay(content, LastStop.POWER_LOST, (group, state) -> {})
                .damaged();
    }

    @Test
    void theLayoutStays() throws IOException {
        Written written = Written.after(0, 1);
        assertThat(HexFormat.of().formatHex(written.content, written.start, written.content.length))
                .isEqualTo("464c4a32b2c75e6e0000000000000048000000012b3d5761"
                        + "00000000000000010000000000000000000000000100000002000000030000000000000000"
                        + "a5a5a5a5a5a5a5a5a5a5a5");
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 15})
    void everyGarbledByteOfTheLastFrameIsCorruption(int groups) throws IOException {
        for (int frames = 1; frames <= ALIGNMENTS; frames++) {
            Written written = Written.after(frames, groups);
            for (int at = written.start; at < written.content.length; at++) {
                int original = written.content[at];
                for (int value : new int[] {0, -1, original ^ 1, original ^ 3, original + 100}) {
                    byte[] garbled = written.content.clone();
                    garbled[at] = (byte) value;
                    assertThat(isCorrupt(garbled))
                            .as("byte %d is %d after %d frames", at, value, frames)
                            .isEqualTo(value != original);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 15})
    void everyGarbledSectorIsCorruption(int groups) throws IOException {
        Random random = Seeds.random(groups);
        for (int frames = 1; frames <= ALIGNMENTS; frames++) {
            byte[] whole = Written.after(frames, groups).content;
            for (int sector = 0; sector < whole.length; sector += SECTOR) {
                byte[] garbled = whole.clone();
                for (int at = sector; at < Math.min(sector + SECTOR, whole.length); at++) {
                    garbled[at] = (byte) random.nextInt();
                }
                assertThat(restart(garbled, LastStop.POWER_LOST).isCorrupt)
                        .as("sector at %d after %d frames", sector, frames)
                        .isTrue();
            }
        }
    }

    @Test
    void aTornFrameDoesNotExcuseAGarbledOneBeforeIt() throws IOException {
        Written written = Written.after(1, 1);
        for (int at = written.start; at < written.content.length; at++) {
            byte[] garbled = Arrays.copyOf(written.content, 2 * SECTOR);
            garbled[at] ^= 0x11;
            assertThat(isCorrupt(garbled)).as("byte %d", at).isTrue();
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 15})
    void everyTearIsAnInterruptedWrite(int groups) throws IOException {
        for (int frames = 1; frames <= ALIGNMENTS; frames++) {
            Written written = Written.after(frames, groups);
            int first = written.start / SECTOR;
            int sectors = (written.content.length - 1) / SECTOR - first + 1;
            for (int lost = 0; lost < 1 << sectors; lost++) {
                byte[] torn = written.content.clone();
                for (int at = written.start; at < torn.length; at++) {
                    torn[at] = (lost >> (at / SECTOR - first) & 1) == 1 ? 0 : torn[at];
                }
                LastStop stop = lost == 0 ? LastStop.KILLED : LastStop.POWER_LOST;
                for (int end = written.start; end < torn.length; end++) {
                    assertThat(JournalFrames.replay(Arrays.copyOf(torn, end), stop, (group, state) -> {}))
                            .as("sectors %d lost and cut at %d after %d frames", lost, end, frames)
                            .isEqualTo(new JournalFrames.Replayed(written.start, false));
                }
                Life next = restart(torn, stop);
                assertThat(next.isCorrupt).isFalse();
                assertThat(next.journal.load(group(0))).isEqualTo(lost == 0 ? LAST : EARLIER);
                assertThat(restart(torn, LastStop.KILLED).isCorrupt).isEqualTo(lost != 0);
            }
        }
    }

    @Test
    void aFileOfSeveralFullFramesOpensWhole() throws IOException {
        Life next = restart(
                restart(Written.after(1, 5_000).content, LastStop.KILLED).content(), LastStop.CLEAN);
        assertThat(next.isCorrupt).isFalse();
        assertThat(next.journal.load(group(4_999))).isEqualTo(LAST);
    }
}
