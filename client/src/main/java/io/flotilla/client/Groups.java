package io.flotilla.client;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Lists, describes and deletes groups of every type. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Groups {
    private final KafkaClient client;

    public Groups(KafkaClient client) {
        this.client = client;
    }

    /** A group as its coordinator lists it; the fields mean what they do in {@link Group}. */
    public record Listed(String id, GroupType type, String state, String protocol, int coordinator) {}

    /** All groups of all brokers, ordered by id. */
    public List<Listed> list() {
        return client.retrying(() -> {
            List<Listed> groups = new ArrayList<>();
            for (MetadataResponse.Broker broker :
                    client.metadata(List.of(), false).brokers()) {
                int id = broker.nodeId();
                ListGroupsResponse response =
                        client.call(id, ListGroupsRequest.builder().build(), ListGroupsResponse.class);
                ClientException.check(response.errorCode(), "listing the groups of broker " + id, null);
                for (ListGroupsResponse.Group group : response.groups()) {
                    GroupType type = GroupType.of(group.groupType());
                    groups.add(new Listed(group.groupId(), type, group.groupState(), group.protocolType(), id));
                }
            }
            groups.sort(Comparator.comparing(Listed::id));
            return groups;
        });
    }

    /** Describes all groups, ordered by id, with a few requests to each broker however many groups there are. */
    public List<Group> describeAll() {
        return client.retrying(() -> {
            GroupInspector inspector = new GroupInspector(client);
            list().stream()
                    .collect(Collectors.groupingBy(
                            Listed::coordinator,
                            Collectors.groupingBy(Listed::type, Collectors.mapping(Listed::id, Collectors.toList()))))
                    .forEach((coordinator, byType) ->
                            byType.forEach((type, ids) -> inspector.add(coordinator, type, ids)));
            return inspector.groups();
        });
    }

    /** Describes a group, if it exists. */
    public Optional<Group> find(String id) {
        return client.retrying(() -> {
            GroupInspector inspector = new GroupInspector(client);
            int coordinator = client.coordinator(id);
            // Each type has its own request, which does not find groups of the others.
            for (GroupType type : GroupType.values()) {
                if (inspector.add(coordinator, type, List.of(id))) {
                    break;
                }
            }
            return inspector.groups().stream().findFirst();
        });
    }

    /** Describes a group, and fails if it does not exist. */
    public Group describe(String id) {
        return find(id).orElseThrow(
                        () -> ClientException.fatal("no group " + id + "; `flotilla group list` shows all groups"));
    }

    /** Deletes a group that has no members, with its offsets. */
    public void delete(String id) {
        DeleteGroupsRequest request = new DeleteGroupsRequest(List.of(id));
        client.retry(() -> {
            short code = client.call(client.coordinator(id), request, DeleteGroupsResponse.class)
                    .results()
                    .get(0)
                    .errorCode();
            String detail =
                    switch (ErrorCode.of(code)) {
                        case NON_EMPTY_GROUP -> "it has members; stop them first";
                        case GROUP_ID_NOT_FOUND -> "it does not exist; `flotilla group list` shows all groups";
                        default -> null;
                    };
            ClientException.check(code, "deleting group " + id, detail);
        });
    }
}
