package io.flotilla.cli.apply;

import io.flotilla.client.ClientException;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The difference between a file and a cluster, and how much of it has been applied. For one thread. */
final class Plan {
    final List<Change> changes = new ArrayList<>();
    /** Reasons why nothing may be applied. */
    final Set<String> problems = new LinkedHashSet<>();
    /** Differences that need another command. */
    final List<String> manual = new ArrayList<>();
    /** What pruning spares. */
    final List<String> kept = new ArrayList<>();

    /** The topics whose added partitions the user must accept. */
    final List<String> splitsKeys = new ArrayList<>();

    /** What the changes delete. */
    Preview preview = Preview.HARMLESS;

    /** How many of the first changes are done. */
    private int applied;

    private @Nullable String failure;

    /** Orders the changes, and has the cluster check each. */
    void validate() {
        changes.sort(Comparator.comparing(Change::step));
        for (Change change : changes) {
            try {
                change.request().send(true);
            } catch (ClientException e) {
                if (e.retriable()) {
                    throw e;
                }
                problems.add(String.valueOf(e.getMessage()));
                if (e.error() == ErrorCode.POLICY_VIOLATION
                        && changes.stream().anyMatch(other -> other.step() == Change.Step.SET_TOPIC_RULES)) {
                    problems.add(
                            "The cluster's present rules judge this file's topics. To loosen them, first apply the topic-rules alone.");
                }
            }
        }
    }

    /** Stops at the first failure, because later steps rely on earlier ones. */
    void apply() {
        try {
            for (Change change : changes) {
                change.request().send(false);
                applied++;
            }
        } catch (ClientException e) {
            failure = String.valueOf(e.getMessage());
        }
    }

    /** The names of the values that these steps set. */
    List<String> namesSetBy(Change.Step... steps) {
        return changes.stream()
                .filter(change -> List.of(steps).contains(change.step()))
                .flatMap(change -> change.details().stream())
                .filter(detail -> detail.to() != null)
                .map(Change.Detail::name)
                .distinct()
                .toList();
    }

    int applied() {
        return applied;
    }

    @Nullable
    String failure() {
        return failure;
    }

    boolean differs() {
        return applied < changes.size() || !manual.isEmpty() || !problems.isEmpty();
    }
}
