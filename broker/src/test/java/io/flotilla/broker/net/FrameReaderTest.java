package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.ScarceMemory;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {
    private static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;
    private static final int LIMIT = 64 << 20;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final FrameReader reader = new FrameReader(LIMIT);
    private final List<ByteBuf> frames = new ArrayList<>();
    private boolean open = true;

    @AfterEach
    void release() {
        reader.close();
        frames.forEach(ByteBuf::release);
    }

    /** Feeds bytes the way a transport does: at most as many at a time as the reader's buffer has room for. */
    private int feed(ByteBuf bytes, int atMost) throws FrameReader.BadFrameException {
        ByteBuf buffer = reader.nextBuffer(ALLOCATOR);
        int room = buffer.writableBytes();
        int count = Math.min(Math.min(room, atMost), bytes.readableBytes());
        buffer.writeBytes(bytes, count);
        reader.adapt(room, count);
        reader.received(ALLOCATOR, buffer);
        reader.deliver(ALLOCATOR, () -> open, frames::add);
        return count;
    }

    private void feedAll(ByteBuf bytes) throws FrameReader.BadFrameException {
        while (bytes.isReadable()) {
            feed(bytes, Integer.MAX_VALUE);
        }
    }

    private static byte[] content(int length, int seed) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    private static ByteBuf framed(byte[] content) {
        return Unpooled.buffer().writeInt(content.length).writeBytes(content);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void cutsTheSameFramesHoweverTheBytesArrive(int seed) throws FrameReader.BadFrameException {
        SplittableRandom random = new SplittableRandom(seed);
        int[] sizes = {0, 1, 3, 100, 1_000, 9_000, 70_000, 300_000};
        List<byte[]> sent = new ArrayList<>();
        ByteBuf stream = Unpooled.buffer();
        for (int i = 0; i < 200; i++) {
            byte[] content = content(random.nextInt(sizes[random.nextInt(sizes.length)] + 1), i);
            sent.add(content);
            stream.writeInt(content.length).writeBytes(content);
        }
        while (stream.isReadable()) {
            open = random.nextInt(4) > 0;
            feed(stream, 1 + random.nextInt(1 << random.nextInt(18)));
        }
        open = true;
        reader.deliver(ALLOCATOR, () -> open, frames::add);
        assertThat(frames).hasSameSizeAs(sent);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(ByteBufUtil.getBytes(frames.get(i))).as("frame %d", i).isEqualTo(sent.get(i));
        }
    }

    @Test
    void aLargeFrameArrivesInOneBufferOfItsOwn() throws FrameReader.BadFrameException {
        byte[] content = content(1_500_000, 1);
        feedAll(framed(content));
        ByteBuf frame = frames.get(0);
        assertThat(ByteBufUtil.getBytes(frame)).isEqualTo(content);
        assertThat(frame.capacity()).isEqualTo(FrameReader.LENGTH_BYTES + content.length);
        assertThat(frame.isDirect()).isTrue();
    }

    @Test
    void aLargeFrameAfterOneLikeItStaysWhereItWasRead() throws FrameReader.BadFrameException {
        feedAll(framed(content(130_000, 1)));
        ByteBuf second = framed(content(133_000, 2));
        ByteBuf buffer = reader.nextBuffer(ALLOCATOR);
        long address = buffer.memoryAddress();
        buffer.writeBytes(second, 50_000);
        reader.received(ALLOCATOR, buffer);
        reader.deliver(ALLOCATOR, () -> true, frames::add);
        feedAll(second);

        assertThat(frames.get(1).memoryAddress()).isEqualTo(address);
        assertThat(ByteBufUtil.getBytes(frames.get(1))).isEqualTo(content(133_000, 2));
    }

    @Test
    void oneTooLargeToExpectMovesOutOfAShortRead() throws FrameReader.BadFrameException {
        feedAll(framed(content(300_000, 1)));
        ByteBuf buffer = reader.nextBuffer(ALLOCATOR);
        assertThat(buffer.capacity()).isEqualTo(reader.readBytes());
        buffer.release();
    }

    @Test
    void saysSoWhenAClientBeginsWithTls() {
        ByteBuf clientHello = Unpooled.wrappedBuffer(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01});
        assertThatThrownBy(() -> feedAll(clientHello))
                .isInstanceOf(FrameReader.BadFrameException.class)
                .hasMessageContaining("TLS");
    }

    @Test
    void aLengthAloneAllocatesLittleHoweverLargeItIs() throws FrameReader.BadFrameException {
        long before = NoLeaks.inUse();
        feedAll(Unpooled.buffer().writeInt(LIMIT).writeByte(0));
        assertThat(NoLeaks.inUse() - before).isLessThan(64 << 10);
    }

    @Test
    void aLengthIsBelievedOnceAFrameAsLargeHasCome() throws FrameReader.BadFrameException {
        feedAll(framed(content(1_000_000, 1)));
        feedAll(framed(content(10, 2)));
        ByteBuf third = framed(content(900_000, 3));
        feed(third, 1_000);
        ByteBuf buffer = reader.nextBuffer(ALLOCATOR);
        assertThat(buffer.writableBytes()).isGreaterThanOrEqualTo(third.readableBytes());
        buffer.release();
    }

    @Test
    void aVeryLargeFrameIsGivenRoomAsItArrives() throws FrameReader.BadFrameException {
        byte[] content = content(5 * FrameReader.MOST_TRUSTED_BYTES, 2);
        feedAll(framed(content));
        assertThat(ByteBufUtil.getBytes(frames.get(0))).isEqualTo(content);
    }

    @Test
    void aSmallFrameDoesNotKeepALargeBufferAlive() throws FrameReader.BadFrameException {
        while (reader.readBytes() < 64 << 10) {
            reader.adapt(reader.readBytes(), reader.readBytes());
        }
        long before = NoLeaks.inUse();
        feedAll(framed(content(100, 3)));
        assertThat(NoLeaks.inUse() - before).isLessThan(1024);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullReadsGrowTheBuffersUpToTheirLimit(boolean large) {
        reader.setLargeReads(() -> large);
        for (int i = 0; i < 10; i++) {
            reader.adapt(reader.readBytes(), reader.readBytes());
        }

        assertThat(reader.readBytes()).isEqualTo(large ? FrameReader.LARGE_READ_BYTES : 64 << 10);
    }

    @Test
    void aLengthThatArrivesAloneGetsNoBufferBeforeTheFrameIsAdmitted() throws FrameReader.BadFrameException {
        feedAll(framed(content(100_000, 1)));
        reader.setSmallReads(() -> true);
        feed(framed(content(100_000, 2)), FrameReader.LENGTH_BYTES);

        assertThat(reader.heldBytes()).isEqualTo(FrameReader.SMALL_READ_BYTES);
    }

    @Test
    void aFrameBetweenSmallOnesTakesOneRead() throws FrameReader.BadFrameException {
        feedAll(framed(content(1500, 1)));
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 5; i++) {
                feedAll(framed(content(60, i)));
            }

            assertThat(feed(framed(content(1500, round)), Integer.MAX_VALUE)).isEqualTo(1504);
        }
    }

    @Test
    void theBuffersShrinkOnceAllFramesAreSmall() throws FrameReader.BadFrameException {
        int initial = reader.readBytes();
        feedAll(framed(content(1500, 1)));
        for (int i = 0; i < 2 * FrameReader.SHRINK_AFTER_READS; i++) {
            feedAll(framed(content(60, i)));
        }

        assertThat(reader.readBytes()).isEqualTo(initial);
    }

    @Test
    void framesThatArriveTogetherShareTheirBuffer() throws FrameReader.BadFrameException {
        reader.adapt(reader.readBytes(), reader.readBytes());
        ByteBuf stream = Unpooled.wrappedBuffer(framed(content(1500, 4)), framed(content(1500, 5)));
        feed(stream, Integer.MAX_VALUE);
        assertThat(frames).hasSize(2);
        assertThat(address(frames.get(1)) - address(frames.get(0))).isEqualTo(1504);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, LIMIT + 1, Integer.MAX_VALUE})
    void aLengthOutOfRangeIsRefused(int length) {
        assertThatThrownBy(() -> feedAll(Unpooled.buffer().writeInt(length)))
                .isInstanceOf(FrameReader.BadFrameException.class)
                .hasMessageContaining(String.valueOf(length));
        assertThat(frames).isEmpty();
    }

    @Test
    void nothingIsDeliveredWhileStopped() throws FrameReader.BadFrameException {
        open = false;
        feedAll(Unpooled.wrappedBuffer(framed(content(3_000, 6)), framed(content(10, 7)), framed(content(2_000, 8))));
        assertThat(frames).isEmpty();
        open = true;
        reader.deliver(ALLOCATOR, () -> open && frames.size() < 2, frames::add);
        assertThat(frames).hasSize(2);
        reader.deliver(ALLOCATOR, () -> open, frames::add);
        assertThat(frames).extracting(ByteBuf::readableBytes).containsExactly(3_000, 10, 2_000);
    }

    /**
     * A socket is read once more when the other side closes it, also while deliveries are stopped. What came before is being written
     * to disk then, by other threads.
     */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 100})
    void aReadWhileStoppedLeavesDeliveredFramesWhereTheyAre(int begun) throws FrameReader.BadFrameException {
        byte[] first = content(reader.readBytes() - FrameReader.LENGTH_BYTES - begun, 1);
        byte[] second = content(5_000, 2);
        ByteBuf bytes = Unpooled.wrappedBuffer(framed(first), framed(second));
        ByteBuf buffer = reader.nextBuffer(ALLOCATOR);
        buffer.writeBytes(bytes, buffer.writableBytes());
        reader.received(ALLOCATOR, buffer);
        reader.deliver(ALLOCATOR, frames::isEmpty, frames::add);
        long address = address(frames.get(0));

        open = false;
        feed(bytes, 10);
        assertThat(address(frames.get(0))).isEqualTo(address);
        open = true;
        feedAll(bytes);
        assertThat(frames).extracting(ByteBufUtil::getBytes).containsExactly(first, second);
    }

    @Test
    void bytesThatThereIsNoMemoryForAreLetGo() throws FrameReader.BadFrameException {
        open = false;
        feedAll(Unpooled.wrappedBuffer(new byte[reader.readBytes()]));
        ScarceMemory memory = new ScarceMemory();
        ByteBuf more = reader.nextBuffer(memory).writeInt(1);
        memory.useUp(true);
        assertThatThrownBy(() -> reader.received(memory, more)).isInstanceOf(OutOfMemoryError.class);
        assertThat(more.refCnt()).isZero();
    }

    private static long address(ByteBuf buffer) {
        return buffer.memoryAddress() + buffer.readerIndex();
    }
}
