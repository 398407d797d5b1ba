package io.flotilla.console.moves;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.Reassignments;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Previews, starts and cancels the move of one partition. */
public final class PartitionMove {
    private static final String PATH = "/topics/{topic}/partitions/{partition}/move";

    private PartitionMove() {}

    /**
     * What the page shows.
     *
     * @param moving null unless a move is in progress
     * @param preview null until the user has named brokers
     */
    public record Model(
            TopicPartition name,
            TopicDetails.Partition partition,
            List<Balancing.Broker> brokers,
            Reassignments.@Nullable Move moving,
            @Nullable Attempt<Preview> preview) {
        /** Returns the brokers that had a replica before the move in progress, if any. */
        public List<Integer> original() {
            return without(partition.replicas(), moving == null ? List.of() : moving.adding());
        }
    }

    /**
     * What a move would change. The lists hold broker ids.
     *
     * @param down those of the target that are down
     * @param obstacle why the move cannot begin now; empty if it can
     */
    public record Preview(List<Integer> current, List<Integer> target, List<Integer> down, String obstacle) {
        public List<Integer> adding() {
            return without(target, current);
        }

        public List<Integer> removing() {
            return without(current, target);
        }
    }

    public static void addTo(Router router) {
        router.get(PATH, PartitionMove::show);
        router.post(PATH, PartitionMove::start);
        router.post(PATH + "/cancel", PartitionMove::cancel);
    }

    private static Response show(Visit visit) {
        visit.may().requireOnCluster(Operation.ALTER);
        TopicPartition name = partition(visit);
        TopicDetails.Partition partition = new Topics(visit.client()).size(name);
        List<Balancing.Broker> brokers = new Balancing(visit.client()).status().brokers();
        Reassignments.Move moving = new Reassignments(visit.client())
                .inProgress(List.of(name)).stream().findFirst().orElse(null);
        Attempt<Preview> preview = visit.text("to").isBlank()
                ? null
                : Attempt.of(() -> preview(visit, name, partition.replicas(), brokers));
        return visit.page("moves/partition", new Model(name, partition, brokers, moving, preview));
    }

    private static Preview preview(
            Visit visit, TopicPartition name, List<Integer> current, List<Balancing.Broker> brokers) {
        List<Integer> target = target(visit);
        List<Integer> known = brokers.stream().map(Balancing.Broker::id).toList();
        List<Integer> unknown = without(target, known);
        if (!unknown.isEmpty()) {
            throw Refusal.badInput(
                    "There is no broker " + unknown.get(0) + ". The brokers are " + Formats.list(known) + ".");
        }
        List<Integer> up = brokers.stream()
                .filter(Balancing.Broker::alive)
                .map(Balancing.Broker::id)
                .toList();
        return new Preview(
                current,
                target,
                without(target, up),
                new Reassignments(visit.client()).obstacle(name).orElse(""));
    }

    private static Response start(Visit visit) {
        TopicPartition partition = partition(visit);
        List<Integer> target = target(visit);
        // The cluster refuses another number of replicas unless the user has confirmed it.
        boolean resize = !visit.text("confirm").isEmpty();
        if (resize) {
            visit.requireConfirmation(partition.toString());
        }
        new Reassignments(visit.client()).start(Map.of(partition, target), resize);
        return visit.done("/moves", "Moving " + partition + " to brokers " + Formats.list(target) + ".");
    }

    private static Response cancel(Visit visit) {
        TopicPartition partition = partition(visit);
        new Reassignments(visit.client()).cancel(partition);
        return visit.done("/moves", "Cancelled the move of " + partition + ".");
    }

    private static TopicPartition partition(Visit visit) {
        int number = (int) visit.number("partition", 0, Integer.MAX_VALUE)
                .orElseThrow(() -> Refusal.notFound("The address lacks the number of the partition."));
        return new Topics(visit.client())
                .partitions(visit.text("topic"), List.of(number))
                .get(0);
    }

    private static List<Integer> target(Visit visit) {
        List<String> ids = List.of(visit.text("to").strip().split("[,\\s]+", -1));
        if (!ids.stream().allMatch(id -> id.matches("\\d{1,9}"))) {
            throw Refusal.badInput("Name the brokers by their ids with commas between them, such as 1, 2, 4.");
        }
        List<Integer> target = ids.stream().map(Integer::valueOf).toList();
        if (Set.copyOf(target).size() < target.size()) {
            throw Refusal.badInput("Name each broker only once.");
        }
        return target;
    }

    private static List<Integer> without(List<Integer> brokers, List<Integer> others) {
        return brokers.stream().filter(id -> !others.contains(id)).toList();
    }
}
