package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.GroupAudit.Pause;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.message.FirstOffsets;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Pauses and resumes one of the shop's groups. {@link Pause#COMMAND} mirrors the writes of {@code GroupPause}, whose blocking client cannot
 * run in virtual time. On the admin's loop.
 */
record PauseCommand(Stage stage, Admin admin, ShopGroup group) {

    /** Returns the request that changes only the setting, which is all that a share group needs. */
    static IncrementalAlterConfigsRequest setting(String group, boolean paused) {
        return ConfigRequests.group(group, Map.of("paused", String.valueOf(paused)));
    }

    /** Pauses the group as Kafka's admin API does. */
    void startBySetting(Runnable paused, Runnable refused) {
        group.audit().pausing(partitions());
        set(Pause.ADMIN_API, paused, refused);
    }

    /** Runs the command until it succeeds. Brokers refuse it if a member has used one of its starts before the pause. */
    void start(Runnable paused) {
        setStarts(
                group.audit()::pausing,
                starts -> set(
                        Pause.COMMAND,
                        () -> admin.awaitPause(group.name(), () -> pin(starts, paused)),
                        () -> start(paused)));
    }

    /** Gives the group a start wherever it has no position. */
    void setStarts(Runnable done) {
        setStarts(_ -> {}, _ -> done.run());
    }

    private void setStarts(Consumer<List<Partition>> beforeCommit, Consumer<Map<Partition, Long>> done) {
        List<Partition> partitions = partitions();
        Map<Partition, Long> starts = new TreeMap<>();
        for (Partition partition : partitions) {
            admin.findEnds(partition, (start, _) -> {
                starts.put(partition, start);
                if (starts.size() == partitions.size()) {
                    beforeCommit.accept(partitions);
                    pin(starts, () -> done.accept(starts));
                }
            });
        }
    }

    void resume(Runnable resumed) {
        admin.configure(setting(group.name(), false), () -> {
            stage.world().note("the operator has resumed " + group.name());
            group.audit().resumed();
            resumed.run();
        });
    }

    private List<Partition> partitions() {
        return Stream.of(Shop.EVENTS, Shop.NEW_EVENTS)
                .flatMap(topic -> stage.oracle().partitions(topic).stream())
                .toList();
    }

    private void pin(Map<Partition, Long> starts, Runnable done) {
        group.audit().pinning(starts.keySet());
        admin.commit(group.name(), FirstOffsets.MEMBER_ID, starts, () -> {
            // A consumer that started meanwhile may have come before the commit.
            group.audit().pinning(starts.keySet());
            done.run();
        });
    }

    private void set(Pause kind, Runnable paused, Runnable refused) {
        admin.configureUnlessRefused(
                setting(group.name(), true),
                () -> {
                    stage.world().note("the operator has paused " + group.name() + " by " + kind);
                    group.audit().paused(kind);
                    paused.run();
                },
                () -> {
                    stage.world().note("the brokers refuse to pause " + group.name());
                    group.audit().refused();
                    refused.run();
                });
    }
}
