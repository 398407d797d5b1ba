package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.host.GroupStorage;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReplicaStorageTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void aGroupThatCannotTakeWhatWasReadIsStopped() {
        int leader = cluster.awaitLeader();
        Replica replica = cluster.replica(leader);
        List<Throwable> failures = new ArrayList<>();
        ReplicaStorage storage = new ReplicaStorage(
                leader,
                replica.log(),
                replica.directory(),
                new IntakeBudget(() -> 1, bytes -> {}, nanos -> {}),
                cluster.broker(leader).shards().shardOf(replica.id()),
                failures::add,
                () -> {},
                damage -> {});
        IllegalStateException broken = new IllegalStateException("an invariant is broken");
        storage.read(replica.log().firstIndex(), 1000, new GroupStorage.ReadCallback() {
            @Override
            public void read(long lastIndex, ByteBuf bytes) {
                bytes.release();
                throw broken;
            }

            @Override
            public void failed() {
                throw new AssertionError("there is an entry");
            }
        });
        cluster.loop.run();
        assertThat(failures).containsExactly(broken);
    }
}
