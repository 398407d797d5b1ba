package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Connection;
import io.flotilla.testing.Await;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FrameAdmissionTest extends NettyNetworkFixture {
    private static final int LARGE = 1 << 20;

    /** Refuses large frames until it is told otherwise. */
    private static final class Refusing extends Recorder {
        volatile boolean admitsAll;
        volatile List<Integer> refused;

        @Override
        public void opened(Connection opened) {
            super.opened(opened);
            opened.setAdmission((frameBytes, apiKey) -> {
                if (admitsAll || frameBytes < LARGE) {
                    return true;
                }
                opened.setReading(false);
                refused = List.of(frameBytes, (int) apiKey);
                return false;
            });
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aRefusedFrameAndThoseBehindItArriveAfterReadingResumesAlthoughTheSenderHasLeft(NettyTransport transport)
            throws IOException {
        Refusing handler = new Refusing();
        serve(transport, LIMITS, handler);
        byte[] large = content(LARGE, 2);
        large[0] = 0;
        large[1] = 7;
        List<byte[]> frames = List.of(content(10, 1), large, content(1, 3), content(LARGE, 4));
        Socket socket = dial();
        CompletableFuture<Void> sent =
                CompletableFuture.runAsync(() -> sendAndClose(socket, frames), Thread::startVirtualThread);

        Await.until("the large frame is refused", () -> handler.refused != null);
        assertThat(handler.refused).containsExactly(LARGE, 7);
        assertThat(handler.frames).hasSize(1);

        handler.admitsAll = true;
        handler.connection.setReading(true);
        assertThat(sent).succeedsWithin(Duration.ofSeconds(30));
        Await.until("the connection ends", () -> handler.closed != null);
        assertThat(handler.frames).containsExactlyElementsOf(frames);
    }

    private static void sendAndClose(Socket socket, List<byte[]> frames) {
        try (DataOutputStream out = new DataOutputStream(socket.getOutputStream())) {
            for (byte[] frame : frames) {
                out.writeInt(frame.length);
                out.write(frame);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
