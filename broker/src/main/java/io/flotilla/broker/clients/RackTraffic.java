package io.flotilla.broker.clients;

import io.flotilla.broker.metrics.Metrics;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The metric of bytes that consumers fetch from this broker, by how their {@code client.rack} compares with the broker's rack. Racks are
 * {@linkplain ClientNames#clip clipped}, and empty for a consumer that names none. Thread-safe.
 */
@NullMarked
public final class RackTraffic {
    private final String brokerRack;
    private final LongConsumer sameRack;
    private final LongConsumer crossRack;
    private final LongConsumer noRack;

    /** @param brokerRack null if this broker has none; it is then outside every consumer's rack */
    public RackTraffic(@Nullable String brokerRack, Metrics metrics) {
        this.brokerRack = brokerRack == null ? "" : ClientNames.clip(brokerRack);
        this.sameRack = metrics.rackFetchedBytes("same_rack");
        this.crossRack = metrics.rackFetchedBytes("cross_rack");
        this.noRack = metrics.rackFetchedBytes("no_rack");
    }

    boolean crosses(String clientRack) {
        return !clientRack.isEmpty() && !clientRack.equals(brokerRack);
    }

    LongConsumer counterOf(String clientRack) {
        return clientRack.isEmpty() ? noRack : crosses(clientRack) ? crossRack : sameRack;
    }
}
