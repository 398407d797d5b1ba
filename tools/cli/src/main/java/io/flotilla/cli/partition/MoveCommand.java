package io.flotilla.cli.partition;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.PartitionName;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Reassignments;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla partition move}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "move",
        description = {
            "Move a partition's replicas to other brokers, or cancel its move.",
            "The partition stays available. New replicas catch up before old ones leave.",
            "The balancer then leaves the partition where you put it."
        })
public final class MoveCommand implements Runnable {
    private static final long POLL_MS = 250;
    private static final int POLLS_PER_REPORT = 20;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC-N", description = "The partition, such as orders-0.")
    private PartitionName name;

    @Option(
            names = "--to",
            paramLabel = "ID",
            split = ",",
            description = "All brokers that will have a replica. The first is the preferred leader.")
    private List<Integer> brokers = new ArrayList<>();

    @Option(names = "--resize", description = "Allow --to to change the number of replicas.")
    private boolean resize;

    @Option(names = "--cancel", description = "Go back to the brokers that it had before the move.")
    private boolean cancel;

    @Option(names = "--wait", description = "Return only when the move has finished.")
    private boolean wait;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(cancel == brokers.isEmpty(), "Give exactly one of --to, --cancel.");
        usage.require(Set.copyOf(brokers).size() == brokers.size(), "--to names a broker twice");
        try (KafkaClient client = cluster.connect()) {
            TopicPartition partition = new Topics(client)
                    .partitions(name.topic(), List.of(name.number()))
                    .get(0);
            if (cancel) {
                new Reassignments(client).cancel(partition);
                spec.commandLine().getOut().println("Cancelled the move of " + partition);
            } else {
                Optional<String> obstacle = new Reassignments(client).obstacle(partition);
                new Reassignments(client).start(Map.of(partition, brokers), resize);
                obstacle.ifPresent(text -> spec.commandLine().getErr().println("warning: " + text));
                spec.commandLine().getOut().println("Moving " + partition + " to brokers " + Listing.text(brokers));
            }
            if (wait) {
                await(client, List.of(partition), spec.commandLine());
            }
        }
    }

    /** Waits until none of the partitions moves, and reports every few seconds what is left. */
    public static void await(KafkaClient client, Collection<TopicPartition> partitions, CommandLine command) {
        Reassignments reassignments = new Reassignments(client);
        for (long polls = 1; ; polls++) {
            List<Reassignments.Move> left = reassignments.inProgress(partitions);
            if (left.isEmpty()) {
                command.getOut().println("Finished");
                return;
            }
            if (polls % POLLS_PER_REPORT == 0) {
                command.getErr()
                        .printf(
                                "%d of %s still moving; `flotilla partition explain %s` shows how far one is%n",
                                left.size(),
                                Amounts.count(partitions.size(), "partition"),
                                left.get(0).partition());
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandException("interrupted; the move goes on");
            }
        }
    }
}
