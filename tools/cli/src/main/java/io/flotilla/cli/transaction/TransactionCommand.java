package io.flotilla.cli.transaction;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.PartitionName;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Transactions;
import io.flotilla.client.admin.Transactions.Open;
import io.flotilla.client.admin.Transactions.Transaction;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla transaction}. */
@NullMarked
@Command(
        name = "transaction",
        description = "List, describe and abort transactions.",
        synopsisSubcommandLabel = "COMMAND")
public final class TransactionCommand implements Runnable {
    private static final String JSON = "Print JSON, for programs.";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    @Override
    public void run() {
        throw usage("Say what to do: list, describe or abort.");
    }

    @Command(name = "list", description = "List the transactional ids, or the open transactions of one partition.")
    void list(
            @Mixin BootstrapOption cluster,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            split = ",",
                            description = "Only ids in these states, such as Ongoing.")
                    @Nullable
                    List<String> states,
            @Option(
                            names = "--partition",
                            paramLabel = "TOPIC-N",
                            description = "List the transactions that are open in this partition, oldest first."
                                    + " One without a transactional id is hanging.")
                    @Nullable
                    PartitionName partition,
            @Option(names = "--json", description = JSON) boolean json) {
        if (states != null && partition != null) {
            throw usage("--state and --partition exclude each other");
        }
        List<String> filter =
                states == null ? List.of() : states.stream().map(this::state).toList();
        try (KafkaClient client = cluster.connect()) {
            if (partition == null) {
                listIds(new Transactions(client), filter, json);
            } else {
                listOpen(new Transactions(client), new TopicPartition(partition.topic(), partition.number()), json);
            }
        }
    }

    private String state(String name) {
        return Transactions.STATES.stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        usage("--state: '" + name + "' is not a state; use " + String.join(", ", Transactions.STATES)));
    }

    private void listIds(Transactions transactions, List<String> states, boolean json) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Transactions.Listed listed : transactions.list(states, List.of())) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("transactionalId", listed.id());
            row.put("state", listed.state());
            row.put("producerId", listed.producerId());
            row.put("coordinator", listed.coordinator());
            rows.add(row);
        }
        print(rows, new Table("TRANSACTIONAL-ID", "STATE", "PRODUCER-ID", "COORDINATOR"), json);
    }

    private void listOpen(Transactions transactions, TopicPartition partition, boolean json) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Open open : transactions.open(partition)) {
            Transaction owner = transactions.owner(partition, open.producerId()).orElse(null);
            if (owner == null && !transactions.open(partition).contains(open)) {
                continue; // It ended between the two requests.
            }
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("startOffset", open.startOffset());
            row.put("producerId", open.producerId());
            row.put("producerEpoch", open.producerEpoch());
            row.put("transactionalId", owner == null ? null : owner.id());
            row.put("state", owner == null ? "Hanging" : owner.state());
            rows.add(row);
        }
        print(rows, new Table("START-OFFSET", "PRODUCER-ID", "EPOCH", "TRANSACTIONAL-ID", "STATE"), json);
    }

    private void print(List<Map<String, @Nullable Object>> rows, Table table, boolean json) {
        if (json) {
            out().println(Json.of(rows));
            return;
        }
        for (Map<String, @Nullable Object> row : rows) {
            table.row(row.values().stream()
                    .map(cell -> Objects.toString(cell, "-"))
                    .toArray());
        }
        table.print(out());
    }

    @Command(name = "describe", description = "Show the state of a transactional id, and its open transaction.")
    void describe(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "ID", description = "The transactional id.") String id,
            @Option(names = "--json", description = JSON) boolean json) {
        Transaction found;
        try (KafkaClient client = cluster.connect()) {
            found = find(new Transactions(client), id);
        }
        List<String> partitions =
                found.partitions().stream().map(TopicPartition::toString).toList();
        boolean started = found.isOpen() && found.startTimeMs() >= 0;
        if (json) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("transactionalId", id);
            fields.put("state", found.state());
            fields.put("producerId", found.producerId());
            fields.put("producerEpoch", found.producerEpoch());
            fields.put("coordinator", found.coordinator());
            fields.put("timeoutMs", found.timeoutMs());
            fields.put("startTimeMs", started ? found.startTimeMs() : null);
            fields.put("partitions", partitions);
            out().println(Json.of(fields));
            return;
        }
        Table table = new Table("Transactional id", id);
        table.row("State", found.state());
        table.row("Producer id", found.producerId());
        table.row("Producer epoch", found.producerEpoch());
        table.row("Coordinator", "broker " + found.coordinator());
        table.row("Timeout", found.timeoutMs() + " ms");
        table.row("Open since", started ? Instant.ofEpochMilli(found.startTimeMs()) : "-");
        table.row("Partitions", partitions.isEmpty() ? "-" : String.join(", ", partitions));
        table.print(out());
    }

    @Command(
            name = "abort",
            description = {
                "Abort the ongoing transaction of a transactional id, and fence its producer.",
                "With --partition and --start-offset instead of an id, abort a hanging transaction: one that is open in"
                        + " the partition although no coordinator knows it."
            })
    void abort(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "ID", arity = "0..1", description = "The transactional id.") @Nullable String id,
            @Option(names = "--partition", paramLabel = "TOPIC-N", description = "Where the transaction hangs.")
                    @Nullable
                    PartitionName partition,
            @Option(
                            names = "--start-offset",
                            paramLabel = "N",
                            description = "Its first offset, as `flotilla transaction list --partition` shows it.")
                    @Nullable
                    Long startOffset,
            @Option(names = "--yes", description = Confirmation.HELP) boolean yes) {
        if (id != null && partition == null && startOffset == null) {
            try (KafkaClient client = cluster.connect()) {
                abortOngoing(
                        new Transactions(client),
                        id,
                        preview -> cluster.confirmation(client).require(preview, yes));
            }
        } else if (id == null && partition != null && startOffset != null) {
            try (KafkaClient client = cluster.connect()) {
                abortHanging(
                        new Transactions(client),
                        new TopicPartition(partition.topic(), partition.number()),
                        startOffset,
                        preview -> cluster.confirmation(client).require(preview, yes));
            }
        } else {
            throw usage("Name either a transactional id, or --partition and --start-offset.");
        }
    }

    private void abortOngoing(Transactions transactions, String id, Consumer<Preview> confirm) {
        Transaction found = find(transactions, id);
        if (!found.state().equals(Transactions.ONGOING)) {
            String why = found.isOpen()
                    ? "the transaction of " + id + " is decided, and its coordinator is writing the markers"
                    : id + " has no open transaction";
            throw new CommandException(why + " (state " + found.state() + ")");
        }
        confirm.accept(found.previewAbort());
        // While the user decides, the producer may begin another transaction.
        if (find(transactions, id).startTimeMs() != found.startTimeMs()) {
            throw new CommandException(
                    "nothing was changed: that transaction has ended, and " + id + " has begun another");
        }
        transactions.fence(found);
        // The producer may have committed between the two requests.
        out().println("Fenced the producer of " + id + " and aborted what it had not committed.");
    }

    private void abortHanging(
            Transactions transactions, TopicPartition partition, long startOffset, Consumer<Preview> confirm) {
        // A marker in one partition alone would tear a transaction that its coordinator goes on to commit.
        Transaction owner = transactions
                .owner(partition, openAt(transactions, partition, startOffset).producerId())
                .orElse(null);
        if (owner != null) {
            throw new CommandException(
                    ("the transaction at offset %d of %s is not hanging: it belongs to %s (state %s);"
                                    + " `flotilla transaction abort %3$s` aborts an ongoing one in all its partitions")
                            .formatted(startOffset, partition, owner.id(), owner.state()));
        }
        confirm.accept(Preview.of("Consumers with read_committed skip the records of the transaction at offset "
                + startOffset + " of " + partition + "."));
        // Asks the leader again: the transaction may have had no owner because it has just ended.
        transactions.writeAbortMarker(partition, openAt(transactions, partition, startOffset));
        out().println("Aborted the transaction at offset " + startOffset + " of " + partition + ".");
    }

    private static Open openAt(Transactions transactions, TopicPartition partition, long startOffset) {
        return transactions.open(partition).stream()
                .filter(open -> open.startOffset() == startOffset)
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        "no open transaction starts at offset %d of %s; `flotilla transaction list --partition %2$s` lists the open ones"
                                .formatted(startOffset, partition)));
    }

    private static Transaction find(Transactions transactions, String id) {
        return transactions
                .describe(id)
                .orElseThrow(() -> new CommandException(
                        "no transactional id " + id + "; `flotilla transaction list` lists the known ones"));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
