package io.flotilla.broker.replica;

import io.flotilla.broker.env.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Stands in for the group coordinators, which {@link TestCluster} lacks. */
final class ScriptedReaders implements PartitionReaders {
    final Map<String, Long> positions = new TreeMap<>();
    final List<String> expired = new ArrayList<>();

    /** Answers wait for it. */
    CompletableFuture<Void> available = Futures.done();

    int questions;

    @Override
    public CompletableFuture<Positions> positions(ReplicaView replica, long dueOffset) {
        questions++;
        return available.thenApply(nothing -> new Positions(new TreeMap<>(positions), Long.MAX_VALUE, 0));
    }

    @Override
    public void expiredUnread(ReplicaView replica, String group, long from, long to) {
        expired.add(group + " " + from + ".." + to);
    }
}
