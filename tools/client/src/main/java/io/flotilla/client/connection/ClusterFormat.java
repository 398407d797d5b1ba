package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import org.jspecify.annotations.NullMarked;

/** Checks a cluster before a command that only Flotilla can carry out. Each method asks once, and throws {@link ClientException}. */
@NullMarked
public final class ClusterFormat {
    static final String FEATURE = "flotilla.version";

    private static final ApiVersionsRequest REQUEST = ApiVersionsRequest.builder()
            .clientSoftwareName("flotilla")
            .clientSoftwareVersion("1")
            .build();

    private ClusterFormat() {}

    public static boolean isFlotilla(KafkaClient client) {
        return client.call(REQUEST).supportedFeatures().stream()
                .anyMatch(feature -> feature.name().equals(FEATURE));
    }

    /** Throws unless the cluster is Flotilla, at a format that this release's commands support. Older brokers may ignore parts of a request. */
    public static void require(KafkaClient client) {
        require(client, "this command", FormatGate.FLOOR);
    }

    /** Throws unless the cluster is Flotilla at this format version or a newer one. {@code what} begins the message. */
    public static void require(KafkaClient client, String what, int needed) {
        int format = client.call(REQUEST).finalizedFeatures().stream()
                .filter(feature -> feature.name().equals(FEATURE))
                .mapToInt(ApiVersionsResponse.FinalizedFeature::maxVersionLevel)
                .findFirst()
                .orElse(0);
        if (format < needed) {
            throw ClientException.fatal("%s needs a Flotilla cluster at format version %d or newer, but %s"
                    .formatted(
                            what,
                            needed,
                            format == 0
                                    ? "this cluster reports none"
                                    : "this one is at " + format + "; see docs/operate/upgrades.md"));
        }
    }
}
