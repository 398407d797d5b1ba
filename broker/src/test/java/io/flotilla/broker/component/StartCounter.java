package io.flotilla.broker.component;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.StateMachine;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Counts the starts of a single broker in a topic of its own, and is ready once it has created the topic {@code start-COUNT}. */
final class StartCounter implements Component {
    static final String TOPIC = "_starts";
    static final String METRIC = "counted_starts";

    private final BrokerCore core;
    private final Counter counted;
    private final MachineHost<Count> host;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final CompletableFuture<CreateTopicsResponse> published;

    private final class Count implements StateMachine {
        private int sum;

        @Override
        public void replay(Record record) {
            sum += record.value().getByte(record.value().readerIndex());
        }

        @Override
        public void loaded() {
            loaded.complete(null);
        }

        Outcome<Integer> add(int step) {
            return new Outcome<>(List.of(new MachineRecord(new byte[1], new byte[] {(byte) step})), sum + step);
        }
    }

    StartCounter(BrokerCore core) {
        int step = core.config().get(StartCounterModule.STEP);
        this.core = core;
        this.counted = core.metrics().counter(METRIC, "Starts that this process has counted");
        this.host = new MachineHost<>(TOPIC, (term, timers, maxBatchBytes) -> new Count(), core.clock());
        this.published = loaded.thenComposeAsync(
                        nothing -> host.submit(count -> count.add(step)),
                        core.scheduler().blocking())
                .thenCompose(this::publish);
    }

    private CompletableFuture<CreateTopicsResponse> publish(int sum) {
        counted.increment();
        return core.call(
                core.leader(PartitionId.METADATA).orElseThrow(),
                ApiKey.CREATE_TOPICS,
                CreateTopicsRequest.builder()
                        .topics(List.of(TopicCreator.withDefaults("start-" + sum)))
                        .build());
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return log.topic().equals(TOPIC) ? List.of(host) : List.of();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Without the topic the broker never becomes ready.
    public void metadataLoaded() {
        core.createTopic(TopicCreator.withDefaults(TOPIC));
    }

    @Override
    public String readinessProblem() {
        return published.isDone() && core.image().topic(countedTopic()) != null ? null : "this start is not counted";
    }

    private String countedTopic() {
        return published.join().topics().get(0).name();
    }
}
