package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.Scene.DAY;
import static io.flotilla.client.explain.group.Scene.orders;
import static io.flotilla.wire.message.RebalanceCause.JOINED;
import static io.flotilla.wire.message.RebalanceCause.LEFT;
import static io.flotilla.wire.message.RebalanceCause.PAUSED;
import static io.flotilla.wire.message.RebalanceCause.POLL_INTERVAL;
import static io.flotilla.wire.message.RebalanceCause.REJOINED;
import static io.flotilla.wire.message.RebalanceCause.SESSION_EXPIRED;
import static io.flotilla.wire.message.RebalanceCause.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.explain.group.Conditions.OpenTransaction;
import io.flotilla.client.explain.group.Conditions.Throttle;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.explain.group.GroupExplanation.Step;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.queues.Backlog;
import io.flotilla.wire.message.RebalanceCause;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Each cause, and the healthy groups that look most like it. */
class GroupExplainerTest {
    private static Scene scene() {
        return new Scene();
    }

    private static DynamicTest finds(Kind kind, String words, Scene scene) {
        return dynamicTest(kind + ": " + words, () -> {
            GroupExplanation explanation = scene.explain();
            assertThat(explanation.causes()).as(explanation.toString()).isNotEmpty();
            assertThat(explanation.causes().get(0).kind()).isEqualTo(kind);
            assertThat(explanation.causes().get(0).text()).contains(words);
            assertThat(explanation.causes().get(0).steps()).isNotEmpty();
            assertThat(explanation.keepsUp()).isFalse();
        });
    }

    private static DynamicTest healthy(String name, Scene scene) {
        return dynamicTest(name, () -> assertThat(scene.explain().causes()).isEmpty());
    }

    private static Scene repeating(RebalanceCause cause, int times, long period) {
        Scene scene = scene().healthy("a");
        for (int i = times; i > 0; i--) {
            scene.rebalance(-i * period, cause, "a", -DAY, 1);
        }
        return scene;
    }

    /** Replaces members that joined at one time, one after another. */
    private static Scene deploy(Scene scene, RebalanceCause departure, int members, long joined, long start) {
        for (int i = 0; i < members; i++) {
            long second = start + 4L * i;
            scene.rebalance(second, departure, "old" + i, joined, members - 1);
            scene.rebalance(second + 1, JOINED, "new" + i, second + 1, members);
        }
        return scene;
    }

    @Test
    void aPartitionWithoutAMemberIsNotCalledStuck() {
        GroupExplanation explanation =
                scene().healthy("a").still("", 100, 600, -600).explain();

        assertThat(explanation.causes()).singleElement().satisfies(cause -> {
            assertThat(cause.kind()).isEqualTo(Kind.UNASSIGNED);
            assertThat(cause.text()).contains("orders-1 is assigned to no member", "metadata.max.age.ms");
        });
        assertThat(scene().healthy("a").still("a", 100, 600, -600).explain().causes())
                .extracting(Cause::kind)
                .containsExactly(Kind.STUCK);
        assertThat(scene().healthy("a").still("", 0, 0, -600).explain().keepsUp())
                .isTrue();
    }

    private static Scene share(long ready) {
        return scene().flowing("a", 100, 10, 9_000, 90, 1, 0).with(scene -> {
            scene.type = GroupType.SHARE;
            scene.backlog = new Backlog(Map.of(orders(0), new Backlog.Counts(ready, 0L, 9_000 - ready, 1L)), List.of());
        });
    }

    @TestFactory
    Stream<DynamicTest> namesTheCauseFirst() {
        return Stream.of(
                finds(
                        Kind.PAUSED,
                        "paused it 5 min ago",
                        scene().still("a", 5, 300, -300)
                                .rebalance(-300, PAUSED, "", 0, 1)
                                .with(scene -> scene.paused = true)),
                finds(
                        Kind.NO_LEADER,
                        "orders-1 has no leader",
                        scene().healthy("a").healthy("a").with(scene -> scene.leaderless.add(orders(1)))),
                finds(
                        Kind.NO_MEMBERS,
                        "left 10 min ago",
                        scene().still("", 5, 500, -600).rebalance(-600, LEFT, "a", -DAY, 0)),
                finds(
                        Kind.NO_MEMBERS,
                        "last commit was 3 h",
                        scene().still("", 5, 500, -11_000).with(scene -> scene.commitInterval = 60)),
                finds(
                        Kind.NO_MEMBERS,
                        "no consumer commits",
                        scene().still("", 5, 500, -1).with(scene -> scene.commitInterval = 0)),
                finds(
                        Kind.NO_MEMBERS,
                        "left 2 d",
                        scene().still("", 5, DAY, -2 * DAY).runs(LEFT, 600, DAY, -2 * DAY, 0)),
                finds(
                        Kind.NO_MEMBERS,
                        "left 31 s ago",
                        scene().still("", 5, 90, -90).runs(SESSION_EXPIRED, 9, 10, -20, 0)),
                finds(
                        Kind.REBALANCING,
                        "app (10.0.0.4) keeps missing its poll interval of 5 min",
                        repeating(POLL_INTERVAL, 2, 400)),
                finds(
                        Kind.REBALANCING,
                        "probably missed its poll interval",
                        scene().healthy("a").runs(LEFT, 310, 400, -5, 1)),
                finds(
                        Kind.REBALANCING,
                        "probably restarts",
                        scene().healthy("a").runs(LEFT, 5, 10, -5, 1)),
                finds(
                        Kind.REBALANCING,
                        "orders-0: the group has committed nothing past offset 880",
                        scene().still("", 5, 600, -600).runs(LEFT, 5, 30, -1, 0)),
                finds(
                        Kind.REBALANCING,
                        "left after 2 s",
                        scene().still("", 0, 0, -1).runs(LEFT, 2, 4, -1, 0).with(scene -> scene.seconds = 0)),
                finds(Kind.REBALANCING, "session expired", scene().healthy("a").runs(SESSION_EXPIRED, 50, 60, -5, 1)),
                finds(Kind.REBALANCING, "changing its subscription", repeating(SUBSCRIPTION, 3, 10)),
                finds(Kind.REBALANCING, "subscribe differently", repeating(REJOINED, 6, 10)),
                finds(
                        Kind.REBALANCING,
                        "10 times",
                        deploy(scene().healthy("a"), LEFT, 20, -150, -90).with(scene -> scene.earlierRebalances = 400)),
                finds(
                        Kind.OPEN_TRANSACTION,
                        "of payer-1 holds orders-0 at offset 880, and is 20 s old",
                        scene().still("a", 5, 600, -600)
                                .with(scene -> scene.transactions.add(
                                        new OpenTransaction(orders(0), 880, "payer-1", 20_000L)))),
                finds(
                        Kind.THROTTLED,
                        "consumer_byte_rate=1024 of user=ana",
                        scene().still("a", 5, 600, -600)
                                .with(scene -> scene.throttles.add(
                                        new Throttle("a", "consumer_byte_rate", "user=ana", 1024)))),
                finds(
                        Kind.STUCK,
                        "orders-1 may be stuck: the group has committed nothing past offset 880",
                        scene().healthy("a").still("a", 5, 12, -12)),
                finds(Kind.STUCK, "b (10.0.0.4) reads it", scene().healthy("a").still("b", 5, 840, -1)),
                finds(Kind.STUCK, "application's log", scene().still("a", 5, 60, -60)),
                finds(Kind.STUCK, "offset 100000", scene().flowing("a", 1, 0, 5, 20, 5, 0)),
                finds(
                        Kind.STUCK,
                        "may be stuck",
                        scene().healthy("a").still("a", 5, 12, -12).with(scene -> scene.olderRelease = true)),
                finds(
                        Kind.STUCK,
                        "blocked: no topic",
                        share(0).with(scene -> scene.blocked.add(new BlockedQueue("billing", orders(0), "no topic")))),
                finds(
                        Kind.SKEWED,
                        "orders-2 gets 90%",
                        scene().healthy("a").healthy("b").flowing("c", 180, 50, 9_000, 50, 1, 0)),
                finds(
                        Kind.SLOW,
                        "reads 50 records a second, while 100 arrive. More members would not help",
                        scene().flowing("a", 100, 50, 9_000, 600, 5, 2)),
                finds(Kind.SLOW, "unread records in about 1 h 40 min", scene().flowing("a", 100, 50, 9_000, 600, 1, 0)),
                finds(
                        Kind.SLOW,
                        "it has 1 for 2 partitions",
                        scene().flowing("a", 0, 50, 9_000, 600, 1, 0).still("a", 9_000, 600, -600)),
                finds(Kind.SLOW, "More consumers can help", share(9_000)),
                finds(Kind.DEAD_LETTERS, "20 jobs failed", share(0).with(scene -> scene.deadLetters = 20)),
                finds(Kind.DEAD_LETTERS, "share.dead.letters.keep", share(0).with(scene -> {
                    scene.deadLetters = 20;
                    scene.rejected = 20;
                })));
    }

    @TestFactory
    Stream<DynamicTest> healthyGroupsGetNoCause() {
        String ownTransaction = "billing-" + new UUID(1, 1) + "-1";
        return Stream.of(
                healthy(
                        "a file every 100 s beside a busy partition",
                        scene().flowing("a", 1, 1, 0, 0, 100, -70).healthy("a")),
                healthy("checkpoints every ten minutes", scene().flowing("", 10, 10, 0, 0, 600, -500)),
                healthy("rare commits of old records", scene().flowing("a", 10, 10, 5, DAY, 60, -30)),
                healthy("a quiet topic", scene().still("a", 0, 0, -DAY)),
                healthy("a record after a quiet day", scene().still("a", 1, 12, -DAY)),
                healthy(
                        "a replay that has just begun",
                        scene().still("a", 9_000, DAY, -DAY).rebalance(-9, JOINED, "a", -9, 1)),
                healthy("a backlog that ends soon", scene().flowing("a", 10, 500, 9_000, 600, 1, 0)),
                healthy(
                        "a stopped group with nothing to read",
                        scene().still("", 0, 0, -600).rebalance(-600, LEFT, "a", -DAY, 0)),
                healthy(
                        "a nightly job",
                        scene().still("", 5_000, 40_000, -40_000).runs(LEFT, 600, DAY, -40_000, 0)),
                healthy(
                        "a job that runs each minute",
                        scene().still("", 5, 10, -10).runs(LEFT, 5, 60, -10, 0)),
                healthy("no members, but checkpoints", scene().flowing("", 10, 10, 0, 0, 300, -200)),
                healthy(
                        "the same under an older release",
                        scene().flowing("", 10, 10, 0, 0, 5, 0).with(scene -> scene.olderRelease = true)),
                healthy("a deployment", deploy(scene().healthy("a"), LEFT, 20, -DAY, -90)),
                healthy(
                        "a deployment soon after the start",
                        deploy(scene().healthy("a"), LEFT, 5, -30, -25).with(scene -> scene.watchedSince = -40)),
                healthy("a deployment that kills", deploy(scene().healthy("a"), SESSION_EXPIRED, 5, -DAY, -25)),
                healthy(
                        "a deployment and its rollback",
                        deploy(deploy(scene().healthy("a"), LEFT, 2, -DAY, -60), LEFT, 2, -55, -20)),
                healthy("a loop that has ended", scene().healthy("a").runs(LEFT, 5, 10, -120, 1)),
                healthy("one missed poll interval", repeating(POLL_INTERVAL, 1, 10)),
                healthy("probing rebalances", repeating(REJOINED, 5, 600)),
                healthy("an election", scene().healthy("a").with(scene -> {
                    scene.leaderless.add(orders(0));
                    scene.seconds = 2;
                })),
                healthy(
                        "a quota that costs no lag",
                        scene().healthy("a")
                                .with(scene -> scene.throttles.add(
                                        new Throttle("a", "consumer_byte_rate", "user=ana", 1024)))),
                healthy(
                        "its own young transaction",
                        scene().healthy("a")
                                .still("a", 5, 20, -20)
                                .with(scene -> scene.transactions.add(
                                        new OpenTransaction(orders(1), 880, ownTransaction, 20_000L)))),
                healthy("a queue whose records wait for their delay", share(0)));
    }

    @TestFactory
    Stream<DynamicTest> rareCommitsGetNoCauseWheneverTheyCome() {
        return LongStream.of(5, 30, 60)
                .boxed()
                .flatMap(interval -> LongStream.range(0, interval)
                        .mapToObj(phase -> healthy(
                                "every " + interval + " s, at " + phase,
                                scene().flowing("a", 100, 100, 50, 0, interval, phase)
                                        .flowing("b", 100, 100, 50, 0, interval, phase + 13))));
    }

    @Test
    void aStandstillGetsNoCommandThatSkips() {
        GroupExplanation explanation =
                scene().healthy("a").still("a", 5_121, 840, -840).explain();
        assertThat(explanation.verdict()).isEqualTo("billing is 5,121 records and 14 min behind, and may be stuck.");
        assertThat(explanation.causes().get(0).steps())
                .extracting(Step::command)
                .containsExactly("flotilla consume orders --partition 1 --offset 880 -n 10 --until-end");
    }

    @Test
    void withoutACommitTheGroupMayStillBeAtTheStart() {
        Cause cause = scene().still("a", 5, 840, -840)
                .with(scene -> scene.uncommitted = true)
                .explain()
                .causes()
                .get(0);
        assertThat(cause.text()).contains("has committed nothing there").doesNotContain("880");
        assertThat(cause.details()).containsEntry("offset", 0L);
    }

    @TestFactory
    Stream<DynamicTest> aSlowConsumerIsSlowWheneverItCommits() {
        return LongStream.range(0, 50)
                .boxed()
                .flatMap(phase -> Stream.of(
                                scene().flowing("a", 30, 10, 20_000, 600, 50, phase),
                                scene().flowing("a", 15, 10, 9_000, 600, 50, phase)
                                        .flowing("a", 15, 0, 9_000, 600, 50, phase))
                        .map(scene -> finds(Kind.SLOW, "reads 10 records a second, while 30 arrive", scene)));
    }

    @Test
    void oneMembersGainHidesNoOthersLoss() {
        GroupExplanation explanation = scene().flowing("a", 30, 500, 9_000, 600, 1, 0)
                .flowing("b", 30, 10, 9_000, 600, 1, 0)
                .explain();
        assertThat(explanation.outlook()).isEqualTo("is not catching up");
        assertThat(explanation.causes().get(0).text()).contains("b (10.0.0.4) reads 10 records a second, while 30");
    }

    @Test
    void commitsAroundARestartShowNoPace() {
        assertThat(scene().flowing("a", 30, 10, 20_000, 600, 50, 5)
                        .rebalance(-9, JOINED, "a", -9, 1)
                        .explain()
                        .outlook())
                .isEqualTo("has not committed often enough to show its pace");
    }

    @Test
    void oneSampleSettlesOnlyAGroupWithoutLag() {
        assertThat(scene().healthy("a").with(scene -> scene.seconds = 0).explain())
                .isEqualTo(new GroupExplanation("billing keeps up.", "keeps up", List.of(), List.of(), true, true));
        assertThat(scene().still("a", 5, 600, -600)
                        .with(scene -> scene.seconds = 0)
                        .explain()
                        .isFinal())
                .isFalse();
    }

    @Test
    void anOlderCoordinatorIsNamedAsAGap() {
        assertThat(scene().healthy("a")
                        .with(scene -> scene.olderRelease = true)
                        .explain()
                        .notes())
                .singleElement()
                .asString()
                .contains("older release");
    }

    @Test
    void aGroupIdStaysOneArgument() {
        assertThat(resume("it's $(a) b")).containsExactly("flotilla group resume 'it'\\''s $(a) b'");
        assertThat(resume("--help")).containsExactly("flotilla group resume -- --help");
        assertThat(resume("@file")).containsExactly("flotilla group resume @@file");
        assertThat(resume("two\nlines")).isEmpty();
    }

    private static List<String> resume(String id) {
        Cause cause = scene().with(scene -> {
                    scene.id = id;
                    scene.paused = true;
                })
                .explain()
                .causes()
                .get(0);
        return cause.steps().stream().map(Step::command).toList();
    }
}
