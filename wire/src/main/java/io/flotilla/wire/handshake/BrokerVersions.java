package io.flotilla.wire.handshake;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiVersionsResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The API versions and features that a broker has announced. Immutable. */
public final class BrokerVersions {
    /** Stands for a broker that has not answered yet. */
    public static final BrokerVersions NONE =
            new BrokerVersions(ApiVersionsResponse.builder().build());

    private final Map<Short, ApiVersionsResponse.ApiVersion> apis = new HashMap<>();
    private final Map<String, Short> maxFeatureLevels = new HashMap<>();

    public BrokerVersions(ApiVersionsResponse response) {
        response.apiKeys().forEach(api -> apis.put(api.apiKey(), api));
        response.supportedFeatures().forEach(feature -> maxFeatureLevels.put(feature.name(), feature.maxVersion()));
    }

    /** Returns the highest version that both sides know. Empty for a private API, which brokers do not announce. */
    public Optional<Short> highest(ApiKey api) {
        return highest(api, api.highestVersion());
    }

    /** Like {@link #highest(ApiKey)}, but returns no version above {@code limit}. */
    public Optional<Short> highest(ApiKey api, int limit) {
        ApiVersionsResponse.ApiVersion offered = apis.get(api.number());
        if (offered == null) {
            return Optional.empty();
        }
        short version = (short) Math.min(Math.min(limit, api.highestVersion()), offered.maxVersion());
        return version < Math.max(api.lowestVersion(), offered.minVersion()) ? Optional.empty() : Optional.of(version);
    }

    /** Whether the broker supports this level of a feature, or a higher one. */
    public boolean supports(String feature, int level) {
        return maxFeatureLevels.getOrDefault(feature, (short) 0) >= level;
    }
}
