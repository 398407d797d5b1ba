package io.flotilla.broker.net;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.fuzz.Fuzz;
import java.net.InetAddress;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A value of {@code max.connections.per.ip.overrides} is refused, or survives a round trip and gives a host one of its limits. */
@NullMarked
public final class HostOverridesCheck {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int NO_LIMIT = -1;
    private static final LogThrottle LOG = new LogThrottle(new Clock() {
        @Override
        public long millis() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return 0;
        }
    });

    private HostOverridesCheck() {}

    public static void check(String text) {
        Map<String, Integer> limits;
        try {
            limits = BrokerProperties.MAX_CONNECTIONS_OVERRIDES.parse(text);
        } catch (IllegalArgumentException refused) {
            return;
        }
        String written = limits.entrySet().stream()
                .map(limit -> limit.getKey() + ":" + limit.getValue())
                .collect(Collectors.joining(","));
        Fuzz.check(
                BrokerProperties.MAX_CONNECTIONS_OVERRIDES.parse(written).equals(limits),
                "the limits changed in a round trip");
        HostOverrides overrides = new HostOverrides(_ -> new InetAddress[] {HOST}, Runnable::run, LOG);
        overrides.set(limits);
        int limit = overrides.limitOf(HOST, NO_LIMIT);
        Fuzz.check(
                limit == NO_LIMIT ? !limits.containsKey("localhost") : limits.containsValue(limit),
                "the host has a wrong limit");
    }
}
