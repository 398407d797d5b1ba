package io.flotilla.broker.statelog;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.coordinator.LedPartition;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.AppendStateLogRequest;
import io.flotilla.wire.message.ReadStateLogRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers ReadStateLog (32090) and AppendStateLog (32091), which are private to brokers, while this broker leads {@code _schemas}. */
public final class StateLogComponent implements Component {
    private final Map<UUID, StateLogLeader> byTopic = new ConcurrentHashMap<>();

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new LeaderHandler<>(
                        ApiKey.READ_STATE_LOG,
                        ReadStateLogRequest::topicId,
                        (StateLogLeader leader, ReadStateLogRequest request) -> leader.read(request.offset()),
                        StateLogLeader::readError),
                new LeaderHandler<>(
                        ApiKey.APPEND_STATE_LOG,
                        AppendStateLogRequest::topicId,
                        StateLogLeader::append,
                        StateLogLeader::appendResult));
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return log.topic().equals(TopicNames.SCHEMAS) && log.partition() == 0 ? List.of(new Leadership()) : List.of();
    }

    private final class Leadership implements ReplicaListener {
        private @Nullable StateLogLeader leader;

        @Override
        public void leading(LedPartition partition) {
            leader = new StateLogLeader(partition);
            byTopic.put(partition.id().topicId(), leader);
        }

        @Override
        public void notLeading() {
            if (leader != null) {
                byTopic.remove(leader.partition().id().topicId(), leader);
                leader.end();
                leader = null;
            }
        }

        @Override
        public void committed(LedPartition partition, long highWatermark) {
            if (leader != null) {
                leader.committed();
            }
        }
    }

    private final class LeaderHandler<Q extends ApiMessage, R extends ApiMessage> implements Handler<Q, R> {
        private final ApiKey api;
        private final Function<Q, UUID> topic;
        private final BiFunction<StateLogLeader, Q, CompletableFuture<R>> answer;
        private final Function<ErrorCode, R> refusal;

        LeaderHandler(
                ApiKey api,
                Function<Q, UUID> topic,
                BiFunction<StateLogLeader, Q, CompletableFuture<R>> answer,
                Function<ErrorCode, R> refusal) {
            this.api = api;
            this.topic = topic;
            this.answer = answer;
            this.refusal = refusal;
        }

        @Override
        public ApiKey api() {
            return api;
        }

        @Override
        public Access<Q, R> access() {
            return Access.cluster(Operation.CLUSTER_ACTION);
        }

        @Override
        public CompletableFuture<R> handle(RequestContext context, Q request) {
            StateLogLeader leader = byTopic.get(topic.apply(request));
            return leader == null
                    ? CompletableFuture.completedFuture(refusal.apply(ErrorCode.NOT_LEADER_OR_FOLLOWER))
                    : answer.apply(leader, request);
        }

        @Override
        public R error(RequestContext context, Q request, ErrorCode error, String message) {
            return refusal.apply(error);
        }
    }
}
