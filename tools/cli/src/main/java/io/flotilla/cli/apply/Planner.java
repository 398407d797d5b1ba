package io.flotilla.cli.apply;

import io.flotilla.client.connection.KafkaClient;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares a file with a cluster. It changes nothing. */
final class Planner {
    final KafkaClient client;
    final LiveCluster cluster;
    final Definitions file;
    final Plan plan = new Plan();

    private final Set<Kind> pruned;
    private final Scope scope;

    /** @param scope narrows pruning, as the file's own scope does */
    Planner(KafkaClient client, Definitions file, Set<Kind> pruned, Scope scope) {
        this.client = client;
        this.cluster = new LiveCluster(client);
        this.file = file;
        this.pruned = pruned;
        this.scope = scope;
    }

    /** Returns a validated plan. */
    Plan plan(boolean allowsLockout) {
        TopicDifference topics = new TopicDifference(this);
        topics.add();
        // A file of topics needs no rights on the cluster.
        if (!file.acls().isEmpty() || prunes(Kind.ACLS)) {
            new AclDifference(this, allowsLockout).add();
        }
        if (!file.quotas().isEmpty() || prunes(Kind.QUOTAS)) {
            new QuotaDifference(this).add();
        }
        new GroupDifference(this).add();
        if (file.topicRules() != null) {
            TopicRulesSection.difference(client, file.topicRules()).ifPresent(plan.changes::add);
        }
        plan.validate();
        if (plan.problems.isEmpty()) {
            topics.checkTotals();
        }
        return plan;
    }

    boolean prunes(Kind kind) {
        return pruned.contains(kind);
    }

    boolean seesAllTopics() {
        return cluster.seesAllTopics(scope.prefixes().isEmpty() ? file.scope() : scope);
    }

    /** Whether to delete something that the file lacks. If the file is no ground for that, the plan gets a problem instead. */
    boolean mayPrune(Kind kind, Predicate<Scope> isCovered) {
        if (!prunes(kind) || !isCovered.test(scope) || !isCovered.test(file.scope())) {
            return false;
        }
        // One team's entries are no ground for deleting all of another's.
        Optional<Scope> empty = Stream.concat(
                        Stream.of(new Scope(List.of())), file.parts().stream().filter(isCovered))
                .filter(part -> !file.hasAny(kind, part))
                .findFirst();
        if (file.incomplete().contains(kind)) {
            plan.problems.add("--prune %s: the file's %s are marked incomplete; export it as a user who may see all"
                    .formatted(kind, kind));
            return false;
        }
        empty.ifPresent(part ->
                plan.problems.add("--prune %s: the file has no %s%s, so all would be deleted; add those to keep"
                        .formatted(kind, kind, part.prefixes().isEmpty() ? "" : " in the scope " + part.prefixes())));
        return empty.isEmpty();
    }
}
