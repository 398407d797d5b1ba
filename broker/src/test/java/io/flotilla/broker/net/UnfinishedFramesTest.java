package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.testing.Await;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UnfinishedFramesTest extends NettyNetworkFixture {
    private static final byte[] FRAME = content(1 << 20, 1);

    /** Holds two unfinished frames, but not three. */
    private final MemoryPlan memory = new MemoryPlan(0, 5L * FRAME.length, () -> 0);

    private final MemoryPool pool = memory.pool(Pool.PARTIAL_REQUESTS);

    @Override
    void start(NettyTransport transport, NetworkLimits limits) {
        scheduler = new NettyScheduler(transport, 1, 1);

        network = new NettyNetwork(scheduler, limits, new Metrics(), memory);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void pastTheLimitTheConnectionWithTheOldestUnfinishedFrameIsClosed(NettyTransport transport) throws IOException {
        Recorder busy = new Recorder();
        Recorder oldest = new Recorder();
        Recorder newer = new Recorder();
        serve(transport, LIMITS, busy, oldest, newer);
        DataOutputStream busyClient = new DataOutputStream(dial().getOutputStream());
        for (int i = 0; i < 5; i++) {
            sendAllButOneByte(busyClient);
            busyClient.write(FRAME[FRAME.length - 1]);
        }
        Await.until("whole frames arrive", () -> busy.frames.size() == 5);

        sendAllButOneByte(new DataOutputStream(dial().getOutputStream()));
        Await.until("one frame counts", () -> pool.usedBytes() > FRAME.length);
        DataOutputStream newerClient = new DataOutputStream(dial().getOutputStream());
        sendAllButOneByte(newerClient);
        Await.until("two frames count", () -> pool.usedBytes() > 2L * FRAME.length);
        sendAllButOneByte(busyClient);
        Await.until("the oldest is closed", () -> oldest.closed != null);

        busyClient.write(FRAME[FRAME.length - 1]);
        Await.until("the newest frame arrives", () -> busy.frames.size() == 6);
        assertThat(newer.closed).isNull();
        newerClient.close();
        Await.until("nothing counts", () -> pool.usedBytes() == 0);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void unfinishedFramesGetLessMemoryWhileOtherUsesHoldMuch(NettyTransport transport) throws IOException {
        Recorder older = new Recorder();
        Recorder newer = new Recorder();
        serve(transport, LIMITS, older, newer);
        memory.pool(Pool.LOGINS).add(FRAME.length);
        sendAllButOneByte(new DataOutputStream(dial().getOutputStream()));
        Await.until("one frame counts", () -> pool.usedBytes() > FRAME.length);

        DataOutputStream newerClient = new DataOutputStream(dial().getOutputStream());
        sendAllButOneByte(newerClient);
        Await.until("the older is closed", () -> older.closed != null);
        newerClient.write(FRAME[FRAME.length - 1]);
        Await.until("the newer frame arrives", () -> newer.frames.size() == 1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void manyUnfinishedFramesOfModerateSizeHaveTheSameLimit(NettyTransport transport) throws IOException {
        Recorder[] clients = Stream.generate(Recorder::new).limit(20).toArray(Recorder[]::new);
        serve(transport, LIMITS, clients);
        for (int i = 0; i < clients.length; i++) {
            DataOutputStream out = new DataOutputStream(dial().getOutputStream());
            out.writeInt(250_000);
            out.write(FRAME, 0, 249_999);
        }

        Await.until("some are closed", () -> Stream.of(clients).anyMatch(client -> client.closed != null));
    }

    private static void sendAllButOneByte(DataOutputStream out) throws IOException {
        out.writeInt(FRAME.length);
        out.write(FRAME, 0, FRAME.length - 1);
    }
}
