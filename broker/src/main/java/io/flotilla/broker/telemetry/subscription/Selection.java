package io.flotilla.broker.telemetry.subscription;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * What all subscriptions together ask of one client.
 *
 * @param metrics prefixes of names, or {@link #ALL} alone; empty if the client should push nothing
 */
public record Selection(List<String> metrics, int intervalMs) {
    static final String ALL = "*";

    private static final long MIN_LIFETIME_MS = 60_000;

    /** Kafka's formula. It depends on the contents alone, so a client may push to any broker. */
    public int subscriptionId(UUID instanceId) {
        CRC32C crc = new CRC32C();
        crc.update((metrics.toString() + intervalMs).getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue() ^ instanceId.hashCode();
    }

    public boolean includes(String metric) {
        for (String prefix : metrics) {
            if (prefix.equals(ALL) || metric.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** How long a silent client counts as present. */
    public long lifetimeMs() {
        return Math.max(MIN_LIFETIME_MS, 3L * intervalMs);
    }
}
