package io.flotilla.check;

import io.flotilla.check.Event.Enlisted;
import io.flotilla.check.Event.Polled;
import io.flotilla.check.Event.ProducerInitialized;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Event.TransactionBegun;
import io.flotilla.check.Event.TransactionCommitAnswered;
import io.flotilla.check.Event.TransactionCommitInvoked;
import io.flotilla.check.Event.Visibility;
import io.flotilla.check.History.Entry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a history, across partitions. What a producer was told decides the outcome. Where it was told nothing, the
 * evidence of consumers and replicas decides.
 */
@NullMarked
final class Transactions {
    enum Outcome {
        COMMITTED,
        ABORTED,
        /** The commit got no answer, and compaction or deletion has removed all evidence. */
        UNKNOWN
    }

    /** The first events that show a record, or any record of a transaction, as visible and as aborted. */
    static final class Evidence {
        @Nullable
        Entry visible;

        @Nullable
        Entry aborted;

        private void add(Entry entry, boolean isVisible) {
            if (isVisible && visible == null) {
                visible = entry;
            } else if (!isVisible && aborted == null) {
                aborted = entry;
            }
        }

        private Outcome outcome() {
            if (visible != null) {
                return Outcome.COMMITTED;
            }
            return aborted != null ? Outcome.ABORTED : Outcome.UNKNOWN;
        }
    }

    static final class Transaction {
        final TransactionBegun begun;
        final Evidence evidence = new Evidence();

        @Nullable
        Entry commitInvoked;

        @Nullable
        Entry commitAcknowledged;

        private boolean commitRefused;

        private Transaction(TransactionBegun begun) {
            this.begun = begun;
        }

        /** What its producer knows. */
        Outcome promised() {
            if (begun.exposed()) {
                return Outcome.UNKNOWN;
            }
            if (commitInvoked == null || commitRefused) {
                return Outcome.ABORTED;
            }
            return commitAcknowledged != null ? Outcome.COMMITTED : Outcome.UNKNOWN;
        }

        Outcome outcome() {
            return promised() == Outcome.UNKNOWN ? evidence.outcome() : promised();
        }
    }

    /** A record of a transaction. */
    record Member(Transaction transaction, Entry enlisted, Evidence evidence) {
        /** The evidence that must agree with this record's: an exposed transaction need not be atomic. */
        Evidence atomicWith() {
            return transaction.begun.exposed() ? evidence : transaction.evidence;
        }
    }

    private final Map<String, Transaction> byName = new HashMap<>();

    /** By record key, in the order of the history. */
    private final Map<Partition, Map<String, Member>> members = new HashMap<>();

    /** By producer instance, in the order of the history. */
    private final Map<String, Entry> initialized = new LinkedHashMap<>();

    Transactions(List<Entry> entries) {
        entries.forEach(this::add);
    }

    private void add(Entry entry) {
        Event event = entry.event();
        if (event instanceof ProducerInitialized producer) {
            initialized.put(producer.producer(), entry);
        } else if (event instanceof TransactionBegun begun) {
            byName.put(begun.transaction(), new Transaction(begun));
        } else if (event instanceof Enlisted enlisted) {
            members.computeIfAbsent(enlisted.partition(), partition -> new LinkedHashMap<>())
                    .put(enlisted.key(), new Member(named(enlisted.transaction()), entry, new Evidence()));
        } else if (event instanceof TransactionCommitInvoked commit) {
            named(commit.transaction()).commitInvoked = entry;
        } else if (event instanceof TransactionCommitAnswered answer) {
            named(answer.transaction()).commitAcknowledged = answer.committed() ? entry : null;
            named(answer.transaction()).commitRefused = !answer.committed();
        } else if (event instanceof Polled polled && wroteTo(polled.partition())) {
            polled.records().forEach(read -> note(polled.partition(), read.key(), entry, true));
        } else if (event instanceof ReplicaLog log && wroteTo(log.partition())) {
            for (Stored record : log.records()) {
                if (record.key() != null && record.visibility() != Visibility.UNSTABLE) {
                    note(log.partition(), record.key(), entry, record.visibility() == Visibility.VISIBLE);
                }
            }
        }
    }

    private void note(Partition partition, String key, Entry entry, boolean visible) {
        Member member = members(partition).get(key);
        if (member != null) {
            member.evidence().add(entry, visible);
            member.transaction().evidence.add(entry, visible);
        }
    }

    Transaction named(String name) {
        Transaction transaction = byName.get(name);
        if (transaction == null) {
            throw new IllegalArgumentException("transaction " + name + " was never begun");
        }
        return transaction;
    }

    boolean wroteTo(Partition partition) {
        return members.containsKey(partition);
    }

    /** Returns the transactional records of a partition by key. */
    Map<String, Member> members(Partition partition) {
        return members.getOrDefault(partition, Map.of());
    }

    /** Returns the outcome of a record; COMMITTED if it is in no transaction. */
    Outcome outcome(Partition partition, String key) {
        Member member = members(partition).get(key);
        if (member == null) {
            return Outcome.COMMITTED;
        }
        Outcome promised = member.transaction().promised();
        return promised == Outcome.UNKNOWN ? member.atomicWith().outcome() : promised;
    }

    /** Returns the initialization of another instance that had fenced a producer before an event, or null. */
    @Nullable
    Entry fenceOf(String producer, Entry before) {
        Entry own = initialized.get(producer);
        if (own == null) {
            return null;
        }
        String id = ((ProducerInitialized) own.event()).transactionalId();
        return initialized.values().stream()
                .filter(entry -> entry.number() < before.number()
                        && entry.event() instanceof ProducerInitialized other
                        && other.transactionalId().equals(id)
                        && other.since() > own.number())
                .findFirst()
                .orElse(null);
    }
}
