package io.flotilla.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A loopback TCP port that no other cluster takes, even while its broker is down and nothing listens there. The reservation is a UDP socket
 * with the same number: it holds across JVMs, needs no file, and ends with the process. Thread-safe.
 */
public final class Port implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    // Below the ports that operating systems give to outgoing connections.
    private static final int FIRST = 11_000;
    private static final int COUNT = 8_000;

    private final DatagramSocket reservation;
    private final int number;

    private Port(DatagramSocket reservation) {
        this.reservation = reservation;
        this.number = reservation.getLocalPort();
    }

    /** Reserves a free port, or throws {@link UncheckedIOException} if there is none. */
    public static Port reserve() {
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int attempt = 1; ; attempt++) {
            try {
                return reserve(
                        new InetSocketAddress(InetAddress.getAllByName(HOST)[0], FIRST + (start + attempt) % COUNT));
            } catch (IOException e) {
                if (attempt == COUNT) {
                    throw new UncheckedIOException(
                            "No port from " + FIRST + " to " + (FIRST + COUNT - 1) + " is free", e);
                }
            }
        }
    }

    private static Port reserve(InetSocketAddress address) throws IOException {
        Port port = new Port(new DatagramSocket(address));
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
            return port;
        } catch (IOException e) {
            port.close();
            throw e;
        }
    }

    public int number() {
        return number;
    }

    /** Returns {@code host:port}. */
    public String address() {
        return HOST + ":" + number;
    }

    @Override
    public void close() {
        reservation.close();
    }
}
