package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Log shippers that release their backlog together, as after an outage of their network.
 *
 * @param requests that each client sends before it reads a response
 * @param width how many partitions get a batch in one request
 * @param lines in a batch
 */
public record BacklogFleet(
        String name, Access access, int atPercent, int clients, int requests, int width, int lines, String codec)
        implements Application {
    private static final int PARTITIONS = 48;

    private record Route(int broker, RawRequest request) {}

    @Override
    public String describe() {
        return "at %d %%, %s: %d producers each release %d requests with %d batches of %d log lines, codec %s"
                .formatted(atPercent, access, clients, requests, width, lines, codec);
    }

    @Override
    public List<Topic> topics() {
        return List.of(new Topic(name, PARTITIONS, Audit.Unit.BATCH));
    }

    @Override
    public Run.Task prepare(Run run) throws IOException, InterruptedException {
        MemoryRecords batch = LogLines.batch(new Random(clients), codec, lines);
        List<Route> routes = run.partitionsByLeader(name).entrySet().stream()
                .flatMap(led -> slices(led.getValue()).stream()
                        .map(slice -> new Route(led.getKey(), RawRequest.produce(name, slice, batch))))
                .toList();
        IntFunction<Route> routeOf = client -> routes.get(client % routes.size());
        Fleet fleet = Fleet.connect(
                run, name, access, clients, client -> routeOf.apply(client).broker());
        return () -> {
            try (fleet) {
                run.sleepUntil(run.at(atPercent));
                release(fleet, routeOf, batch);
            }
        };
    }

    private void release(Fleet fleet, IntFunction<Route> routeOf, MemoryRecords batch) throws InterruptedException {
        fleet.each((client, connection) -> {
            for (int i = 0; i < requests; i++) {
                connection.send(routeOf.apply(client).request());
            }
        });
        fleet.each((client, connection) -> {
            for (int i = 0; i < requests; i++) {
                fleet.enter(connection.receive(routeOf.apply(client).request(), ProduceResponseData.class), batch);
            }
        });
    }

    private List<List<Integer>> slices(List<Integer> partitions) {
        int size = Math.min(width, partitions.size());
        return IntStream.range(0, partitions.size() / size)
                .mapToObj(slice -> partitions.subList(slice * size, (slice + 1) * size))
                .toList();
    }
}
