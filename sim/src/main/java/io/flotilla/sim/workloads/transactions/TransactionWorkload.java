package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Two transactional producers that write to a plain and a compacted topic, and a {@link Copier} from the first to the second. The work is
 * finished when each has committed after the faults, and no coordinator has a transaction in progress.
 */
@NullMarked
public final class TransactionWorkload implements Workload {
    static final String PLAIN = "orders";
    public static final List<String> TOPICS = List.of(PLAIN, KeyedRecords.TRANSACTIONAL_TOPIC);

    private static final int PRODUCERS = 2;
    private static final long TIMEOUT_MS = 2_500;
    private static final long POLL_MS = 100;
    private static final ListTransactionsRequest IN_PROGRESS = ListTransactionsRequest.builder()
            .stateFilters(List.of("Ongoing", "PrepareCommit", "PrepareAbort"))
            .build();

    private final SimClient client;
    private final int brokers;
    private final List<TransactionalApplication> applications = new ArrayList<>();

    /** How many brokers in a row have listed no transaction while all applications were finished. */
    private int quietBrokers;

    private String listed = "no broker was asked yet";
    private boolean polling;

    public TransactionWorkload(TransactionalApplication.Context context, int partitionsEach) {
        this.client = context.clients().apply("transactions");
        this.brokers = context.brokers();
        List<Partition> partitions = TOPICS.stream()
                .flatMap(topic -> IntStream.range(0, partitionsEach).mapToObj(number -> new Partition(topic, number)))
                .toList();
        for (int i = 1; i <= PRODUCERS; i++) {
            applications.add(new TransactionalApplication(
                    "writer" + i,
                    context,
                    (own, directory) ->
                            new RandomWrites(partitions, own.process().newGenerator())));
        }
        Partition input = new Partition(PLAIN, 0);
        Partition output = new Partition(KeyedRecords.TRANSACTIONAL_TOPIC, 0);
        applications.add(new TransactionalApplication(
                "copier",
                context,
                (own, directory) -> new Copier(
                        own,
                        context.history(),
                        directory,
                        context.oracle(),
                        input,
                        output,
                        1,
                        GroupStart.Reset.EARLIEST)));
    }

    @Override
    public void start() {
        applications.forEach(TransactionalApplication::start);
    }

    @Override
    public void conclude() {
        applications.forEach(TransactionalApplication::conclude);
        quietBrokers = 0;
        if (!polling) {
            polling = true;
            client.after(0, () -> poll(1));
        }
    }

    private void poll(int broker) {
        if (quietBrokers >= brokers || unfinishedApplication() != null) {
            quietBrokers = unfinishedApplication() == null ? quietBrokers : 0;
            client.after(POLL_MS, () -> poll(broker));
            return;
        }
        client.call(broker, IN_PROGRESS, ListTransactionsResponse.class, TIMEOUT_MS, response -> {
            boolean quiet = response != null
                    && response.errorCode() == ErrorCode.NONE.code()
                    && response.transactionStates().isEmpty();
            quietBrokers = quiet ? quietBrokers + 1 : 0;
            listed = quiet ? listed : "broker " + broker + " lists " + response;
            client.after(quiet ? 0 : POLL_MS, () -> poll(broker % brokers + 1));
        });
    }

    @Override
    public @Nullable String unfinished() {
        String application = unfinishedApplication();
        if (application != null) {
            return application;
        }
        return quietBrokers >= brokers ? null : "transactions are still in progress: " + listed;
    }

    @Override
    public @Nullable String unfinishedWithMajority() {
        return unfinishedApplication();
    }

    private @Nullable String unfinishedApplication() {
        return applications.stream()
                .map(TransactionalApplication::unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
