package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.Damage;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A log whose files are looked at, and changed, between a stop and the next start. */
abstract class RecoveryFixture {
    /** Where the length stands in a batch: after the base offset. */
    static final int LENGTH_AT = 8;
    /** Where the term does: after both. */
    static final int TERM_AT = 12;

    final LogFixture fixture = new LogFixture();

    {
        // Else the journal would bring back what these tests take away.
        fixture.redoBytes = 0;
    }

    Path segment(long baseOffset) {
        return SegmentFiles.log(fixture.path(), baseOffset);
    }

    /** Appends single records, of which five fill a segment; returns the last index. */
    long append(int count) {
        for (int i = 0; i < count; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        fixture.tasks.runAll();
        return fixture.log.lastIndex();
    }

    long size(Path file) throws IOException {
        try (FileHandle handle = fixture.disk.open(file, FileSystem.Access.READ)) {
            return handle.size();
        }
    }

    void truncate(Path file, long size) throws IOException {
        try (FileHandle handle = fixture.disk.open(file, FileSystem.Access.WRITE)) {
            handle.truncate(size);
        }
    }

    /** Overwrites or extends a file, durably. */
    void write(Path file, long position, ByteBuffer bytes) throws IOException {
        try (FileHandle handle = fixture.disk.open(file, FileSystem.Access.WRITE)) {
            handle.write(new ByteBuffer[] {bytes}, 1, position);
            handle.sync();
        }
    }

    Map<String, byte[]> contents() throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (String name : fixture.disk.list(fixture.path())) {
            contents.put(name, SmallFiles.read(fixture.disk, fixture.path().resolve(name)));
        }
        return contents;
    }

    /** Kills the process, does the damage, and expects it to be found and nothing to be changed. */
    void assertDamaged(Path file, String reason) throws IOException {
        Map<String, byte[]> before = contents();
        OpenResult result = fixture.tryOpen();
        assertThat(result).isInstanceOf(OpenResult.Damaged.class);
        Damage damage = ((OpenResult.Damaged) result).damage();
        assertThat(damage.file()).isEqualTo(file);
        assertThat(damage.reason()).contains(reason);
        Map<String, byte[]> after = contents();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach((name, bytes) -> assertThat(after.get(name)).isEqualTo(bytes));
        fixture.directory.abandon();
    }
}
