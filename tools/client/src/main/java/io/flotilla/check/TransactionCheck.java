package io.flotilla.check;

import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.Visibility;
import io.flotilla.check.History.Entry;
import io.flotilla.check.Transactions.Member;
import io.flotilla.check.Transactions.Outcome;
import io.flotilla.check.Transactions.Transaction;
import io.flotilla.check.Violation.Kind;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * All records of a transaction are visible or none is, as its producer was told, and no transaction stays open. {@link PlaceCheck}
 * and {@link ReadCheck} find committed records that a log lacks or a consumer skips, and {@link BoundCheck} a stable offset that
 * goes back.
 */
@NullMarked
final class TransactionCheck implements Check {
    @Override
    public void check(Facts facts, Report report) {
        if (facts.isDeleted()) {
            return;
        }
        Set<String> checked = new HashSet<>();
        facts.transactions.members(facts.partition).forEach((key, member) -> {
            checkVisibility(key, member, report);
            if (checked.add(member.transaction().begun.transaction())) {
                checkFence(member.transaction(), facts, report);
            }
        });
        if (facts.hasHealed()) {
            facts.replicas.values().forEach(replica -> checkStable(replica, report));
        }
    }

    private static void checkVisibility(String key, Member member, Report report) {
        Transaction transaction = member.transaction();
        String record = key + " of transaction " + transaction.begun.transaction();
        Entry visible = member.evidence().visible;
        Entry aborted = member.evidence().aborted;
        Entry anyVisible = member.atomicWith().visible;
        Entry acknowledged = transaction.commitAcknowledged;
        Outcome promised = transaction.promised();
        if (promised == Outcome.ABORTED && visible != null) {
            report.add(Kind.ABORTED_READ, record + " is visible without a commit", member.enlisted(), visible);
        } else if (promised == Outcome.COMMITTED && acknowledged != null && aborted != null) {
            report.add(Kind.LOST_COMMIT, record + " is aborted after an acknowledged commit", acknowledged, aborted);
        } else if (promised == Outcome.UNKNOWN && aborted != null && anyVisible != null) {
            report.add(
                    Kind.TORN_TRANSACTION,
                    record + " is aborted, although a record of that transaction is visible",
                    anyVisible,
                    aborted);
        }
    }

    private static void checkFence(Transaction transaction, Facts facts, Report report) {
        Entry invoked = transaction.commitInvoked;
        Entry acknowledged = transaction.commitAcknowledged;
        if (invoked == null || acknowledged == null) {
            return;
        }
        Entry fence = facts.transactions.fenceOf(transaction.begun.producer(), invoked);
        if (fence != null) {
            report.add(
                    Kind.ZOMBIE_COMMIT,
                    transaction.begun.producer() + " committed after it was fenced",
                    fence,
                    invoked,
                    acknowledged);
        }
    }

    private static void checkStable(Entry entry, Report report) {
        ReplicaLog log = (ReplicaLog) entry.event();
        log.records().stream()
                .filter(record -> record.visibility() == Visibility.UNSTABLE)
                .findFirst()
                .ifPresent(record -> report.add(
                        Kind.STABLE_OFFSET_STUCK,
                        "the last stable offset of " + log.replica() + " stays at " + record.offset(),
                        entry));
    }
}
