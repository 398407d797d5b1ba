package io.flotilla.log.fs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ChecksumTest {
    /** The digits 1 to 9, and the published check value of CRC-32C. */
    private final byte[] record = HexFormat.of().parseHex("313233343536373839" + "e3069283");

    private final ByteBuffer fields = ByteBuffer.wrap("0123456789".getBytes(US_ASCII), 1, 9);

    @Test
    void aRecordIsItsFieldsAndTheirCrc() {
        assertThat(Checksum.of(fields)).isEqualTo(0xe3069283);
        assertThat(Checksum.toRecord(fields)).isEqualTo(ByteBuffer.wrap(record));
        assertThat(Checksum.fromRecord(record, 9)).isEqualTo(fields);
    }

    @Test
    void aRecordWithAFlippedBitOrAnotherLengthIsCorrupt() {
        for (int bit = 0; bit < record.length * Byte.SIZE; bit++) {
            byte[] flipped = record.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThat(Checksum.fromRecord(flipped, 9)).isNull();
        }
        for (int length : new int[] {0, record.length - 1, record.length + 1}) {
            assertThat(Checksum.fromRecord(Arrays.copyOf(record, length), 9)).isNull();
        }
    }
}
