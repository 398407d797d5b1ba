package io.flotilla.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The last bytes of a stream, in a ring of fixed size. Thread-safe. */
final class OutputTail {
    private final byte[] ring;
    private long position;

    OutputTail(int bytes) {
        ring = new byte[bytes];
    }

    synchronized void append(byte[] bytes, int offset, int length) {
        for (int i = 0; i < length; i++) {
            ring[(int) (position++ % ring.length)] = bytes[offset + i];
        }
    }

    /** How many bytes were ever appended. */
    synchronized long position() {
        return position;
    }

    /** What the ring still holds of the text after an earlier {@link #position}. */
    synchronized String since(long start) {
        byte[] text = new byte[(int) Math.min(position - start, ring.length)];
        for (int i = 0; i < text.length; i++) {
            text[i] = ring[(int) ((position - text.length + i) % ring.length)];
        }
        return new String(text, UTF_8);
    }
}
