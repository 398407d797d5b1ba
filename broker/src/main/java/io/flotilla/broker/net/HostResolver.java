package io.flotilla.broker.net;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogThrottle;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the names of the hosts that a broker dials. If DNS fails or hangs, a host keeps its last address, so that brokers can
 * reconnect during an outage of DNS. Thread-safe.
 */
@NullMarked
final class HostResolver {
    private static final Logger LOG = LoggerFactory.getLogger(HostResolver.class);

    /** How long a known host waits for DNS. A later answer serves the next connection. */
    private static final long MAX_WAIT_MS = 250;

    private static final int MAX_HOSTS = 10_000;

    /** A lookup that may block. */
    interface Dns {
        InetAddress lookUp(String host) throws UnknownHostException;
    }

    private final Dns dns;
    private final Executor threads;
    private final LogThrottle logThrottle;
    private final Cache<String, InetAddress> lastAddresses =
            Caffeine.newBuilder().maximumSize(MAX_HOSTS).executor(Runnable::run).build();

    /** An entry stays until DNS returns, so a host blocks at most one thread. */
    private final Map<String, CompletableFuture<InetAddress>> lookups = new ConcurrentHashMap<>();

    /** @param threads must run no other work, which hanging lookups would block */
    HostResolver(Dns dns, Executor threads, LogThrottle logThrottle) {
        this.dns = dns;
        this.threads = threads;
        this.logThrottle = logThrottle;
    }

    /** Completes on any thread. Fails only for a host that has never had an address. */
    CompletableFuture<InetAddress> resolve(String host, EventLoop timers) {
        CompletableFuture<InetAddress> result = new CompletableFuture<>();
        CompletableFuture<InetAddress> running = lookups.putIfAbsent(host, result);
        if (running != null) {
            return running;
        }
        timers.schedule(() -> useLastAddress(host, result, "is slow"), MAX_WAIT_MS);
        threads.execute(() -> lookUp(host, result));
        return result;
    }

    private void lookUp(String host, CompletableFuture<InetAddress> result) {
        try {
            InetAddress address = dns.lookUp(host);
            lastAddresses.put(host, address);
            lookups.remove(host);
            result.complete(address);
        } catch (UnknownHostException | RuntimeException e) {
            lookups.remove(host);
            useLastAddress(host, result, "failed");
            result.completeExceptionally(e);
        }
    }

    private void useLastAddress(String host, CompletableFuture<InetAddress> result, String problem) {
        InetAddress last = lastAddresses.getIfPresent(host);
        if (last != null && result.complete(last)) {
            logThrottle.log(
                    LOG.atInfo(),
                    "The DNS lookup of {} {}; using its last address, {}",
                    host,
                    problem,
                    last.getHostAddress());
        }
    }
}
