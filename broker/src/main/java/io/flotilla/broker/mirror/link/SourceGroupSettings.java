package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListConfigResourcesResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings of a source's groups, read once. */
final class SourceGroupSettings {
    private static final int GROUPS_PER_REQUEST = 200;
    /** Classic groups use no settings, and a source without these types has none. */
    private static final Pattern TYPES_WITH_SETTINGS = Pattern.compile("(?i)consumer|share|streams");

    /** By group, what is set on it. */
    final SortedMap<String, SortedMap<String, String>> byGroup = new TreeMap<>();
    /** By group, or {@code *} for all: why its settings could not be read. */
    final SortedMap<String, String> failures = new TreeMap<>();

    /** Whether the source has listed the groups that have settings, so that the others need no request. */
    private boolean listed;

    private SourceGroupSettings() {}

    /** Reads the matching groups' settings. Never fails. */
    static CompletableFuture<SourceGroupSettings> read(
            LinkServices services, String link, String pattern, SourceCluster source, SourceGroups groups) {
        SourceGroupSettings settings = new SourceGroupSettings();
        return source.any(broker -> broker.call(
                        ListConfigResourcesResponse.class,
                        ApiKey.LIST_CONFIG_RESOURCES,
                        1,
                        SourceGroupSettings::listRequest))
                .handle((response, failure) -> settings.candidates(response, groups, services.image()))
                .thenCompose(ids -> services.matching(link, pattern, ids))
                .thenCompose(
                        ids -> Futures.inChunks(ids, GROUPS_PER_REQUEST, chunk -> settings.describe(source, chunk)))
                .handle((nothing, failure) -> {
                    if (failure != null) {
                        settings.failures.put("*", "Cannot read the settings of groups: " + Notices.explain(failure));
                    }
                    return settings;
                });
    }

    /** Whether reading again costs little traffic, and logs no denial at the source. */
    boolean isCheap() {
        return listed && failures.isEmpty();
    }

    private static ListConfigResourcesRequest listRequest(int version) {
        if (version == 0) {
            throw new SourceException(SourceException.Kind.UNSUPPORTED, "The source lists no group settings");
        }
        return new ListConfigResourcesRequest(List.of(ConfigResource.GROUP));
    }

    /** The list needs Kafka 4.1 and a right on the cluster. It lacks the groups that have settings only here. */
    private SortedSet<String> candidates(
            @Nullable ListConfigResourcesResponse list, SourceGroups groups, MetadataImage image) {
        SortedSet<String> ids = new TreeSet<>();
        if (list != null && list.errorCode() == ErrorCode.NONE.code()) {
            listed = true;
            list.configResources().forEach(group -> ids.add(group.resourceName()));
        }
        groups.listed.forEach((id, group) -> {
            if (TYPES_WITH_SETTINGS.matcher(group.groupType()).matches()
                    && (!listed || !image.groupConfigs(id).isEmpty())) {
                ids.add(id);
            }
        });
        return ids;
    }

    private CompletableFuture<Void> describe(SourceCluster source, List<String> ids) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(ids.stream()
                        .map(id -> new DescribeConfigsRequest.Resource(ConfigResource.GROUP, id, null))
                        .toList())
                .build();
        return source.any(broker -> broker.call(request))
                .thenAccept(response -> response.results().forEach(this::take));
    }

    private void take(DescribeConfigsResponse.Resource group) {
        String id = group.resourceName();
        if (group.errorCode() != ErrorCode.NONE.code()) {
            failures.put(
                    id,
                    SourceException.ofCode(
                                    group.errorCode(),
                                    "read the settings of group " + id,
                                    "DESCRIBE_CONFIGS on the group")
                            .getMessage());
            return;
        }
        SortedMap<String, String> own = new TreeMap<>();
        group.configs().stream()
                .filter(config ->
                        config.configSource() == ConfigSource.DYNAMIC_GROUP_CONFIG.code() && config.value() != null)
                .forEach(config -> own.put(config.name(), config.value()));
        byGroup.put(id, own);
    }
}
