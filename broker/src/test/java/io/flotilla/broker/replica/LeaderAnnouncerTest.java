package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.ScarceMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.host.Outbox;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LeaderAnnouncerTest {
    private static final PartitionId FIRST = new PartitionId(new UUID(1, 1), 0);
    private static final PartitionId SECOND = new PartitionId(new UUID(1, 1), 1);

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final TestLoop loop = new TestLoop();
    private final ScarceMemory memory = new ScarceMemory();
    private final List<Integer> lost = new ArrayList<>();
    private final LeaderAnnouncer announcer = announcer(1, new Leaders());

    /** What broker 2 has been told. */
    private final Leaders told = new Leaders();

    private final LeaderAnnouncer receiver = announcer(2, told);

    /** The kind of each frame that arrived. */
    private final List<Byte> kinds = new ArrayList<>();

    private boolean linkDown;

    private LeaderAnnouncer announcer(int broker, Leaders leaders) {
        return new LeaderAnnouncer(broker, leaders, new Outbox(this::deliver, loop, memory, lost::add), loop);
    }

    private boolean deliver(int to, ByteBuf frame) {
        if (!linkDown) {
            kinds.add(PeerFrame.kind(frame));
            receiver.receive(1, frame);
        }
        frame.release();
        return true;
    }

    private void lead(PartitionId partition) {
        announcer.inSync(partition, 7, NodeSet.of(1, 2));
        loop.run();
    }

    @Test
    void leadershipsAreAnnouncedAlsoAfterMemoryWasUsedUp() {
        announcer.repeatTo(2);
        loop.run();
        memory.useUp(true);
        lead(FIRST);
        assertThat(lost).as("who is to come up anew").containsExactly(2);
        memory.useUp(false);
        lead(SECOND);
        assertThat(told.leader(SECOND)).isEqualTo(new Leader(1, 7));
        announcer.repeatTo(2);
        loop.run();
        assertThat(told.leader(FIRST)).isEqualTo(new Leader(1, 7));
    }

    @Test
    void aLeaderOfThePreviousReleaseIsKnownWhileItLoadsTheMetadata() {
        ByteBuf frame = Unpooled.buffer()
                .writeByte(16)
                .writeLong(1)
                .writeLong(1)
                .writeInt(0)
                .writeInt(7);
        deliver(2, frame);

        assertThat(told.leader(FIRST)).isEqualTo(new Leader(1, 7));
        assertThat(told.leadership(FIRST).inSync()).isNull();

        announcer.repeatTo(2);
        lead(FIRST);
        assertThat(told.leadership(FIRST).inSync()).isEqualTo(NodeSet.of(1, 2));
    }

    @Test
    void aFullReportWithdrawsWhatEndedWhileTheLinkWasDown() {
        announcer.repeatTo(2);
        lead(FIRST);
        announcer.offline(SECOND, true);
        loop.run();
        PartitionId ofAnother = new PartitionId(FIRST.topicId(), 2);
        told.set(ofAnother, 3, 1, NodeSet.of(3));
        linkDown = true;
        announcer.inSync(FIRST, 7, NodeSet.EMPTY);
        announcer.offline(SECOND, false);
        loop.run();
        assertThat(told.leader(FIRST)).isNotNull();

        linkDown = false;
        announcer.repeatTo(2);
        loop.run();
        assertThat(told.leader(FIRST)).isNull();
        assertThat(told.offline(SECOND)).isEqualTo(NodeSet.EMPTY);
        assertThat(told.leader(ofAnother)).isEqualTo(new Leader(3, 1));
    }

    @Test
    void aRestartedBrokerLeadsNothingBeforeItSaysSo() {
        announcer.repeatTo(2);
        receiver.heardFrom(1, 100);
        lead(FIRST);
        receiver.heardFrom(1, 100);
        assertThat(told.leader(FIRST)).isNotNull();
        receiver.heardFrom(1, 101);
        assertThat(told.leader(FIRST)).isNull();
    }

    @Test
    void changesOfOneTurnShareAFrameAndNoChangeSendsNone() {
        announcer.repeatTo(2);
        loop.run();
        kinds.clear();
        announcer.inSync(SECOND, 7, NodeSet.of(1));
        lead(FIRST);
        lead(FIRST);
        announcer.offline(FIRST, false);
        loop.advance(60_000);
        assertThat(kinds).containsExactly(LeaderAnnouncer.REPORTS);
    }

    @Test
    void whoComesUpIsToldOfMoreLeadershipsThanOneFrameHolds() {
        for (int partition = 0; partition < 10_000; partition++) {
            lead(new PartitionId(FIRST.topicId(), partition));
        }
        announcer.repeatTo(2);
        loop.run();
        for (int partition = 0; partition < 10_000; partition++) {
            assertThat(told.leader(new PartitionId(FIRST.topicId(), partition))).isEqualTo(new Leader(1, 7));
        }
    }
}
