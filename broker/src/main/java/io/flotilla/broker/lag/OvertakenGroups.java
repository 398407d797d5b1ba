package io.flotilla.broker.lag;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupActivity;
import io.flotilla.broker.lag.CommitReader.Scope;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.DescribeExpiredResponse.Loss;
import io.flotilla.wire.message.MeasureLagResponse.Extent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Finds this broker's groups whose offsets lie before their partitions' log starts. It stores nothing, asks for each partition's bounds
 * once, and reads no log. Thread-safe.
 */
public final class OvertakenGroups {
    /** A health check waits for the search. */
    private static final long TIMEOUT_MS = 2_000;

    /** Bounds a response. The most recently used groups come first. */
    private static final int MAX_LOSSES = 100;

    private final CommitReader reader;
    private final LagProbe probe;
    private final EventLoop loop;

    public OvertakenGroups(CommitReader reader, LagProbe probe, EventLoop loop) {
        this.reader = reader;
        this.probe = probe;
        this.loop = loop;
    }

    /** Never fails: leaves out the groups whose coordinator loads, and the partitions whose leader does not answer in time. */
    CompletableFuture<List<Loss>> find() {
        Search search = new Search();
        CompletableFuture<Boolean> ended = reader.list()
                .thenCompose(groups -> reader.read(
                        groups.stream()
                                .map(GroupActivity::groupId)
                                .filter(CommitReader::isApplication)
                                .toList(),
                        Scope.COMMITS,
                        search::add))
                .handle((done, failure) -> true);
        return Futures.orElse(ended, false, loop, TIMEOUT_MS).thenApplyAsync(inTime -> search.losses(), loop);
    }

    /** Takes one slice of groups at a time. Its results belong to the loop. */
    private final class Search {
        private final Set<PartitionId> asked = new HashSet<>();
        private final Map<PartitionId, Extent> logs = new HashMap<>();
        private final Map<List<String>, Loss> losses = new LinkedHashMap<>();

        CompletableFuture<Void> add(List<Commit> commits) {
            Set<PartitionId> unknown = commits.stream()
                    .map(commit -> commit.position().partition())
                    .filter(asked::add)
                    .collect(Collectors.toSet());
            return probe.extents(unknown).thenAcceptAsync(extents -> compare(commits, extents), loop);
        }

        private void compare(List<Commit> commits, Map<PartitionId, Extent> extents) {
            logs.putAll(extents);
            for (Commit commit : commits) {
                Position position = commit.position();
                Extent log = logs.get(position.partition());
                List<String> key = List.of(commit.group(), commit.topic());
                if (log != null
                        && position.offset() < log.startOffset()
                        && (losses.size() < MAX_LOSSES || losses.containsKey(key))) {
                    // A share group continues at the log start.
                    long willSkip = position.shareGroup().isEmpty() ? log.endOffset() - log.startOffset() : 0;
                    losses.merge(
                            key,
                            new Loss(
                                    commit.group(), commit.topic(), 0, log.startOffset() - position.offset(), willSkip),
                            (a, b) -> new Loss(
                                    a.groupId(), a.topic(), 0, a.deleted() + b.deleted(), a.willSkip() + b.willSkip()));
                }
            }
        }

        List<Loss> losses() {
            return List.copyOf(losses.values());
        }
    }
}
