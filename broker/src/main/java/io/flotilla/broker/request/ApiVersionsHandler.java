package io.flotilla.broker.request;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.ApiVersionsResponse.FinalizedFeature;
import io.flotilla.wire.message.ApiVersionsResponse.SupportedFeature;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * ApiVersions: which APIs in which versions a client may use, and the supported and finalized feature levels. Clients take a
 * feature that is not named as level 0 (KIP-584). A client that expects another broker at this address, as after pods swapped
 * addresses, gets REBOOTSTRAP_REQUIRED (KIP-1242).
 */
public final class ApiVersionsHandler implements Handler<ApiVersionsRequest, ApiVersionsResponse> {
    private static final short FIRST_WITH_SOFTWARE_NAME = 3;
    /** Older clients fail on a feature whose lowest level is 0 (KAFKA-17492). */
    private static final short FIRST_WITH_LEVEL_ZERO = 4;
    /** What the name and version of a client's software may look like (KIP-511). */
    private static final Pattern SOFTWARE = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    private final List<ApiVersionsResponse.ApiVersion> apis;
    private final BrokerIdentity identity;
    private final Supplier<Optional<FeatureLevels>> levels;

    ApiVersionsHandler(List<ApiKey> advertised, BrokerIdentity identity, Supplier<Optional<FeatureLevels>> levels) {
        this.apis = advertised.stream()
                .sorted(Comparator.comparing(ApiKey::number))
                .map(ApiVersionsHandler::range)
                .toList();
        this.identity = identity;
        this.levels = levels;
    }

    private static ApiVersionsResponse.ApiVersion range(ApiKey api) {
        return ApiVersionsResponse.ApiVersion.builder()
                .apiKey(api.number())
                .minVersion(api.lowestAdvertisedVersion())
                .maxVersion(api.highestVersion())
                .build();
    }

    /**
     * What to tell, in version 0, a client that asked in a version this broker does not know: the versions of ApiVersions
     * itself, so that it can ask again (KIP-511).
     */
    public static ApiVersionsResponse unsupportedVersion() {
        return ApiVersionsResponse.builder()
                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                .apiKeys(List.of(range(ApiKey.API_VERSIONS)))
                .build();
    }

    @Override
    public Access<ApiVersionsRequest, ApiVersionsResponse> access() {
        return Access.open();
    }

    @Override
    public CompletableFuture<ApiVersionsResponse> handle(RequestContext context, ApiVersionsRequest request) {
        boolean named = context.apiVersion() >= FIRST_WITH_SOFTWARE_NAME;
        if (named
                && !(SOFTWARE.matcher(request.clientSoftwareName()).matches()
                        && SOFTWARE.matcher(request.clientSoftwareVersion()).matches())) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the client's software name or version is malformed");
        }
        if ((request.clusterId() == null) != (request.nodeId() == -1)) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "give both the cluster id and the node id, or neither");
        }
        if (request.clusterId() != null && identity.differsFrom(request.clusterId(), request.nodeId())) {
            throw new ApiException(ErrorCode.REBOOTSTRAP_REQUIRED, "the client expects another broker at this address");
        }
        ApiVersionsResponse.Builder answer =
                ApiVersionsResponse.builder().apiKeys(apis).supportedFeatures(supported(context.apiVersion()));
        levels.get()
                .ifPresent(known -> answer.finalizedFeaturesEpoch(known.epoch()).finalizedFeatures(finalized(known)));
        return CompletableFuture.completedFuture(answer.build());
    }

    private static List<SupportedFeature> supported(short version) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature.lowest() > 0 || version >= FIRST_WITH_LEVEL_ZERO)
                .map(feature ->
                        new SupportedFeature(feature.title(), (short) feature.lowest(), (short) feature.highest()))
                .toList();
    }

    private static List<FinalizedFeature> finalized(FeatureLevels levels) {
        return Arrays.stream(Feature.values())
                .filter(feature -> levels.level(feature) > 0)
                .map(feature -> new FinalizedFeature(
                        feature.title(), (short) levels.level(feature), (short) levels.level(feature)))
                .toList();
    }
}
