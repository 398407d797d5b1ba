package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.ScarceMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.LeaderTable.Leader;
import io.flotilla.broker.metadata.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.host.Outbox;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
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

    private LeaderAnnouncer announcer(int broker, Leaders leaders) {
        return new LeaderAnnouncer(broker, leaders, new Outbox(this::deliver, loop, memory, lost::add), loop);
    }

    private boolean deliver(int to, ByteBuf frame) {
        receiver.receive(1, frame);
        frame.release();
        return true;
    }

    private void lead(PartitionId partition) {
        announcer.known(partition, 1, 7);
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
