package io.flotilla.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.share.Chunk.Extent;
import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChunkTest {
    @Test
    void partsOfBatchesInAFileStayInTheFileAndOutliveTheChunk() throws IOException {
        FileHandle file = new MemoryFileSystem().open(Path.of("/segment"), FileSystem.Access.WRITE);
        long[] starts = new long[5];
        for (int i = 0; i < 4; i++) {
            ByteBuf batch = Batches.of(String.valueOf(i).repeat(i == 0 ? 10_000 : 1));
            new RecordBatch().wrap(batch, 0).setBaseOffset(i);
            starts[i + 1] = starts[i] + batch.readableBytes();
            file.write(batch.nioBuffers(), batch.nioBufferCount(), starts[i]);
            batch.release();
        }
        // The read stepped around the third batch.
        Chunk chunk = Chunk.of(0, FileBytes.of(file, 0, starts[2], starts[3], starts[4] - starts[3]), List.of());
        List<Extent> extents = chunk.from(0);
        assertThat(extents).extracting(Extent::deliverable).containsExactly(true, true, false, true);

        Extent last = extents.get(3);
        ByteBuf one = chunk.retainedParts(List.of(last.position(), last.position() + last.size()));
        ByteBuf two = chunk.retainedParts(List.of(extents.get(1).position(), last.position() + last.size()));
        chunk.release();
        assertThat(one).isInstanceOf(FileBytes.class);
        assertThat(Batches.records(one)).containsExactly("3:3");
        assertThat(Batches.records(two)).containsExactly("1:1", "3:3");
        assertThat(one.release()).isTrue();
        assertThat(two.release()).isTrue();
    }
}
