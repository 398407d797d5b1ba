package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.List;
import java.util.function.Consumer;

/** Asks the leaders of partitions for offsets: where they begin and end, and of which record is how old. */
public final class OffsetQuery {
    /** In place of a time: of the youngest record. */
    static final long MAX_TIMESTAMP = -3;

    private static final long EARLIEST = -2;
    private static final long LATEST = -1;
    private static final long TIMEOUT_MS = 2_500;

    private final SimClient client;
    private final Directory directory;
    private final byte isolationLevel;

    /** @param isolationLevel 1 if partitions end at their last stable offset, else 0 */
    public OffsetQuery(SimClient client, Directory directory, byte isolationLevel) {
        this.isolationLevel = isolationLevel;
        this.client = client;
        this.directory = directory;
    }

    /** Told where a partition begins and ends, or -1 each. */
    public interface Ends {
        void are(long start, long end);
    }

    public void askForEnds(Partition partition, Ends ends) {
        ask(partition, EARLIEST, start -> ask(partition, LATEST, end -> ends.are(offsetOf(start), offsetOf(end))));
    }

    private static long offsetOf(ListOffsetsResponse.Partition answer) {
        return answer == null ? -1 : answer.offset();
    }

    /**
     * Asks for the first record that is no older than a time in milliseconds.
     *
     * @param answered given the answer, or null if there was none
     */
    void ask(Partition partition, long timestamp, Consumer<ListOffsetsResponse.Partition> answered) {
        if (!directory.knows(partition)) {
            answered.accept(null);
            return;
        }
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .isolationLevel(isolationLevel)
                .topics(List.of(ListOffsetsRequest.Topic.builder()
                        .name(partition.topic())
                        .partitions(List.of(ListOffsetsRequest.Partition.builder()
                                .partitionIndex(partition.number())
                                .timestamp(timestamp)
                                .build()))
                        .build()))
                .timeoutMs((int) TIMEOUT_MS)
                .build();
        client.call(directory.leader(partition), request, ListOffsetsResponse.class, TIMEOUT_MS, response -> {
            ListOffsetsResponse.Partition answer = response == null
                    ? null
                    : response.topics().get(0).partitions().get(0);
            if (answer != null && answer.errorCode() != ErrorCode.NONE.code()) {
                directory.forget(partition);
                answer = null;
            }
            answered.accept(answer);
        });
    }
}
