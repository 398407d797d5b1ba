package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.host.GroupStorage;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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
        ReplicaStorage storage = storage(leader, failures::add);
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

    @Test
    void aSnapshotThatCannotBeDecodedDoesNotReplaceTheLog() {
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.awaitEqualReplicas();
        Replica follower = cluster.replica(2);
        List<String> outcomes = new ArrayList<>();

        storage(2, failure -> outcomes.add("stopped"))
                .installSnapshot(9, 1, Unpooled.wrappedBuffer(new byte[40]), new GroupStorage.InstallCallback() {
                    @Override
                    public void installed() {
                        outcomes.add("installed");
                    }

                    @Override
                    public void failed(String reason) {
                        outcomes.add(reason);
                    }
                });
        cluster.loop.run();

        assertThat(outcomes).singleElement().asString().startsWith("a snapshot cannot be used");
        assertThat(follower.log().logEndOffset()).isEqualTo(1);
    }

    private ReplicaStorage storage(int broker, Consumer<Throwable> failed) {
        Replica replica = cluster.replica(broker);
        return new ReplicaStorage(
                broker,
                replica.log(),
                replica.directory(),
                new IntakeBudget(() -> 1, bytes -> {}, nanos -> {}),
                cluster.broker(broker).shards().shardOf(replica.id()),
                replica::config,
                failed,
                () -> {},
                damage -> {});
    }

    @Test
    void entriesThatArriveCorruptOrCutShortAreRefused() {
        ReplicaStorage storage = storage(2, failure -> {});
        ByteBuf batch = Batches.of("value");
        new RecordBatch().wrap(batch, batch.readerIndex()).setPartitionLeaderEpoch(1);
        try {
            assertThat(storage.parse(5, batch)).hasSize(1);
            ByteBuf cut = batch.slice(batch.readerIndex(), batch.readableBytes() - 1);
            assertThatIllegalArgumentException().isThrownBy(() -> storage.parse(5, cut));
            batch.setByte(batch.writerIndex() - 2, 'X');
            assertThatIllegalArgumentException().isThrownBy(() -> storage.parse(5, batch));
        } finally {
            batch.release();
        }
    }

    @Test
    void aVoteThatCannotBeSyncedStopsTheGroupAndIsNotReportedDurable() {
        cluster.broker(2).files.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.SYNC && path.endsWith(HardStateJournal.FILE)) {
                throw new IOException("sync failed");
            }
        });
        List<String> outcomes = new ArrayList<>();
        storage(2, failure -> outcomes.add("stopped")).persist(new HardState(9, 3), () -> outcomes.add("durable"));

        cluster.await(() -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly("stopped");
    }
}
