package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.List;
import java.util.UUID;

/** What a reader and one broker need not tell each other again (KIP-227), as Kafka's consumers have it; of one partition. */
final class FetchSession {
    private static final int NONE = 0;

    private final Partition partition;
    private int id = NONE;
    /** Of the next request; 0 begins a session, and ends the one before. */
    private int epoch;

    private FetchRequest.Partition asked;
    private FetchResponse.Partition told;

    FetchSession(Partition partition) {
        this.partition = partition;
    }

    /** Fills in what to fetch, unless the broker knows. */
    FetchRequest request(FetchRequest.Builder request, UUID topicId, FetchRequest.Partition wanted) {
        boolean known = epoch > 0 && wanted.equals(asked);
        asked = wanted;
        return request.sessionId(id)
                .sessionEpoch(epoch)
                .topics(
                        known
                                ? List.of()
                                : List.of(FetchRequest.Topic.builder()
                                        .topic(partition.topic())
                                        .topicId(topicId)
                                        .partitions(List.of(wanted))
                                        .build()))
                .build();
    }

    /** What the broker says of the partition, which is what it said last if it says nothing; null if it refuses the session. */
    FetchResponse.Partition answer(FetchResponse response) {
        if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
            epoch = 0;
            return null;
        }
        id = response.sessionId();
        epoch = id == NONE ? 0 : epoch + 1;
        if (response.responses().isEmpty()) {
            return told;
        }
        FetchResponse.Partition answer =
                response.responses().get(0).partitions().get(0);
        told = FetchResponse.Partition.builder()
                .partitionIndex(partition.number())
                .errorCode(answer.errorCode())
                .highWatermark(answer.highWatermark())
                .lastStableOffset(answer.lastStableOffset())
                .build();
        return answer;
    }
}
