package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.security.acl.HostPattern;
import io.flotilla.wire.frame.HostPort;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The properties that say where a broker listens. {@code ListenerResolver} combines them. */
@NullMarked
public final class ListenerProperties {
    private static final Pattern NAME = Pattern.compile("[\\w-]+");
    private static final String ENDPOINTS = "NAME://host:port,...";

    public static final Section ADDRESSES = new Section();

    public static final Property<List<HostPort>> BOOTSTRAP_SERVERS = ADDRESSES
            .parsed(
                    "controller.quorum.bootstrap.servers",
                    ValueType.LIST,
                    "host:port,...",
                    text -> items(text).stream().map(HostPort::parse).toList())
            .emptyIsUnset()
            .doc(
                    "Without `controller.quorum.voters` it may name only this broker, which then forms a cluster of its own."
                            + " With `controller.quorum.voters` it is not used.");

    public static final Property<List<Endpoint>> LISTENERS = ADDRESSES
            .parsed("listeners", ValueType.LIST, ENDPOINTS, ListenerProperties::endpoints)
            .byDefault("PLAINTEXT://127.0.0.1:9092")
            .doc("Where this broker accepts connections. Loopback by default, because PLAINTEXT lets anyone in;"
                    + " an empty host means all interfaces.");

    public static final Property<List<Endpoint>> ADVERTISED_LISTENERS = ADDRESSES
            .parsed("advertised.listeners", ValueType.LIST, ENDPOINTS, ListenerProperties::endpoints)
            .emptyIsUnset()
            .doc(
                    "The address that clients of each listener connect to. A listener that is not named here advertises its"
                            + " address in `listeners`. An empty host means this machine's host name.");

    public static final Property<SortedMap<String, SecurityProtocol>> PROTOCOL_MAP = ADDRESSES
            .parsed(
                    "listener.security.protocol.map",
                    ValueType.STRING,
                    "NAME:PROTOCOL,...",
                    ListenerProperties::protocols)
            .byDefault("PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL")
            .emptyIsUnset()
            .doc("The security protocol of each listener name.");

    public static final Property<String> INTER_BROKER_LISTENER = ADDRESSES
            .parsed("inter.broker.listener.name", ValueType.STRING, "a listener name", ListenerProperties::name)
            .emptyIsUnset()
            .doc(
                    "The listener at which other brokers reach this one, unless `controller.quorum.voters` gives its address."
                            + " Unset: the listener named PLAINTEXT, or else the first that is not a controller listener.");

    public static final Property<SecurityProtocol> INTER_BROKER_PROTOCOL = ADDRESSES
            .parsed(
                    "security.inter.broker.protocol",
                    ValueType.STRING,
                    "PLAINTEXT or SSL or SASL_PLAINTEXT or SASL_SSL",
                    ListenerProperties::protocol)
            .emptyIsUnset()
            .doc("Chooses the inter-broker listener by its protocol instead of its name.");

    public static final Property<List<String>> ADDITIONAL_LISTENERS = ADDRESSES
            .parsed(
                    "inter.broker.additional.listener.names",
                    ValueType.LIST,
                    "listener names",
                    ListenerProperties::names)
            .emptyIsUnset()
            .doc(
                    "Further listeners that accept other brokers, while a cluster moves to another inter-broker listener.");

    public static final Property<List<String>> CONTROLLER_LISTENERS = ADDRESSES
            .parsed("controller.listener.names", ValueType.LIST, "listener names", ListenerProperties::names)
            .emptyIsUnset()
            .doc("Listeners that accept only other brokers. `controller.quorum.voters` usually names their addresses.");

    public static final Property<Predicate<InetAddress>> TRUSTED_PROXIES = ADDRESSES
            .parsed("proxy.protocol.trusted.proxies", ValueType.LIST, "IP ranges", ListenerProperties::ipRanges)
            .emptyIsUnset()
            .perListener()
            .doc("The senders that must name their client in a [PROXY protocol](../operate/load-balancers.md) header."
                    + " Set it with the prefix `listener.name.NAME.`, for a listener that brokers do not use.");

    public static final Section LOGIN_LIMITS = new Section();

    public static final Property<Integer> AUTHENTICATION_TIMEOUT_MS = LOGIN_LIMITS
            .integer("connection.authentication.timeout.ms")
            .range(1, Integer.MAX_VALUE)
            .byDefault("15000")
            .perListener()
            .doc("The broker closes a connection that has not finished its TLS handshake and login after this many"
                    + " milliseconds.");

    public static final Property<Integer> UNAUTHENTICATED_FRAME_BYTES = LOGIN_LIMITS
            .integer("sasl.server.max.receive.size")
            .range(1024, Integer.MAX_VALUE)
            .byDefault("524288")
            .perListener()
            .doc("The largest request that a connection may send before it has authenticated, in bytes.");

    private ListenerProperties() {}

    /** Parses a list of addresses and CIDR ranges, each as in an ACL's host. */
    public static Predicate<InetAddress> ipRanges(String text) {
        List<HostPattern> ranges = items(text).stream().map(HostPattern::of).toList();
        for (HostPattern range : ranges) {
            if (range.isAny() || range.problem() != null) {
                throw new IllegalArgumentException("'" + range + "' must be an IP address or a range like 10.0.0.0/8");
            }
        }
        return new IpRanges(ranges);
    }

    private record IpRanges(List<HostPattern> ranges) implements Predicate<InetAddress> {
        @Override
        public boolean test(InetAddress address) {
            return ranges.stream().anyMatch(range -> range.matches(address));
        }
    }

    private static List<Endpoint> endpoints(String text) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String item : items(text)) {
            String[] parts = item.split("://", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(
                        "'" + item + "' must be NAME://host:port, such as PLAINTEXT://localhost:9092");
            }
            String name = name(parts[0]);
            if (endpoints.stream().anyMatch(other -> other.listener().equals(name))) {
                throw new IllegalArgumentException(name + " appears twice; each listener needs its own name");
            }
            endpoints.add(new Endpoint(name, HostPort.parse(parts[1])));
        }
        return List.copyOf(endpoints);
    }

    private static SortedMap<String, SecurityProtocol> protocols(String text) {
        SortedMap<String, SecurityProtocol> protocols = new TreeMap<>();
        for (String item : items(text)) {
            String[] parts = item.split(":", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("'" + item + "' must be NAME:PROTOCOL, such as INTERNAL:PLAINTEXT");
            }
            if (protocols.put(name(parts[0].trim()), protocol(parts[1].trim())) != null) {
                throw new IllegalArgumentException(parts[0].trim() + " appears twice");
            }
        }
        return Collections.unmodifiableSortedMap(protocols);
    }

    private static SecurityProtocol protocol(String text) {
        return Arrays.stream(SecurityProtocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("'" + text + "' is not a security protocol; must be one of "
                                + Arrays.toString(SecurityProtocol.values())));
    }

    /** Older versions of Kafka skip an empty item, so their files may end a list with a comma. */
    private static List<String> items(String text) {
        return Parsers.items(text.replaceFirst(",$", ""));
    }

    private static List<String> names(String text) {
        return items(text).stream().map(ListenerProperties::name).toList();
    }

    /** Kafka compares listener names without regard to case. */
    private static String name(String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a listener name; use letters, digits, _ and -");
        }
        return text.toUpperCase(Locale.ROOT);
    }
}
