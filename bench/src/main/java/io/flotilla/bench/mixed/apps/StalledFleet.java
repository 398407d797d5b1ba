package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Consumers that send a fetch and leave the response in the socket, as Kafka's consumer does while its application works. They end
 * without reading it, so a broker may close their connections unnoticed.
 */
public record StalledFleet(String name, Access access, int atPercent, int clients) implements Application {
    /**
     * Kafka's default. On loopback, Linux would otherwise take megabytes for each of these connections, and then run short of memory
     * for all sockets of the machine.
     */
    public static final String BROKER_PROPERTIES = "socket.send.buffer.bytes=102400\n";

    private static final int PARTITIONS = 6;
    private static final int BATCHES = 4;
    private static final int LINES = 1_000;

    @Override
    public String describe() {
        return "from %d %%, %s: %d consumers of one broker fetch old records and stall"
                .formatted(atPercent, access, clients);
    }

    @Override
    public List<Topic> topics() {
        return List.of(new Topic(name, PARTITIONS, Audit.Unit.BATCH));
    }

    @Override
    public Run.Task prepare(Run run) throws IOException, InterruptedException {
        Map.Entry<Integer, List<Integer>> leader = run.partitionsByLeader(name).entrySet().stream()
                .max(Comparator.comparingInt(led -> led.getValue().size()))
                .orElseThrow();
        MemoryRecords batch = LogLines.batch(new Random(clients), "none", LINES);
        RawRequest produce = RawRequest.produce(name, leader.getValue(), batch);
        try (Fleet writers = Fleet.connect(run, name, Access.PLAINTEXT, BATCHES, client -> leader.getKey())) {
            writers.each(
                    (client, connection) -> writers.enter(connection.call(produce, ProduceResponseData.class), batch));
        }
        RawRequest fetch = RawRequest.fetch(name, leader.getValue(), 0);
        Fleet fleet = Fleet.connect(run, name, access, clients, client -> leader.getKey());
        return () -> {
            try (fleet) {
                run.sleepUntil(run.at(atPercent));
                fleet.each((client, connection) -> connection.send(fetch));
                run.sleepUntil(run.at(100));
            }
        };
    }
}
