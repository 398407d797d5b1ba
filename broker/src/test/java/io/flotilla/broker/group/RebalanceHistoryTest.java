package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.group.history.RebalanceLog;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import io.flotilla.wire.message.DescribeGroupHistoryResponse.Rebalance;
import io.flotilla.wire.message.RebalanceCause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the coordinator remembers of a classic group's rebalances, and what that costs. */
class RebalanceHistoryTest {
    private final GroupBed bed = new GroupBed();

    private DescribeGroupHistoryResponse history() {
        return bed.ask(machine -> machine.describeHistory(GROUP, topic -> !topic.equals("secret")));
    }

    private Client member() {
        Client client = bed.client("t");
        bed.stabilize(client);
        return client;
    }

    @Test
    void keepsTheLastTenAndCountsAll() {
        for (int i = 0; i < 8; i++) {
            member().leave();
        }
        assertThat(history().rebalanceCount()).isEqualTo(16);
        assertThat(history().rebalances()).hasSize(10).last().satisfies(last -> {
            assertThat(last.cause()).isEqualTo("LEFT");
            assertThat(last.clientId()).isEqualTo("client");
            assertThat(last.members()).isZero();
            assertThat(last.timeMs() - last.joinedMs()).isEqualTo(2 * GroupBed.DELAY_MS);
        });
        assertThat(history().emptySinceMs()).isEqualTo(bed.loop.millis());
    }

    @Test
    void aClientsReasonIsShortenedAndNamesAMissedPollInterval() {
        Client client = member();
        String reason = "consumer poll timeout has expired." + "😀".repeat(10_000);
        bed.ask(machine -> machine.leave(GROUP, List.of(client.identity()), reason));
        Rebalance last = history().rebalances().get(1);
        assertThat(last.cause()).isEqualTo("POLL_INTERVAL");
        assertThat(last.reason()).hasSizeLessThan(210).endsWith("😀...");
    }

    @Test
    void aSessionThatExpiresDuringARebalanceReplacesTheJoinThatBeganIt() {
        Client crashed = member();
        Client restarted = bed.client("t");
        var join = restarted.join();
        bed.loop.advance(GroupBed.SESSION_MS + 1);
        restarted.joined(join);
        assertThat(history().rebalances()).extracting(Rebalance::cause).containsExactly("JOINED", "SESSION_EXPIRED");
        assertThat(history().rebalances().get(1).memberId()).isEqualTo(crashed.id);
    }

    @Test
    void tellsAnotherSubscriptionFromAPlainRejoin() {
        Client client = member();
        bed.stabilize(client);
        client.protocols = List.of(new Protocol("range", GroupBed.subscription("other")));
        bed.stabilize(client);
        assertThat(history().rebalances())
                .extracting(Rebalance::cause)
                .containsExactly("JOINED", "REJOINED", "SUBSCRIPTION");
    }

    @Test
    void showsTheCommitsOfOnlyTheTopicsThatTheCallerMayDescribe() {
        Client client = member();
        client.commit("secret", 1);
        client.commit("t", 1);
        bed.loop.advance(2_000);
        client.commit("t", 1);
        assertThat(history().commits()).singleElement().satisfies(topic -> {
            assertThat(topic.name()).isEqualTo("t");
            assertThat(topic.partitions().get(0).timeMs()).isEqualTo(bed.loop.millis());
        });
        assertThat(history().commitIntervalMs()).isEqualTo(2_000);
    }

    @Test
    void showsTheDistanceBetweenTwoCommitsAndIgnoresADuplicate() {
        Client client = member();
        client.commit("t", 100);
        bed.loop.advance(2_000);
        client.commit("t", 600);
        client.commit("t", 600);
        assertThat(history().commits().get(0).partitions())
                .containsExactly(new DescribeGroupHistoryResponse.Partition(0, bed.loop.millis(), 500, 2_000));

        bed.loop.advance(2_000);
        client.commit("t", 600);
        assertThat(history().commits().get(0).partitions().get(0).advance()).isZero();
    }

    @Test
    void aNewCoordinatorSaysSinceWhenItWatches() {
        member();
        bed.failOver();
        assertThat(history().rebalances()).isEmpty();
        assertThat(history().watchedSinceMs()).isEqualTo(bed.loop.millis());
    }

    @Test
    void aDeletedGroupLeavesNothing() {
        member().leave();
        bed.delete();
        assertThat(history().rebalances()).isEmpty();
        assertThat(bed.heap.usedBytes()).isZero();
    }

    @Test
    void throwawayGroupsStayWithinAShareOfThePoolAndKeepABusyGroup() {
        RebalanceLog log = new RebalanceLog(bed.loop, bed.heap);
        long start = bed.loop.millis();
        Trigger trigger = Trigger.of(RebalanceCause.OTHER, "x".repeat(1_000));
        for (int i = 0; i < 20_000; i++) {
            bed.loop.advance(1);
            log.add("throwaway-" + i, "classic", trigger, 1);
            log.add("busy", "classic", trigger, 1);
        }
        assertThat(bed.heap.usedBytes()).isBetween(1L, bed.heap.limitBytes() / 500);
        assertThat(log.describe("busy").build().rebalanceCount()).isEqualTo(20_000);
        assertThat(log.describe("throwaway-0").build().watchedSinceMs()).isGreaterThan(start);
        log.close();
        assertThat(bed.heap.usedBytes()).isZero();
    }

    /** Plays three runs, in each of which all members join, stay and depart. */
    private long repeats(int members, Duration stay, RebalanceCause departure, Duration pause) {
        RebalanceLog log = new RebalanceLog(bed.loop, bed.heap);
        for (int run = 0; run < 3; run++) {
            Trigger.Member member = newMember();
            for (int size = 1; size <= members; size++) {
                log.add(GROUP, "classic", new Trigger(RebalanceCause.JOINED, member, ""), size);
            }
            bed.loop.advance(stay.toMillis());
            for (int size = members - 1; size >= 0; size--) {
                log.add(GROUP, "classic", new Trigger(departure, member, ""), size);
            }
            bed.loop.advance(pause.toMillis());
        }
        return log.counts().get(0).repeated();
    }

    private Trigger.Member newMember() {
        return new Trigger.Member("m", new Trigger.Client("c", "h"), bed.loop.millis(), 0);
    }

    @Test
    void aLoopRepeatsButNeitherADeploymentNorAPeriodicJob() {
        Duration brief = Duration.ofSeconds(5);
        Duration tenMinutes = Duration.ofMinutes(10);
        assertThat(repeats(1, brief, RebalanceCause.LEFT, brief)).isEqualTo(2);
        assertThat(repeats(1, tenMinutes, RebalanceCause.POLL_INTERVAL, tenMinutes))
                .isEqualTo(3);
        assertThat(repeats(1, Duration.ofMinutes(31), RebalanceCause.LEFT, brief))
                .isZero();
        assertThat(repeats(1, brief, RebalanceCause.LEFT, tenMinutes)).isZero();
        assertThat(repeats(3, brief, RebalanceCause.LEFT, tenMinutes)).isZero();
        assertThat(repeats(1, brief, RebalanceCause.SESSION_EXPIRED, tenMinutes))
                .isZero();
    }

    @Test
    void aMemberThatReturnsDuringTheRebalanceOfItsDepartureRepeats() {
        RebalanceLog log = new RebalanceLog(bed.loop, bed.heap);
        for (int i = 0; i < 3; i++) {
            log.add(GROUP, "classic", Trigger.left(newMember(), null), 2);
            bed.loop.advance(60_000);
        }
        assertThat(log.counts().get(0).repeated()).isEqualTo(2);
    }
}
