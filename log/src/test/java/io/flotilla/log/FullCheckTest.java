package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log that is checked in full when it is opened, and whose first segments are gone. */
class FullCheckTest extends RecoveryFixture {
    private byte[] firstSegment;

    /** Fills the segments 0, 5, 10 and 15, and drops the first two. */
    @BeforeEach
    void write() throws IOException {
        fixture.checksInFull = true;
        fixture.open();
        fixture.log.committed(append(18));
        firstSegment = SmallFiles.read(fixture.disk, segment(0));
        fixture.log.retention().advanceLogStart(11);
        fixture.tasks.runAll();
        fixture.close();
    }

    @Test
    void findsCorruptionInAClosedSegment() throws IOException {
        fixture.disk.flip(segment(10), 400, 1);
        assertDamaged(segment(10), "corrupt");
    }

    @Test
    void ignoresAFirstSegmentWhoseRemovalACrashUndid() throws IOException {
        SmallFiles.write(fixture.disk, segment(0), ByteBuffer.wrap(firstSegment));
        fixture.open();
        assertThat(fixture.log.logStartOffset()).isEqualTo(11);
        assertThat(fixture.log.logEndOffset()).isEqualTo(18);
        assertThat(fixture.disk.exists(segment(0))).isFalse();
    }
}
