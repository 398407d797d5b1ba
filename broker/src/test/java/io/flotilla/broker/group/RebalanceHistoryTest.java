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

    @Test
    void onlyAMemberThatLeavesSoonCountsAsARepeat() {
        RebalanceLog log = new RebalanceLog(bed.loop, bed.heap);
        Trigger left = Trigger.left(new Trigger.Member("m", new Trigger.Client("c", "h"), bed.loop.millis(), 0), null);
        log.add("looping", "classic", left, 0);
        bed.loop.advance(Duration.ofMinutes(31).toMillis());
        log.add("deployed", "classic", left, 0);
        assertThat(log.counts())
                .containsExactlyInAnyOrder(
                        new RebalanceLog.Count("looping", "classic", 1, 1),
                        new RebalanceLog.Count("deployed", "classic", 1, 0));
    }
}
