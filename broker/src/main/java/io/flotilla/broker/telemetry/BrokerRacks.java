package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.ClientNames;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The racks that a consumer can name. Unlike a Metadata response, they include those of brokers that are down. */
@NullMarked
final class BrokerRacks {
    private BrokerRacks() {}

    /** Returns them in alphabetical order, clipped as the clients' racks are. */
    static List<String> of(MetadataImage image) {
        return image.brokers().values().stream()
                .map(BrokerInfo::rack)
                .filter(Objects::nonNull)
                .map(ClientNames::clip)
                .distinct()
                .sorted()
                .toList();
    }
}
