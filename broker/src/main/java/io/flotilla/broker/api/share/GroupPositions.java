package io.flotilla.broker.api.share;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import io.flotilla.wire.message.ListReadersResponse.Reader;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks every broker where the groups that it coordinates stand in some partitions. Thread-safe. */
public record GroupPositions(ClusterView view, ControllerClient brokers) {
    /** @param complete whether every coordinator answered */
    record Found(List<Reader> readers, boolean hasGroupless, boolean complete) {}

    /** Completes on any thread within {@code timeoutMs}, and never fails. */
    CompletableFuture<Found> ask(ListReadersRequest request, long timeoutMs) {
        List<Integer> alive =
                view.aliveBrokers(view.image()).stream().map(BrokerInfo::id).toList();
        return brokers.<ListReadersResponse>askAll(alive, ApiKey.LIST_READERS, request, timeoutMs)
                .thenApply(responses -> {
                    List<ListReadersResponse> answers = responses.values().stream()
                            .filter(response -> response.errorCode() == ErrorCode.NONE.code())
                            .toList();
                    return new Found(
                            answers.stream()
                                    .flatMap(answer -> answer.readers().stream())
                                    .toList(),
                            answers.stream().anyMatch(ListReadersResponse::hasGroupless),
                            answers.size() == alive.size() && allCoordinatorsLead());
                });
    }

    private boolean allCoordinatorsLead() {
        return Stream.of(TopicNames.CONSUMER_OFFSETS, TopicNames.SHARE_GROUP_STATE)
                .map(name -> view.image().topic(name))
                .filter(Objects::nonNull)
                .allMatch(topic -> IntStream.range(0, topic.partitions())
                        .allMatch(partition -> view.partition(topic, partition).hasLeader()));
    }
}
