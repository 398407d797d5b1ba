package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.List;
import java.util.Random;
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
    public Run.Task prepare(Run run) {
        MemoryRecords batch = LogLines.batch(new Random(clients), codec, lines);
        return () -> release(run, batch);
    }

    private void release(Run run, MemoryRecords batch) throws IOException, InterruptedException {
        record Route(int broker, RawRequest request) {}
        run.sleepUntil(run.at(atPercent / 2));
        List<Route> routes = run.partitionsByLeader(name).entrySet().stream()
                .flatMap(led -> slices(led.getValue()).stream()
                        .map(slice -> new Route(led.getKey(), RawRequest.produce(name, slice, batch))))
                .toList();
        try (Fleet fleet = Fleet.connect(run, name, access, clients, client -> routes.get(client % routes.size())
                .broker())) {
            run.sleepUntil(run.at(atPercent));
            fleet.each((client, connection) -> {
                for (int i = 0; i < requests; i++) {
                    connection.send(routes.get(client % routes.size()).request());
                }
            });
            fleet.each((client, connection) -> {
                RawRequest request = routes.get(client % routes.size()).request();
                for (int i = 0; i < requests; i++) {
                    fleet.enter(connection.receive(request, ProduceResponseData.class), batch);
                }
            });
        }
    }

    private List<List<Integer>> slices(List<Integer> partitions) {
        int size = Math.min(width, partitions.size());
        return IntStream.range(0, partitions.size() / size)
                .mapToObj(slice -> partitions.subList(slice * size, (slice + 1) * size))
                .toList();
    }
}
