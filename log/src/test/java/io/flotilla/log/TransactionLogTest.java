package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.inspect.Dump;
import io.flotilla.log.inspect.Fact;
import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.log.producer.ProducerState.Check;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Open and aborted transactions, and the last stable offset, through everything that happens to a log but compaction. */
class TransactionLogTest extends TransactionalLog {
    private static final int SNAPSHOT_VERSION_POSITION = 8;

    @Test
    void aTransactionIsDecidedWhenItsMarkerIsCommittedNotWhenItIsAppended() {
        append("plain", "0");
        write(7, "a", "1");
        append("plain", "2");
        commitAll();
        end(7, ABORT);
        assertThat(fixture.log.producers().openTransactions()).isEmpty();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(1);
        assertThat(readCommitted()).containsExactly("plain=0");

        commitAll();
        assertThat(fixture.log.lastStableOffset()).isEqualTo(4);
        assertThat(readCommitted()).containsExactly("plain=0", "plain=2");
    }

    @Test
    void truncationReopensATransactionAndRestoresTheEpochs() {
        write(7, "a", "1");
        commitAll();
        long index = fixture.log.lastIndex();
        end(new TransactionMarker(7, (short) 1, ABORT, 5));
        write(8, "b", "2");
        assertThat(fixture.log.producers().check(7, (short) 0, 1, 1)).isEqualTo(new Check.StaleEpoch((short) 1));
        assertThat(fixture.log.producers().check(7, (short) 1, 0, 0)).isEqualTo(new Check.Ok());
        assertThat(fixture.log.producers().check(7, (short) 1, 1, 1)).isEqualTo(new Check.OutOfOrder(0));

        fixture.log.truncateFrom(index + 1);
        assertThat(fixture.log.producers().openTransactions())
                .containsExactly(new OpenTransaction(7, (short) 0, -1, 0, fixture.now));
        end(7, COMMIT);
        commitAll();
        assertThat(readCommitted()).containsExactly("a=1");
    }

    @Test
    void snapshotsKeepOpenAndAbortedTransactions() throws IOException {
        write(7, "a", "aborted");
        end(new TransactionMarker(7, (short) 3, ABORT, 5));
        write(8, "b", "open");
        long startedMs = fixture.now;
        roll();
        crash();
        fixture.closeAndReopen();
        assertThat(fixture.report.scannedBytes()).isZero();
        assertThat(aborted(0, 3)).containsExactly(new AbortedTransaction(7, 0, 1));
        assertThat(fixture.log.producers().openTransactions())
                .containsExactly(new OpenTransaction(8, (short) 0, -1, 2, startedMs));
        assertThat(fixture.log.producers().epoch(7)).isEqualTo((short) 3);
        assertThat(fixture.log.producers().coordinatorEpoch(7)).isEqualTo(5);

        end(8, COMMIT);
        commitAll();
        assertThat(readCommitted()).containsExactly("b=open");
    }

    @Test
    void aFollowerLearnsFromTheSnapshotOfATransactionWhoseRecordsAreDeleted() throws IOException {
        write(7, "a", "deleted");
        roll();
        append("plain", "1");
        commitAll();
        fixture.log.retention().advanceLogStart(1);
        LogFixture follower = newFollower();
        replicateTo(follower);
        assertThat(follower.log.firstIndex()).isEqualTo(2);
        assertThat(follower.log.lastStableOffset()).isEqualTo(1).isEqualTo(fixture.log.lastStableOffset());

        end(7, ABORT);
        commitAll();
        replicateTo(follower);
        assertThat(readCommitted(follower, 1)).containsExactly("plain=1");
        follower.close();
    }

    /** The marker is the first entry that the follower gets. The leader has either yet to commit it, or has decided the transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowersSnapshotKeepsATransactionOpenWhoseAbortComesLater(boolean isDecided) throws IOException {
        write(7, "a", "deleted");
        roll();
        end(7, ABORT);
        if (isDecided) {
            commitAll();
        }
        fixture.log.retention().advanceLogStart(1);

        LogFixture follower = newFollower();
        assertThat(follower.log.producers().transactions().firstOffsetOf(7)).isZero();
        follower.close();
    }

    @Test
    void aSnapshotKeepsAnAbortedTransactionWhoseProducerHasExpired() throws IOException {
        write(7, "a", "aborted");
        end(7, ABORT);
        commitAll();
        fixture.now += 2 * fixture.config.producerIdExpirationMs();
        fixture.log.tick(fixture.now);
        append("plain", "2");
        roll();
        assertThat(fixture.log.producers().size()).isZero();

        fixture.closeAndReopen();
        assertThat(readCommitted()).containsExactly("plain=2");
    }

    /** Recovery does this up to the end of what is compacted, where markers may be gone. */
    @Test
    void forgettingCompactedTransactionsSparesOneWithABatchAtTheirEnd() {
        write(7, "a", "compacted");
        write(8, "b", "open");
        commitAll();
        fixture.log.producers().transactions().forgetOpenBelow(1);
        assertThat(fixture.log.lastStableOffset()).isOne();
    }

    @Test
    void retentionDropsAbortedTransactionsWithTheirMarkers() throws IOException {
        write(7, "a", "1");
        end(7, ABORT);
        write(7, "a", "2");
        roll();
        end(7, ABORT);
        commitAll();
        fixture.log.retention().advanceLogStart(3);
        assertThat(aborted(0, 4)).containsExactly(new AbortedTransaction(7, 2, 3));
    }

    @Test
    void aProducerStaysWhileItsTransactionIsOpenAndItsMarkerCountsAsActivity() {
        long expirationMs = fixture.config.producerIdExpirationMs();
        write(7, "a", "1");
        fixture.log.append(Batches.produced(8, 0, 0, 1, 1), 1, fixture.now);
        commitAll();
        fixture.now += 2 * expirationMs;
        fixture.log.tick(fixture.now);
        assertThat(fixture.log.producers().epoch(7)).isZero();
        assertThat(fixture.log.producers().size()).isOne();

        end(7, COMMIT);
        commitAll();
        fixture.log.tick(fixture.now + expirationMs);
        assertThat(fixture.log.producers().size()).isOne();
        fixture.log.tick(fixture.now + expirationMs + 1);
        assertThat(fixture.log.producers().size()).isZero();
        assertThat(fixture.log.producers().mayHaveMarkerFrom(7, 2)).isTrue();
        assertThat(fixture.log.producers().mayHaveMarkerFrom(7, 3)).isFalse();
    }

    @Test
    void onlyALogWithTransactionsWritesTheNewSnapshotVersion() throws IOException {
        fixture.log.append(Batches.produced(8, 0, 0, 1, 1), 1, fixture.now);
        roll();
        assertThat(snapshotVersion()).isEqualTo(3);
        write(7, "a", "1");
        roll();
        assertThat(snapshotVersion()).isEqualTo(4);
    }

    private int snapshotVersion() throws IOException {
        byte[] bytes = SmallFiles.read(fixture.disk, SegmentFiles.snapshot(fixture.path(), fixture.log.lastIndex()));
        return ByteBuffer.wrap(bytes).getShort(SNAPSHOT_VERSION_POSITION);
    }

    @Test
    void transactionalBatchesAndMarkersAreSyncedDespiteWriteCaching() throws IOException {
        fixture.log.reconfigure(LogFixture.SMALL.toBuilder().writeCaching(true).build());
        append("plain", "0");
        commitAll();
        assertThat(fixture.log.durableIndex()).isOne();
        assertThat(fixture.log.disk().syncedIndex()).isZero();
        write(7, "a", "1");
        commitAll();
        assertThat(fixture.log.disk().syncedIndex()).isEqualTo(2);
        end(7, COMMIT);
        commitAll();
        assertThat(fixture.log.disk().syncedIndex()).isEqualTo(3);
        append("plain", "3");
        commitAll();
        assertThat(fixture.log.disk().syncedIndex()).isEqualTo(3);
    }

    @Test
    void aMarkerCanHaveTheLargestTimestamp() {
        write(7, "a", "1");
        fixture.now += 5;
        end(7, COMMIT);
        roll();
        assertThat(fixture.await(fixture.log.findMaxTimestamp(2)).offset()).isOne();
    }

    @Test
    void theDumpShowsMarkersAndTheTransactionsOfSnapshots() throws IOException {
        write(7, "a", "1");
        end(new TransactionMarker(7, (short) 1, ABORT, 5));
        write(8, "b", "2");
        roll();
        List<Fact> facts = new ArrayList<>();
        new Dump(fixture.disk, true, (dumped, record) -> false, facts::add).directory(fixture.path());
        assertThat(facts).filteredOn(fact -> fact.kind().equals("record")).hasSize(2);
        assertThat(facts)
                .anySatisfy(fact -> assertThat(fact.fields())
                        .containsEntry("baseOffset", 1L)
                        .containsEntry("marker", "ABORT")
                        .containsEntry("coordinatorEpoch", 5));
        assertThat(facts)
                .filteredOn(fact -> fact.kind().endsWith("-transaction"))
                .extracting(fact -> fact.kind() + " " + fact.fields().get("firstOffset"))
                .containsOnly("open-transaction 2", "aborted-transaction 0");
    }
}
