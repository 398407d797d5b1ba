package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Groups.Listed;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What the user may do to some groups, read with one request for each batch. Asking leaves no denial in the audit log. For one thread. */
@NullMarked
final class GroupRights {
    // The bits among authorized operations.
    private static final int READ = 1 << 3;
    private static final int ALTER_CONFIGS = 1 << 11;

    /** The protocol's value for operations that the broker did not report. The request that needs the right then decides. */
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final KafkaClient client;
    private final Map<String, Integer> operations = new HashMap<>();

    GroupRights(KafkaClient client, List<Listed> groups) {
        this.client = client;
        Groups.batches(groups).forEach(batch -> client.retry(() -> read(batch)));
    }

    private void read(List<Listed> batch) {
        int coordinator = batch.getFirst().coordinator();
        List<String> ids = batch.stream().map(Listed::id).toList();
        switch (batch.getFirst().type()) {
            case CLASSIC ->
                client.call(coordinator, new DescribeGroupsRequest(ids, true))
                        .groups()
                        .forEach(group -> operations.put(group.groupId(), group.authorizedOperations()));
            case CONSUMER ->
                client.call(coordinator, new ConsumerGroupDescribeRequest(ids, true))
                        .groups()
                        .forEach(group -> operations.put(group.groupId(), group.authorizedOperations()));
            case SHARE ->
                client.call(coordinator, new ShareGroupDescribeRequest(ids, true))
                        .groups()
                        .forEach(group -> operations.put(group.groupId(), group.authorizedOperations()));
            case STREAMS ->
                client.call(coordinator, new StreamsGroupDescribeRequest(ids, true, false))
                        .groups()
                        .forEach(group -> operations.put(group.groupId(), group.authorizedOperations()));
        }
    }

    /** Throws a denial unless the user may set the group's offsets, and pause it if it has members. */
    void requireSeek(Group group) {
        require(group.id(), READ, Operation.READ);
        if (!group.members().isEmpty()) {
            require(group.id(), ALTER_CONFIGS, Operation.ALTER_CONFIGS);
        }
    }

    private void require(String id, int bit, Operation operation) {
        int allowed = operations.getOrDefault(id, UNKNOWN);
        if (allowed != UNKNOWN && (allowed & bit) == 0) {
            throw ClientException.denied("moving group " + id, client.user(), operation.onGroup(id));
        }
    }
}
