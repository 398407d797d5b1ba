package io.flotilla.console.web;

import io.flotilla.client.connection.KafkaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lends clients to requests, and keeps a few between them so that a page need not log in to every broker. Thread-safe. */
public final class Clients implements AutoCloseable {
    private static final int MAX_IDLE = 16;

    /** After this time a client is closed, which bounds how long a deleted user or an old password keeps working. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private final Connector connector;

    /** The least recently used first. */
    private final List<Lease> idle = new ArrayList<>();

    private boolean closed;

    /** Connects to the cluster as a user, or as nobody, from a browser's IP address. Throws {@link ClientException}. */
    @FunctionalInterface
    public interface Connector {
        KafkaClient connect(Identity identity, String address);
    }

    /** A client that only its session may use, and only from one address and with one token. */
    final class Lease {
        private final Session owner;
        private final Identity identity;
        private final String address;
        private final KafkaClient client;
        private boolean expired;

        private Lease(Session owner, Identity identity, String address, KafkaClient client) {
            this.identity = identity;
            this.owner = owner;
            this.address = address;
            this.client = client;
        }

        KafkaClient client() {
            return client;
        }

        void release() {
            giveBack(this);
        }
    }

    public Clients(Connector connector) {
        this.connector = connector;
    }

    Lease lease(Session session, Identity identity, String address) {
        return takeIdle(session, identity, address).orElseGet(() -> {
            Lease lease = new Lease(session, identity, address, connector.connect(identity, address));
            CompletableFuture.delayedExecutor(MAX_AGE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> expire(lease));
            return lease;
        });
    }

    private synchronized Optional<Lease> takeIdle(Session session, Identity identity, String address) {
        Optional<Lease> found = idle.stream()
                .filter(lease ->
                        lease.owner.equals(session) && lease.identity.equals(identity) && lease.address.equals(address))
                .findFirst();
        found.ifPresent(idle::remove);
        return found;
    }

    private synchronized void giveBack(Lease lease) {
        if (closed || lease.expired) {
            lease.client.close();
            return;
        }
        idle.add(lease);
        if (idle.size() > MAX_IDLE) {
            idle.remove(0).client.close();
        }
    }

    private synchronized void expire(Lease lease) {
        lease.expired = true;
        if (idle.remove(lease)) {
            lease.client.close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        idle.forEach(lease -> lease.client.close());
        idle.clear();
    }
}
