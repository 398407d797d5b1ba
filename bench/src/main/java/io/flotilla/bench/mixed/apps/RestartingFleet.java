package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Services that restart together. Each connects, logs in, asks for metadata, writes a record, and then idles. */
public record RestartingFleet(String name, Access access, int atPercent, int everyPercent, int clients)
        implements Application {
    private static final int PARTITIONS = 6;

    @Override
    public String describe() {
        return "from %d %%, %s: %d clients restart together, every %d %% of the run"
                .formatted(atPercent, access, clients, everyPercent);
    }

    @Override
    public List<Topic> topics() {
        return List.of(new Topic(name, PARTITIONS, Audit.Unit.BATCH));
    }

    @Override
    public Run.Task prepare(Run run) {
        return () -> {
            for (int percent = atPercent; run.sleepUntil(run.at(percent)); percent += everyPercent) {
                live(run, run.at(percent + everyPercent));
            }
        };
    }

    private void live(Run run, double until) throws IOException, InterruptedException {
        var leaders = List.copyOf(run.partitionsByLeader(name).entrySet());
        RawRequest metadata = RawRequest.metadata(List.of(name));
        try (Fleet fleet = Fleet.start(
                run,
                name,
                access,
                clients,
                client -> leaders.get(client % leaders.size()).getKey())) {
            fleet.each((client, connection) -> {
                connection
                        .call(metadata, MetadataResponseData.class)
                        .topics()
                        .forEach(topic -> fleet.succeeded(topic.errorCode()));
                List<Integer> led = leaders.get(client % leaders.size()).getValue();
                MemoryRecords batch = LogLines.batch(new Random(client), "none", 1);
                RawRequest produce = RawRequest.produce(name, List.of(led.get(client % led.size())), batch);
                fleet.enter(connection.call(produce, ProduceResponseData.class), batch);
            });
            run.sleepUntil(until);
        }
    }
}
