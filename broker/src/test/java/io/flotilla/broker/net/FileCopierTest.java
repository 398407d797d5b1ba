package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("FutureReturnValueIgnored") // the bytes that arrive are checked instead
class FileCopierTest {
    private static final byte[] CONTENT = NettyNetworkFixture.content(3 << 20, 1);

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final Queue<Runnable> blocking = new ArrayDeque<>();
    private final Queue<ChannelPromise> unsent = new ArrayDeque<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private Executor turns = Runnable::run;
    private final FileCopier copier = new FileCopier(blocking::add, step -> turns.execute(step));
    private final EmbeddedChannel channel = new EmbeddedChannel(new SlowSocket(), copier);
    private FileHandle file;

    /** Completes a write only when the test says so. */
    private final class SlowSocket extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            written.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
            ((ByteBuf) message).release();
            unsent.add(promise);
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        file = new JdkFileSystem().open(Files.write(directory.resolve("segment"), CONTENT), FileSystem.Access.READ);
    }

    @Test
    void aChunkWaitsForItsTurn() {
        Queue<Runnable> waiting = new ArrayDeque<>();
        turns = waiting::add;
        channel.writeAndFlush(FileBytes.of(file, 0, 100_000), channel.voidPromise());
        readFiles();
        assertThat(written.size()).isZero();

        waiting.remove().run();

        assertThat(written.size()).isEqualTo(100_000);
    }

    @Test
    void copiesOnlyAsFastAsTheSocketTakesAndKeepsTheOrder() {
        byte[] header = {1, 2, 3};
        channel.write(
                Unpooled.wrappedBuffer(NettyNetworkFixture.pooled(header), FileBytes.of(file, 0, 100, 200, 3_000_000)),
                channel.voidPromise());
        ChannelFuture last = channel.writeAndFlush(NettyNetworkFixture.pooled(header));
        assertThat(written.toByteArray()).as("nothing is read on the loop").isEqualTo(header);

        readFiles();
        assertThat(written.size()).isEqualTo(header.length + FileCopier.CHUNK_BYTES);
        assertThat(channel.isWritable()).isFalse();

        while (!unsent.isEmpty()) {
            unsent.remove().trySuccess();
            readFiles();
        }
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        expected.writeBytes(header);
        expected.write(CONTENT, 0, 100);
        expected.write(CONTENT, 200, 3_000_000);
        expected.writeBytes(header);
        assertThat(written.toByteArray()).isEqualTo(expected.toByteArray());
        assertThat(last.isSuccess()).isTrue();
        assertThat(channel.isWritable()).isTrue();
        assertThat(copier.backlog()).isZero();
        assertThat(file.channel().isOpen()).isFalse();
    }

    @Test
    void closingDuringAReadReleasesTheFile() {
        channel.writeAndFlush(FileBytes.of(file, 0, CONTENT.length), channel.voidPromise());
        channel.close();
        readFiles();

        assertThat(written.size()).isZero();
        assertThat(file.channel().isOpen()).isFalse();
    }

    @Test
    void aFileThatIsTooShortFailsTheConnection() {
        channel.writeAndFlush(FileBytes.of(file, CONTENT.length - 10, 20), channel.voidPromise());
        readFiles();

        assertThatThrownBy(channel::checkException).isInstanceOf(IOException.class);
        assertThat(written.size()).isZero();
    }

    private void readFiles() {
        while (!blocking.isEmpty()) {
            blocking.remove().run();
            channel.runPendingTasks();
        }
    }
}
