package io.flotilla.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Loopback ports for servers that a test starts later. They lie below the ephemeral ports, so that no client takes the port of a
 * broker that has yet to start or is down for a while. Each JVM claims a block of its own. Thread-safe.
 */
public final class FreePorts {
    private static final int BLOCK = 2_000;

    /** Listens on the block's first port until the JVM exits, which keeps other JVMs out of the block. */
    private static final ServerSocket CLAIM = claimBlock(10_000, 32_000);

    private static final int FIRST = CLAIM.getLocalPort() + 1;
    private static final int COUNT = BLOCK - 1;
    private static final int LAST = FIRST + COUNT - 1;

    /** Each search continues the last one, whose caller may not have bound its ports yet. */
    private static final AtomicInteger NEXT = new AtomicInteger(new Random().nextInt(COUNT));

    private FreePorts() {}

    public static int one() {
        return find(1)[0];
    }

    /** A free port as {@code 127.0.0.1:PORT}. */
    public static String address() {
        return "127.0.0.1:" + one();
    }

    public static int[] find(int count) {
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < COUNT && found.size() < count; i++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            if (isFree(port)) {
                found.add(port);
            }
        }
        if (found.size() < count) {
            throw new AssertionError("only " + found.size() + " free ports from " + FIRST + " to " + LAST);
        }
        return found.stream().mapToInt(Integer::intValue).toArray();
    }

    /** The first of {@code count} consecutive free ports. The ports at each of the {@code offsets} from them are free too. */
    public static int findRun(int count, int... offsets) {
        int[] shifts = IntStream.concat(IntStream.of(0), IntStream.of(offsets))
                .sorted()
                .toArray();
        int lowest = FIRST - shifts[0];
        int choices = COUNT - count - (shifts[shifts.length - 1] - shifts[0]) + 1;
        for (int i = 0; i < choices; i += count) {
            int first = lowest + NEXT.getAndAdd(count) % choices;
            if (IntStream.of(shifts)
                    .flatMap(shift -> IntStream.range(first + shift, first + shift + count))
                    .allMatch(FreePorts::isFree)) {
                return first;
            }
        }
        throw new AssertionError("no " + count + " consecutive free ports from " + FIRST + " to " + LAST);
    }

    private static ServerSocket claimBlock(int from, int to) {
        IOException refusal = null;
        for (int port = from; port < to; port += BLOCK) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                refusal = e;
            }
        }
        throw new AssertionError("other test JVMs hold all ports from " + from + " to " + to, refusal);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
