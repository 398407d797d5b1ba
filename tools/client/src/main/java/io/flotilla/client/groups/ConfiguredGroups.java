package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListConfigResourcesResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a cluster's groups, which may be Kafka's. Methods throw {@link ClientException} when they fail.
 *
 * @param settings by group, what is set on it; a group with only defaults is left out
 * @param denied the groups whose settings the user may not read
 * @param complete false if the user's rights may hide some settings
 */
@NullMarked
public record ConfiguredGroups(
        SortedMap<String, SortedMap<String, String>> settings, SortedSet<String> denied, boolean complete) {
    private static final byte GROUP = 32;
    private static final byte SET_ON_GROUP = 8;
    private static final int GROUPS_PER_REQUEST = 500;

    /** Reads the settings of all selected groups. */
    public static ConfiguredGroups readAll(KafkaClient client, Predicate<String> selected) {
        ListConfigResourcesResponse list = client.retrying(() -> list(client));
        // Without the list, a group that has settings but does not exist yet stays unknown. Classic groups use none.
        Stream<String> ids = list.errorCode() == ErrorCode.NONE.code()
                ? list.configResources().stream().map(ListConfigResourcesResponse.Resource::resourceName)
                : new Groups(client)
                        .list().stream()
                                .filter(group -> group.type() != GroupType.CLASSIC)
                                .map(Groups.Listed::id);
        List<String> wanted = ids.filter(selected).toList();
        ConfiguredGroups found = client.retrying(() -> read(client, wanted));
        return new ConfiguredGroups(
                found.settings,
                found.denied,
                found.complete && list.errorCode() != ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
    }

    /** Reads the settings of these groups, which need not exist. */
    public static ConfiguredGroups read(KafkaClient client, List<String> ids) {
        SortedMap<String, SortedMap<String, String>> settings = new TreeMap<>();
        SortedSet<String> denied = new TreeSet<>();
        for (int from = 0; from < ids.size(); from += GROUPS_PER_REQUEST) {
            DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                    .resources(ids.subList(from, Math.min(ids.size(), from + GROUPS_PER_REQUEST)).stream()
                            .map(id -> new DescribeConfigsRequest.Resource(GROUP, id, null))
                            .toList())
                    .build();
            for (var group : client.retrying(() -> client.call(request)).results()) {
                String id = group.resourceName();
                if (group.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
                    denied.add(id);
                    continue;
                }
                ClientException.check(group.errorCode(), "reading the settings of group " + id, group.errorMessage());
                group.configs().stream()
                        .filter(config -> config.configSource() == SET_ON_GROUP && config.value() != null)
                        .forEach(config -> settings.computeIfAbsent(id, first -> new TreeMap<>())
                                .put(config.name(), config.value()));
            }
        }
        return new ConfiguredGroups(settings, denied, denied.isEmpty());
    }

    private static ListConfigResourcesResponse list(KafkaClient client) {
        return client.offersVersion(ApiKey.LIST_CONFIG_RESOURCES, 1)
                ? client.call(new ListConfigResourcesRequest(List.of(GROUP)))
                : ListConfigResourcesResponse.builder()
                        .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                        .build();
    }
}
