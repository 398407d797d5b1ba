package io.flotilla.broker.dispatch;

import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The requests that gather stored state from several partitions. However short such a request is, it holds the parts of its response
 * until the slowest partition has answered. Tools send them, and producers and consumers do not.
 */
@NullMarked
final class Gatherings {
    private Gatherings() {}

    static boolean includes(ApiMessage request) {
        return request instanceof ListGroupsRequest
                || request instanceof ListIdleGroupsRequest
                || request instanceof ListTransactionsRequest
                || request instanceof DescribeProducersRequest
                || request instanceof DescribeShareGroupOffsetsRequest
                || subjects(request).size() > 1;
    }

    /** The groups or transactions that a request describes. */
    private static List<?> subjects(ApiMessage request) {
        return switch (request) {
            case OffsetFetchRequest offsets -> offsets.groups();
            case DescribeGroupsRequest classic -> classic.groups();
            case ConsumerGroupDescribeRequest consumers -> consumers.groupIds();
            case ShareGroupDescribeRequest queues -> queues.groupIds();
            case StreamsGroupDescribeRequest streams -> streams.groupIds();
            case DescribeTransactionsRequest transactions -> transactions.transactionalIds();
            default -> List.of();
        };
    }
}
