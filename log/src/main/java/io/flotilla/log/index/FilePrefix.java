package io.flotilla.log.index;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.fs.FileHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** The length and the CRC-32C of a file's first bytes. They let a writer checksum the whole file without reading it back. */
@NullMarked
record FilePrefix(long bytes, int crc) {
    static final FilePrefix EMPTY = new FilePrefix(0, 0);

    private static final int READ_BYTES = 256 << 10;

    // Polynomials have their bits reversed, as in the CRC: the highest bit is the coefficient of x^0.
    private static final int CASTAGNOLI = 0x82F63B78;
    private static final int X_TO_THE_8 = 1 << 23;

    /** Reads the first bytes of a file. */
    static FilePrefix read(FileHandle file, long bytes) throws IOException {
        FilePrefix prefix = EMPTY;
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(bytes, READ_BYTES));
        for (long position = 0; position < bytes; position += READ_BYTES) {
            file.read(piece.clear().limit((int) Math.min(bytes - position, READ_BYTES)), position);
            prefix = prefix.plus(piece.flip());
        }
        return prefix;
    }

    /** Appends a buffer's remaining bytes, without consuming them. */
    FilePrefix plus(ByteBuffer next) {
        return plus(new FilePrefix(next.remaining(), Checksum.of(next)));
    }

    /** A CRC is linear: crc(a, b) = crc(a) * x^(bits of b) + crc(b). */
    FilePrefix plus(FilePrefix next) {
        int shifted = crc;
        int power = X_TO_THE_8;
        for (long rest = next.bytes; rest > 0; rest >>>= 1) {
            shifted = (rest & 1) == 0 ? shifted : multiply(shifted, power);
            power = multiply(power, power);
        }
        return new FilePrefix(bytes + next.bytes, shifted ^ next.crc);
    }

    private static int multiply(int left, int right) {
        int product = 0;
        int term = right;
        for (int bits = left; bits != 0; bits <<= 1) {
            product ^= bits < 0 ? term : 0;
            term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : CASTAGNOLI);
        }
        return product;
    }
}
