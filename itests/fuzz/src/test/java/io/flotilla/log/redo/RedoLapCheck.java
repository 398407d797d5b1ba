package io.flotilla.log.redo;

import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;

/** A corrupt or torn redo journal yields only bytes that were written, also where the reader repairs a frame, in both passes of a replay. */
public final class RedoLapCheck {
    private static final UUID ID = new UUID(1, 2);
    private static final Path FILE = Path.of("/data/redo-0.journal");
    private static final int FRAMES = 3;

    /** CRC-32C detects any three wrong bits, and a wrong repair adds one. */
    private static final int MAX_FLIPS = 2;

    private static final RedoFrame FRAME = new RedoFrame();

    private RedoLapCheck() {}

    /** Returns a frame that ends just past a sector, with a flipped bit there. */
    public static byte[] seed() {
        int lastSector = 2 * FRAMES - 2;
        return ByteBuffer.allocate(RedoFrame.SECTOR - RedoFrame.HEADER - RedoFrame.ENTRY + 1)
                .putChar((char) ((lastSector + 1) * RedoFrame.SECTOR))
                .putChar((char) (lastSector * RedoFrame.SECTOR * Byte.SIZE))
                .putChar(Character.MAX_VALUE)
                .array();
    }

    /** The input is each frame's data. Its first int16 also gives the file's length, and the next ones the bits to flip. */
    public static void check(byte[] input) throws IOException {
        if (input.length < (1 + MAX_FLIPS) * Short.BYTES) {
            return;
        }
        ByteBuffer faults = ByteBuffer.wrap(input);
        byte[] file = Arrays.copyOf(journal(input), faults.getChar());
        for (int i = 0; i < MAX_FLIPS; i++) {
            int bit = faults.getChar();
            if (bit / Byte.SIZE < file.length) {
                file[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            }
        }
        RedoLap.Visitor visitor = (entry, bytes) ->
                Fuzz.check(bytes.equals(ByteBuffer.wrap(input)), "the journal yields bytes that were not written");
        FileSystem files = new MemoryFileSystem();
        files.createDirectories(FILE.getParent());
        SmallFiles.write(files, FILE, ByteBuffer.wrap(file));
        RedoLap.read(file, ID, visitor).visitReliable(files, FILE, visitor);
    }

    private static byte[] journal(byte[] data) {
        ByteBuffer file = ByteBuffer.allocate(FRAMES * (int) RedoFrame.size(1, data.length));
        FRAME.beginLap(0);
        for (int number = 0; number < FRAMES; number++) {
            FRAME.finish(ID, 0, number);
            Arrays.stream(FRAME.parts(), 0, FRAME.count()).forEach(file::put);
            FRAME.clear();
            FRAME.add(new GroupId(ID, 0), 0, 0, new ByteBuffer[] {ByteBuffer.wrap(data)}, 1);
        }
        return file.array();
    }
}
