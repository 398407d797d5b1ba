package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.testing.Await;
import io.flotilla.testing.NoLeaks;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PausedReadsTest extends NettyNetworkFixture {
    private static final int CLIENTS = 20;

    /** After one of these, a connection reads the next into a buffer of this size at once. */
    private static final byte[] LARGE = content(200_000, 1);

    private static final byte[] WAITING = content(20_000, 2);

    /** Guarantees 1 MiB to the pool. */
    private final MemoryPlan memory = new MemoryPlan(0, 16 << 20, () -> 0);

    private final MemoryPool pool = memory.pool(Pool.PARTIAL_REQUESTS);

    /** Takes one frame, and has the next wait until the test admits it. */
    private static final class Pausing extends Recorder implements FrameAdmission {
        volatile boolean admitsAll;
        volatile boolean paused;

        @Override
        public void opened(Connection opened) {
            super.opened(opened);
            opened.setAdmission(this);
        }

        @Override
        public boolean isClient() {
            return true;
        }

        @Override
        public boolean admits(int frameBytes, short apiKey) {
            if (admitsAll || frames.isEmpty()) {
                return true;
            }
            connection.setReading(false);
            connection.loop().execute(() -> paused = true);
            return false;
        }
    }

    @Override
    void start(NettyTransport transport, NetworkLimits limits) {
        scheduler = new NettyScheduler(transport, 1, 1);
        network = new NettyNetwork(scheduler, limits, new Metrics(), memory);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void waitingClientsHoldLittleMemoryWhichThePoolCounts(NettyTransport transport) throws IOException {
        long before = NoLeaks.inUse();
        List<Pausing> handlers = Stream.generate(Pausing::new).limit(CLIENTS).toList();
        serve(transport, LIMITS, handlers.toArray(Recorder[]::new));
        for (Pausing handler : handlers) {
            DataOutputStream out = new DataOutputStream(dial().getOutputStream());
            send(out, LARGE);
            Await.until("the first frame arrives", () -> handler.frames.size() == 1);
            send(out, WAITING);
            Await.until("the second frame waits", () -> handler.paused);
        }

        assertThat(NoLeaks.inUse() - before).isBetween(pool.usedBytes(), pool.usedBytes() * 5 / 4);
        assertThat(pool.usedBytes()).isLessThan(pool.guaranteedBytes());

        for (Pausing handler : handlers) {
            handler.admitsAll = true;
            handler.connection.setReading(true);
            Await.until("the second frame arrives", () -> handler.frames.size() == 2);
            assertThat(handler.frames).containsExactly(LARGE, WAITING);
        }
        Await.until("nothing counts", () -> pool.usedBytes() == 0);
    }

    private static void send(DataOutputStream out, byte[] frame) throws IOException {
        out.writeInt(frame.length);
        out.write(frame);
    }
}
