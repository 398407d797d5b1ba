package io.flotilla.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.GroupPlugins;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random histories of share groups, compacted at random, replay to the groups that wrote them. */
class ShareGroupReplayTest {
    private static final List<String> GROUPS = List.of("g", "h");
    private static final List<String> TOPICS = List.of("a", "b", "missing");
    private static final ShareRules RULES = new ShareRules(
            new GroupConfigs(BrokerConfig.of(Map.of("node.id", "0", "controller.quorum.voters", "0@127.0.0.1:9092"))),
            10,
            new Metrics().counter("rebalances", "Assignments"));

    private final TestLoop loop = new TestLoop();
    private final TestMetadata metadata = new TestMetadata();
    private final Random random = new Random(1);
    private final MachineHost<GroupMachine> host =
            new MachineHost<>("offsets-0", (term, timers, maxBatchBytes) -> newMachine(timers), loop);
    private final TestPartition log = new TestPartition(loop, host);

    @Test
    void everyCompactionOfEveryPrefixGivesTheSameGroups() {
        metadata.addTopic("a", 2);
        metadata.addTopic("b", 3);
        log.lead();
        Set<Integer> sizesSeen = new HashSet<>();
        for (int step = 0; step < 400; step++) {
            act(GROUPS.get(random.nextInt(GROUPS.size())), "m" + random.nextInt(4));
            loop.advance(random.nextInt(40) == 0 ? 50_000 : random.nextInt(1_000));

            GroupMachine replayed = newMachine(null);
            compacted().forEach(replayed::replay);
            List<ShareGroupDescribeResponse.Group> groups =
                    submit(machine -> Outcome.read(describe(machine))).join();
            assertThat(describe(replayed)).as("step %d", step).isEqualTo(groups);
            sizesSeen.add(groups.size());
        }
        assertThat(sizesSeen).contains(1, 2);
    }

    /** Its progress is with the share coordinator, so it never has offsets here. */
    @Test
    void aGroupWithoutMembersNeverExpires() {
        log.lead();
        assertThat(heartbeat("g", 0)).isCompleted();
        assertThat(heartbeat("g", -1)).isCompleted();
        loop.advance(600_000);

        assertThat(submit(machine -> Outcome.read(describe(machine))).join()).hasSize(1);
    }

    @Test
    @Tag("full")
    void aCoordinatorAtItsLimitTakesANewGroupOnlyOnceAnotherIsDeleted() {
        log.lead();
        for (int i = 0; i < ShareGroups.MAX_GROUPS; i++) {
            assertThat(heartbeat("g" + i, 0)).isCompleted();
        }
        assertThatThrownBy(heartbeat("new", 0)::join).hasMessageContaining("Delete those that are no longer used");
        assertThat(heartbeat("g0", 0)).isCompleted();

        assertThat(heartbeat("g0", -1)).isCompleted();
        assertThat(submit(machine -> machine.delete("g0"))).isCompletedWithValue(ErrorCode.NONE);
        assertThat(heartbeat("new", 0)).isCompleted();
    }

    private CompletableFuture<?> heartbeat(String group, int epoch) {
        ShareGroupHeartbeatRequest request = new ShareGroupHeartbeatRequest(group, "m", epoch, null, TOPICS);
        return submit(machine -> machine.type(ShareGroups.class).heartbeat(request, "client", "/host", true));
    }

    /** Refusals are part of the history. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void act(String group, String member) {
        List<String> topics =
                TOPICS.stream().filter(topic -> random.nextBoolean()).toList();
        int dice = random.nextInt(5);
        if (dice == 0) {
            submit(machine -> machine.delete(group));
        } else {
            ShareGroupHeartbeatRequest request =
                    new ShareGroupHeartbeatRequest(group, member, dice < 3 ? -1 : 0, null, topics);
            submit(machine -> machine.type(ShareGroups.class).heartbeat(request, "client", "/host", true));
        }
    }

    /** Drops records that a later one replaces, and some tombstones that have nothing left before them. */
    private List<Record> compacted() {
        List<Record> records = log.records();
        Map<ByteBuf, Long> newest = new HashMap<>();
        records.forEach(record -> newest.put(record.key(), record.offset()));
        Set<ByteBuf> keptKeys = new HashSet<>();
        List<Record> kept = new ArrayList<>();
        for (Record record : records) {
            boolean needed = newest.get(record.key()) == record.offset()
                    && (record.value() != null || keptKeys.contains(record.key()));
            if (needed || random.nextInt(4) == 0) {
                keptKeys.add(record.key());
                kept.add(record);
            }
        }
        return kept;
    }

    private static List<ShareGroupDescribeResponse.Group> describe(GroupMachine machine) {
        ShareGroups groups = machine.type(ShareGroups.class);
        return groups.groupIds().stream()
                .map(id -> groups.describe(id).response())
                .toList();
    }

    private <R> CompletableFuture<R> submit(Function<GroupMachine, Outcome<R>> command) {
        CompletableFuture<R> result = host.submit(command);
        loop.advance(0);
        return result;
    }

    private GroupMachine newMachine(Timers timers) {
        GroupPlugins plugins = new GroupPlugins(
                metadata::image,
                Futures::done,
                Runnable::run,
                Recoveries.NONE,
                LogBounds.NONE,
                List.of(context -> new ShareGroups(context, RULES, id -> CompletableFuture.completedFuture(null))));
        return new GroupMachine(
                new GroupSettings(6_000, 300_000, 10, 0, () -> 60_000, () -> false, 60_000, 100),
                loop,
                null,
                timers,
                () -> 1 << 20,
                TestMemory.create(loop),
                plugins);
    }
}
