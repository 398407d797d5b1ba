package io.flotilla.check;

import io.flotilla.check.Event.Enlisted;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Event.TransactionBegun;
import io.flotilla.check.Event.TransactionCommitAnswered;
import io.flotilla.check.Event.TransactionCommitInvoked;
import io.flotilla.check.Event.Visibility;
import java.util.List;

/** Builds histories in which producer a writes transactions to the partitions P and Q. */
abstract class TransactionFixture extends HistoryFixture {
    static final Partition Q = new Partition("t", 1);

    void begin(String transaction) {
        add(new TransactionBegun(transaction, "a", false));
    }

    void write(String transaction, Partition partition, String key, long offset) {
        add(new SendInvoked("a", partition, key), new Enlisted(transaction, partition, key));
        add(new SendAcknowledged("a", partition, key, offset));
    }

    void commit(String transaction) {
        add(new TransactionCommitInvoked(transaction), new TransactionCommitAnswered(transaction, true));
    }

    static Stored stored(long offset, String key, Visibility visibility) {
        return new Stored(offset, 1, key, offset, null, false, visibility);
    }

    /** The final log of a replica; a marker follows the records. */
    void holds(String replica, Partition partition, Stored... records) {
        long end = records.length == 0 ? 2 : records[records.length - 1].offset() + 2;
        add(new ReplicaLog(replica, partition, 0, end, List.of(records)));
    }
}
