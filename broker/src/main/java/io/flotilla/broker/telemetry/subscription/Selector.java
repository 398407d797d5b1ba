package io.flotilla.broker.telemetry.subscription;

import io.flotilla.wire.text.Uuids;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a subscription's {@code match} can test. */
enum Selector {
    CLIENT_INSTANCE_ID,
    CLIENT_ID,
    CLIENT_SOFTWARE_NAME,
    CLIENT_SOFTWARE_VERSION,
    CLIENT_SOURCE_ADDRESS,
    CLIENT_SOURCE_PORT;

    static @Nullable Selector named(String title) {
        return Arrays.stream(values())
                .filter(selector -> selector.title().equals(title))
                .findFirst()
                .orElse(null);
    }

    static String titles() {
        return Arrays.stream(values()).map(Selector::title).collect(Collectors.joining(", "));
    }

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }

    String of(ClientIdentity client) {
        return switch (this) {
            case CLIENT_INSTANCE_ID -> Uuids.text(client.instanceId());
            case CLIENT_ID -> client.names().clientId();
            case CLIENT_SOFTWARE_NAME -> orUnknown(client.names().software());
            case CLIENT_SOFTWARE_VERSION -> orUnknown(client.names().version());
            case CLIENT_SOURCE_ADDRESS -> client.names().address();
            case CLIENT_SOURCE_PORT -> Integer.toString(client.port());
        };
    }

    /** Kafka's word for what a client did not say. */
    private static String orUnknown(String name) {
        return name.isEmpty() ? "unknown" : name;
    }
}
