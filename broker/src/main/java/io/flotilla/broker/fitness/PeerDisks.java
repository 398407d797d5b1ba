package io.flotilla.broker.fitness;

import io.flotilla.broker.peer.Peers;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks other brokers about their log directories. Thread-safe. */
public final class PeerDisks {
    private static final long TIMEOUT_MS = 2_000;
    private static final short VERSION = 4;

    private final Peers peers;

    public PeerDisks(Peers peers) {
        this.peers = peers;
    }

    /** Returns a broker's working directories with their replicas of these partitions; none if the broker does not answer. */
    public CompletableFuture<List<LogDir>> describe(int broker, List<DescribeLogDirsRequest.Topic> partitions) {
        DescribeLogDirsRequest request = new DescribeLogDirsRequest(partitions, true);
        return peers.<DescribeLogDirsResponse>call(broker, ApiKey.DESCRIBE_LOG_DIRS, VERSION, request, TIMEOUT_MS)
                .thenApply(response -> response.results().stream()
                        .filter(dir -> dir.errorCode() == 0)
                        .toList())
                .exceptionally(failure -> List.of());
    }
}
