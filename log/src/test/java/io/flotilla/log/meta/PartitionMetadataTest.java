package io.flotilla.log.meta;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.LogFixture;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PartitionMetadataTest {
    private final MemoryFileSystem disk = new MemoryFileSystem();

    @Test
    void noFlippedBitNamesAnotherGroup() throws IOException {
        assertNoFlipChanges(LogFixture.ID, new PartitionMetadata(LogFixture.ID, null).content());
    }

    @Test
    void theMetadataLogNeedsNoChecksumForThat() throws IOException {
        String old = "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ\ntopic: __cluster_metadata\npartition: 0\n";
        assertNoFlipChanges(LogId.METADATA, ByteBuffer.wrap(old.getBytes(UTF_8)));
    }

    private void assertNoFlipChanges(LogId id, ByteBuffer content) throws IOException {
        Path directory = LogFixture.ROOT.resolve(id.directoryName());
        Path file = directory.resolve(PartitionMetadata.FILE);
        disk.createDirectories(directory);
        SmallFiles.write(disk, file, content.duplicate());
        assertThat(PartitionMetadata.read(disk, directory).id()).isEqualTo(id);

        for (int position = 0; position < content.remaining(); position++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                disk.flip(file, position, 1 << bit);
                PartitionMetadata found = PartitionMetadata.find(disk, directory);
                assertThat((found == null ? id : found.id()).group()).isEqualTo(id.group());
                disk.flip(file, position, 1 << bit);
            }
        }
    }
}
