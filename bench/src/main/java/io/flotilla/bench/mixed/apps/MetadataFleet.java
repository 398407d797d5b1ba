package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * Clients of many topics that started together, and so refresh their metadata together.
 *
 * @param broker the one that all of them ask
 */
public record MetadataFleet(
        String name, Access access, int atPercent, int everyPercent, int clients, int topicCount, int broker)
        implements Application {
    /** Decoding every response would cost more CPU than the broker needs to answer. */
    private static final int DECODE_EVERY = 100;

    @Override
    public String describe() {
        return "from %d %%, %s: %d clients ask broker %d for %d topics by name, every %d %% of the run"
                .formatted(atPercent, access, clients, broker, topicCount, everyPercent);
    }

    /** One replica each, because creating and deleting them takes most of this application's time. */
    @Override
    public List<Topic> topics() {
        return IntStream.range(0, topicCount)
                .mapToObj(team -> new Topic(name + ".team-" + team + ".orders.v1", 1, 1, Map.of(), Audit.Unit.BATCH))
                .toList();
    }

    @Override
    public Run.Task prepare(Run run) throws InterruptedException {
        RawRequest request =
                RawRequest.metadata(topics().stream().map(Topic::name).toList());
        Fleet fleet = Fleet.connect(run, name, access, clients, client -> broker);
        return () -> {
            try (fleet) {
                for (int percent = atPercent; run.sleepUntil(run.at(percent)); percent += everyPercent) {
                    refresh(run, fleet, request);
                }
            }
        };
    }

    private void refresh(Run run, Fleet fleet, RawRequest request) throws InterruptedException {
        fleet.each((client, connection) -> connection.send(request));
        fleet.each((client, connection) -> {
            if (client % DECODE_EVERY == 0) {
                connection
                        .receive(request, MetadataResponseData.class)
                        .topics()
                        .forEach(topic -> fleet.succeeded(topic.errorCode()));
            } else {
                connection.skipResponse();
            }
            run.count(name, "refreshed", 1);
        });
    }
}
