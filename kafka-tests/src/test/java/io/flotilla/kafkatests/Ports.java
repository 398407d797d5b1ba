package io.flotilla.kafkatests;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hands out free loopback ports in turn, so that no cluster takes the port of another one's stopped broker. They lie below
 * those of outgoing connections and of the module itests. Thread-safe.
 */
final class Ports {
    private static final int FIRST = 13_000;
    private static final int COUNT = 6_000;
    private static final AtomicInteger NEXT = new AtomicInteger(new Random().nextInt(COUNT));

    private Ports() {}

    static int next() {
        IOException inUse = null;
        for (int attempt = 0; attempt < COUNT; attempt++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                inUse = e;
            }
        }
        throw new AssertionError("No free port from " + FIRST + " to " + (FIRST + COUNT), inUse);
    }
}
