package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.ChangeResult;
import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who takes part in a group, and who leads it, when brokers and single replicas come and go. */
class ComingAndGoingTest extends ThreeBrokers {
    @Test
    void aReplicaThatKnowsNoMembersIsFoundByALeaderThatSawItsNodeUpFirst() {
        cluster.cutOff(3);
        cluster.node(1).open(0);
        cluster.node(2).open(0);
        cluster.run();
        member(1).propose("a");
        cluster.connect(1, 3);
        cluster.connect(3, 1);

        cluster.node(3).openKnowingNobody(0);
        cluster.run();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    @Test
    void aReplicaThatKnowsNoMembersIsFoundThoughItsNodeLostSightOfALeaderThatSawItAllTheWhile() {
        cluster.node(1).open(0);
        cluster.node(2).open(0);
        cluster.run();
        member(1).propose("a");
        cluster.node(3).host.nodeDown(1);
        cluster.node(3).host.nodeDown(2);
        cluster.connect(3, 1);
        cluster.connect(3, 2);

        cluster.node(3).openKnowingNobody(0);
        cluster.run();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    /** The answers to the first replica's notice can arrive before it closes, between the two replicas, or at the second one. */
    @Test
    void aReplicaThatIsRecreatedRightAfterItOpenedIsFound() {
        int group = 0;
        for (int tasksWhileOpen = 0; tasksWhileOpen < 12; tasksWhileOpen++) {
            for (int tasksWhileClosed = 0; tasksWhileClosed < 12; tasksWhileClosed++, group++) {
                HostCluster.Member leader = cluster.node(1).open(group);
                cluster.node(2).open(group);
                cluster.run();
                leader.propose("a");
                cluster.run();

                cluster.node(3).open(group);
                cluster.runTasks(tasksWhileOpen);
                cluster.node(3).host.close(HostCluster.groupId(group));
                cluster.runTasks(tasksWhileClosed);
                HostCluster.Member recreated = cluster.node(3).openKnowingNobody(group);
                cluster.run();
                cluster.tick(HostCluster.ELECTION_TICKS);

                assertThat(recreated.storage.records())
                        .as("after %d tasks while open and %d while closed", tasksWhileOpen, tasksWhileClosed)
                        .containsExactly("a");
            }
        }
    }

    /** Only what is remembered shows: a replica that knows no members can tell nobody else that it is open. */
    @Test
    void whereGroupsOfOtherShardsAreOpenIsNotRemembered() {
        cluster.node(3).elsewhere.add(HostCluster.groupId(0));
        cluster.node(1).open(0);
        cluster.node(2).open(0);
        cluster.run();

        cluster.frames = 0;
        cluster.node(3).openKnowingNobody(0);
        cluster.run();
        assertThat(cluster.frames).isZero();
    }

    /** As in a large cluster, or after years of topics that came and went. */
    @Test
    void aNewReplicaIsFoundHoweverManyGroupsItsBrokerHasHeardOf() {
        ByteBuf groups = buffers.allocator.buffer().writeByte(PeerFrame.GROUPS).writeByte(1);
        for (int group = 1; group <= 200_000; group++) {
            HostCluster.groupId(group).write(groups);
        }
        cluster.node(3).host.receiveGroups(2, groups, group -> true);
        groups.release();
        cluster.node(1).open(0);
        cluster.node(2).open(0);
        cluster.run();
        member(1).propose("a");

        cluster.node(3).openKnowingNobody(0);
        cluster.run();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    /** They are more than one tick announces. */
    @Test
    void aBrokerSaysOfAllItsGroupsThatTheyAreOpen() {
        int last = 5_000;
        cluster.cutOff(3);
        for (int group = 0; group <= last; group++) {
            cluster.node(1).open(group);
        }
        cluster.connectAll();
        cluster.tick(last / OpenGroupsNotices.GROUPS_PER_TICK);
        cluster.node(3).openKnowingNobody(last);
        cluster.run();
        assertThat(cluster.node(1).members.get(last).group.core().peersUp().contains(3))
                .isTrue();
    }

    @Test
    void aReplicaThatWasClosedOnceIsNotTakenForClosedWhenItsBrokerIsBack() {
        cluster.node(3).open(0);
        cluster.node(3).host.close(HostCluster.groupId(0));
        open();
        cluster.node(3).host.nodeDown(1);
        cluster.connect(3, 1);
        member(1).propose("a");
        cluster.run();
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    @Test
    void aReplicaThatClosedWhileItsLeaderSeemedDownIsFoundWhenItIsRecreated() {
        open();
        cluster.node(3).host.nodeDown(1);
        cluster.run();
        cluster.tick(HostCluster.ELECTION_TICKS * 3);
        cluster.node(3).host.close(HostCluster.groupId(0));
        cluster.connect(3, 1);
        cluster.run();

        cluster.node(3).openKnowingNobody(0);
        cluster.run();
        member(1).propose("a");
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    @Test
    void aReplicaThatIsGoneFromALivingBrokerIsDownForItsGroupOnly() {
        open();
        cluster.openEverywhere(1);
        cluster.node(1).host.close(HostCluster.groupId(0));
        cluster.run();
        cluster.tick(40);
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
        assertThat(cluster.leader(1)).isSameAs(cluster.node(1));
        assertThat(member(1).propose("late")).isInstanceOf(ProposeResult.NotLeader.class);
    }

    @Test
    void aFollowerThatItsLeadersBrokerTookForDownLearnsThatTheLeaderIsGone() {
        open();
        cluster.node(1).host.nodeDown(2);
        cluster.node(1).host.close(HostCluster.groupId(0));
        expectAnotherLeaderOnceNode1SeesNode2();
    }

    @Test
    void aFollowerLearnsThatItsLeaderIsGoneThoughTheNoticeWasLost() {
        open();
        cluster.breakLinks(2);
        cluster.node(1).host.close(HostCluster.groupId(0));
        cluster.run();
        cluster.node(1).host.nodeDown(2);
        expectAnotherLeaderOnceNode1SeesNode2();
    }

    @Test
    void aReplicaMadeAnewIsNotTakenForTheLeaderThatWasThereBefore() {
        open();
        cluster.node(1).host.nodeDown(2);
        cluster.node(1).host.close(HostCluster.groupId(0));
        cluster.node(1).open(0, HostCluster.lostState());
        expectAnotherLeaderOnceNode1SeesNode2();
    }

    /** Node 2 saw node 1 as up all the while. */
    private void expectAnotherLeaderOnceNode1SeesNode2() {
        cluster.run();
        cluster.tick(40);
        assertThat(member(2).leader).isEqualTo(1);
        cluster.connect(1, 2);
        cluster.tick(40);
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
    }

    /** Else it would lead on, heard by nobody or hearing nobody, and its clients wait. */
    @Test
    void aLeaderDoesNotCountOnABrokerThatOnlySeesIt() {
        open();
        cluster.cutOff(1);
        cluster.connect(2, 1);
        cluster.tick(40);
        assertThat(member(1).role).isNotEqualTo(Role.LEADER);
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
    }

    @Test
    void aDeadBrokersGroupsGetAnotherLeaderAndItTakesTheNewEntriesWhenItIsBack() {
        open();
        cluster.cutOff(1);
        cluster.tick(40);
        HostCluster.Node next = cluster.leader(0);
        assertThat(next).isNotSameAs(cluster.node(1));
        assertThat(member(1).role).as("steps down without a majority").isNotEqualTo(Role.LEADER);

        next.members.get(0).propose("b");
        cluster.run();
        cluster.connectAll();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(1).storage.records()).containsExactly("b");
        assertThat(member(1).leader).isEqualTo(next.id);
    }

    @Test
    void framesThatCannotBeSentAreReported() {
        open();
        cluster.cutOff(3);
        cluster.node(1).host.nodeUp(3); // As if the link had just broken and nobody had noticed.
        cluster.run();
        assertThat(cluster.node(1).lost).contains(3);
    }

    @Test
    void nothingIsSentToABrokerThatIsDown() {
        open();
        cluster.cutOff(3);
        cluster.node(1).lost.clear();
        member(1).propose("a");
        cluster.run();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(2).committed).isEqualTo(2);
        assertThat(cluster.node(1).lost).isEmpty();
    }

    @Test
    void messagesForGroupsOrFromBrokersThatAreNotHereAreIgnored() {
        open();
        int term = member(2).group.core().term();
        VoteRequest request = new VoteRequest(term + 5, 100, term + 4, false, true, 0);
        cluster.node(2).host.receive(3, HostCluster.groupId(77), request, Unpooled.EMPTY_BUFFER);
        cluster.node(2).host.nodeDown(3);
        cluster.node(2).host.receive(3, HostCluster.groupId(0), request, Unpooled.EMPTY_BUFFER);
        cluster.run();
        assertThat(member(2).group.core().term()).isEqualTo(term);
    }

    @Test
    void whenABrokerDiesItsManyGroupsAreLedAgainAFewHundredAtATime() {
        int count = 1000;
        for (int group = 0; group < count; group++) {
            cluster.openEverywhere(group);
        }
        cluster.cutOff(1);
        int most = 0;
        int ticks = 0;
        while (ledAgain(count) < count && ticks < 200) {
            cluster.node(2).host.tick();
            cluster.node(3).host.tick();
            most = Math.max(most, standing(2, count));
            cluster.run();
            ticks++;
        }
        assertThat(ledAgain(count)).isEqualTo(count);
        assertThat(ticks).as("ticks of 20 ms").isLessThan(50);
        assertThat(most).as("elections at once on a shard").isPositive().isLessThanOrEqualTo(200);

        cluster.tick(HostCluster.ELECTION_TICKS);
        cluster.frames = 0;
        cluster.node(2).host.tick();
        cluster.node(3).host.tick();
        cluster.run();
        assertThat(cluster.frames)
                .as("frames of idle groups while a broker is down")
                .isZero();
    }

    private int ledAgain(int count) {
        int led = 0;
        for (int group = 0; group < count; group++) {
            boolean isLed = cluster.node(2).members.get(group).role == Role.LEADER
                    || cluster.node(3).members.get(group).role == Role.LEADER;
            led += isLed ? 1 : 0;
        }
        return led;
    }

    private int standing(int node, int count) {
        int standing = 0;
        for (int group = 0; group < count; group++) {
            Role role = cluster.node(node).members.get(group).role;
            standing += role == Role.PRE_CANDIDATE || role == Role.CANDIDATE ? 1 : 0;
        }
        return standing;
    }

    @Test
    void whenABrokerDiesItsInternalGroupsAreLedAgainFirst() {
        int internal = 500;
        for (int group = 0; group < internal; group++) {
            cluster.openEverywhere(group);
        }
        openInternal(internal);
        cluster.cutOff(1);
        cluster.node(2).host.tick();
        cluster.node(3).host.tick();
        cluster.runUntil(() -> ledAgain(internal) >= 200);
        assertThat(ledAgain(internal)).isLessThan(internal);
        assertThat(List.of(cluster.node(2), cluster.node(3)))
                .anyMatch(node -> node.members.get(internal).role == Role.LEADER);
        cluster.run();
    }

    /** Node 1 is away, and node 3 has lost its votes in many groups: those have to wait. */
    @Test
    void groupsThatCannotElectALeaderKeepNoOthersFromIt() {
        int stuck = 300;
        cluster.cutOff(1);
        for (int group = 0; group < stuck; group++) {
            cluster.node(2).open(group);
            cluster.node(3).open(group, HostCluster.lostState());
        }
        cluster.tick(60);
        assertThat(standing(2, stuck)).isPositive();

        cluster.node(2).open(stuck, DurableState.fresh(Configuration.of(2)));
        cluster.tick(100);
        assertThat(cluster.leader(stuck)).isSameAs(cluster.node(2));
    }

    @Test
    void aReplicaThatMayLackEntriesNotesThatItLacksNoneOnceTheyAreOnItsDisk() {
        open();
        member(1).propose("a");
        cluster.run();
        cluster.node(3).host.close(HostCluster.groupId(0));
        HardState voted = new HardState(member(3).group.core().term(), 1);
        List<ConfigurationAt> members = List.of(new ConfigurationAt(0, Configuration.of(1, 2, 3)));
        cluster.node(3)
                .open(
                        0,
                        new DurableState(
                                voted,
                                0,
                                0,
                                List.of(),
                                0,
                                0,
                                members,
                                new Trust(Trust.State.VOTING, LostTail.UNBOUNDED)));
        member(3).storage.holdSyncs = true;
        cluster.tick(2 * HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).containsExactly("a");
        assertThat(member(3).storage.isComplete).isFalse();

        member(3).storage.releaseSyncs();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.isComplete).isTrue();
    }

    @Test
    void brokersWithoutLeasesReplaceALeaderThatHasThemOnceItsLeaseIsOver() {
        cluster.node(1).leaseNanos = 100;
        open();
        member(1).group.readIndex(new ReadIndexCallback() {
            @Override
            public void confirmed(long index) {}

            @Override
            public void failed() {}
        });
        cluster.run();
        cluster.cutOff(1);
        cluster.tick(60);
        assertThat(member(2).leader).isEqualTo(member(3).leader).isEqualTo(RaftCore.NO_NODE);

        cluster.nanoTime = 100;
        cluster.tick(60);
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
    }

    /** A host tells its groups of a dead broker in several tasks, and a request for a vote can arrive between them. */
    @Test
    void aGroupThatHasYetToHearOfItsLeadersDeathVotesForTheSuccessor() {
        int last = GroupHost.GROUPS_PER_TASK;
        for (int group = 0; group <= last; group++) {
            cluster.openEverywhere(group);
        }
        cluster.tick(HostCluster.ELECTION_TICKS);
        RaftCore voter = cluster.node(3).members.get(last).group.core();
        cluster.breakLinks(1);
        cluster.node(3).host.nodeDown(1);
        assertThat(voter.leaderId()).isEqualTo(1);

        VoteRequest request = new VoteRequest(2, 1, 1, false, false, Configuration.FIRST_INCARNATION);
        cluster.node(3).host.receive(2, HostCluster.groupId(last), request, Unpooled.EMPTY_BUFFER);
        assertThat(voter.status().votedFor()).isEqualTo(2);
        cluster.run();
    }

    @Test
    void aClosedReplicaNeitherVotesForItselfNorChangesItsMembers() {
        open();
        RaftGroup closed = member(1).group;
        cluster.node(1).host.close(HostCluster.groupId(0));

        assertThat(closed.forceSoleVoter(1_000)).isEqualTo("this replica has stopped");
        assertThat(closed.foundAnew(1_000)).isEqualTo("this replica has stopped");
        assertThat(closed.proposeConfiguration(Configuration.of(1, 2))).isInstanceOf(ChangeResult.NotLeader.class);
        assertThat(closed.stepDown("a test")).isFalse();
        assertThat(closed.core().term()).isEqualTo(1);
        cluster.run();
    }
}
