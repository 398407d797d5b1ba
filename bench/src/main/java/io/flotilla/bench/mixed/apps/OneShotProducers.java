package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Access;
import io.flotilla.bench.mixed.client.Audit;
import io.flotilla.bench.mixed.client.RawConnection;
import io.flotilla.bench.mixed.client.RawRequest;
import io.flotilla.bench.mixed.client.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Functions that each create an idempotent producer for one record. Some time later, an operator lowers {@code
 * producer.id.expiration.ms}, so that a day's expiry happens within the run. The producers share a few connections.
 */
public record OneShotProducers(String name, Access access, int atPercent, int producers) implements Application {
    private static final int CONNECTIONS = 8;
    private static final int IN_FLIGHT = 100;
    private static final int ID_SECONDS = 15;

    /** Producers that have not written by then never do, so that the others expire before the end. */
    private static final int LAST_WRITE_PERCENT = 65;

    private static final int EXPIRATION_PERCENT = 25;

    /** Flotilla notices within this time that producers have expired. */
    private static final int EXPIRY_CHECK_SECONDS = 6;

    private static final RawRequest INIT = new RawRequest(
            new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(Integer.MAX_VALUE), 4);

    @Override
    public String describe() {
        return "from %d %%, %s: %d idempotent producers write one record each, and then expire"
                .formatted(atPercent, access, producers);
    }

    @Override
    public List<Topic> topics() {
        return List.of(new Topic(name, 1, Audit.Unit.BATCH));
    }

    /** Gets the ids beforehand. They are then consecutive, as where these producers are most of a broker's. */
    @Override
    public Run.Task prepare(Run run) throws IOException, InterruptedException {
        int leader = run.partitionsByLeader(name).keySet().iterator().next();
        Queue<Long> ids = new PriorityBlockingQueue<>();
        double deadline = run.now() + ID_SECONDS;
        try (Fleet fleet = Fleet.connect(run, name, Access.PLAINTEXT, CONNECTIONS, client -> leader)) {
            fleet.each((client, connection) -> {
                while (ids.size() < producers && run.now() < deadline) {
                    requestIds(fleet, connection, ids);
                }
            });
        }
        return () -> {
            run.sleepUntil(run.at(atPercent));
            try (Fleet fleet = Fleet.connect(run, name, access, CONNECTIONS, client -> leader)) {
                fleet.each((client, connection) -> {
                    while (!ids.isEmpty() && run.now() < run.at(LAST_WRITE_PERCENT)) {
                        write(fleet, connection, ids);
                    }
                });
            }
            run.sleepUntil(run.now() + run.at(EXPIRATION_PERCENT));
            lowerExpiration(run);
            TimeUnit.SECONDS.sleep(EXPIRY_CHECK_SECONDS);
        };
    }

    private static void requestIds(Fleet fleet, RawConnection connection, Queue<Long> ids) throws IOException {
        for (int i = 0; i < IN_FLIGHT; i++) {
            connection.send(INIT);
        }
        for (int i = 0; i < IN_FLIGHT; i++) {
            InitProducerIdResponseData response = connection.receive(INIT, InitProducerIdResponseData.class);
            if (fleet.succeeded(response.errorCode())) {
                ids.add(response.producerId());
            }
        }
    }

    private void write(Fleet fleet, RawConnection connection, Queue<Long> ids) throws IOException {
        record Sent(RawRequest request, MemoryRecords batch) {}
        List<Sent> inFlight = new ArrayList<>();
        for (Long id; inFlight.size() < IN_FLIGHT && (id = ids.poll()) != null; ) {
            MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, (short) 0, 0, new SimpleRecord(System.currentTimeMillis(), new byte[20]));
            RawRequest request = RawRequest.produce(name, List.of(0), batch);
            connection.send(request);
            inFlight.add(new Sent(request, batch));
        }
        for (Sent sent : inFlight) {
            fleet.enter(connection.receive(sent.request(), ProduceResponseData.class), sent.batch());
        }
    }

    private static void lowerExpiration(Run run) throws ExecutionException, InterruptedException {
        String ms = Long.toString(Math.round(run.at(EXPIRATION_PERCENT) * 1_000));
        AlterConfigOp set =
                new AlterConfigOp(new ConfigEntry("producer.id.expiration.ms", ms), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(run.endpoints().settings(Access.PLAINTEXT))) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(set)))
                    .all()
                    .get();
        }
    }
}
