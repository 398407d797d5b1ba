package io.flotilla.broker.net;

import io.flotilla.broker.env.LogThrottle;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limits of {@code max.connections.per.ip.overrides}, by address. A host name stands for all of its addresses, and keeps them while
 * DNS fails. An entry for an address wins over one for a name. Thread-safe; no method blocks.
 */
@NullMarked
final class HostOverrides {
    private static final Logger LOG = LoggerFactory.getLogger(HostOverrides.class);

    /** A lookup that may block. */
    interface Dns {
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    private record Entries(Map<InetAddress, Integer> byAddress, Map<String, Integer> byName) {}

    private final Dns dns;
    private final Executor threads;
    private final LogThrottle logThrottle;
    private final Map<String, List<InetAddress>> addresses = new ConcurrentHashMap<>();

    /** Set while lookups run, so that a DNS that hangs blocks one thread. */
    private final AtomicBoolean resolving = new AtomicBoolean();

    private volatile Entries entries = new Entries(Map.of(), Map.of());

    HostOverrides(Dns dns, Executor threads, LogThrottle logThrottle) {
        this.dns = dns;
        this.threads = threads;
        this.logThrottle = logThrottle;
    }

    /** Addresses apply at once, and names when DNS has answered. */
    void set(Map<String, Integer> overrides) {
        Entries next = new Entries(new HashMap<>(), new HashMap<>());
        overrides.forEach((host, max) -> {
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(withoutZone(host));
            if (address == null) {
                next.byName.put(host, max);
            } else {
                next.byAddress.put(address, max);
            }
        });
        if (!next.equals(entries)) {
            entries = next;
            refresh();
        }
    }

    /** Looks the names up again. */
    void refresh() {
        if (!entries.byName.isEmpty() && resolving.compareAndSet(false, true)) {
            threads.execute(this::resolve);
        }
    }

    /** Returns a host's own limit, or else the given one. Of several names for the host, the lowest limit applies. */
    int limitOf(InetAddress host, int otherwise) {
        Entries current = entries;
        Integer own = current.byAddress.get(host);
        return own != null
                ? own
                : current.byName.entrySet().stream()
                        .filter(name ->
                                addresses.getOrDefault(name.getKey(), List.of()).contains(host))
                        .map(Map.Entry::getValue)
                        .min(Integer::compare)
                        .orElse(otherwise);
    }

    private void resolve() {
        Entries resolved = entries;
        addresses.keySet().retainAll(resolved.byName.keySet());
        for (String name : resolved.byName.keySet()) {
            try {
                addresses.put(name, List.of(dns.lookUp(name)));
            } catch (UnknownHostException | RuntimeException e) {
                logThrottle.log(
                        LOG.atWarn(),
                        "max.connections.per.ip.overrides names the host {}, which DNS does not find",
                        name);
            }
        }
        resolving.set(false);
        if (!resolved.equals(entries)) {
            refresh();
        }
    }

    private static String withoutZone(String host) {
        int zone = host.indexOf('%');
        return zone < 0 ? host : host.substring(0, zone);
    }
}
