package io.flotilla.sim.ledger;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.transactions.Copier;
import io.flotilla.sim.world.Excuse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares what the ledger's clients did with what a new {@code read_committed} consumer reads. Repeated work is a violation only after a restore to a cut, or for a finished job after a recovery without loss. */
final class Audit {
    private static final long NEVER = Long.MAX_VALUE;

    /** The offset of a record that no broker has acknowledged with one. It may lie beyond any survivor's end. */
    private static final long UNKNOWN_OFFSET = Loss.EVERYTHING - 1;

    /** A transaction, or a record outside any. */
    private static final class Work {
        final Map<Partition, List<String>> keys = new TreeMap<>();
        final long begun;
        long acknowledged = NEVER;

        Work(long begun) {
            this.begun = begun;
        }
    }

    /** By the name of the transaction, or the key of the record. */
    private final Map<String, Work> works = new LinkedHashMap<>();

    /** By key. */
    private final Map<String, Long> offsets = new HashMap<>();

    private final Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);

    Audit(History history) {
        for (History.Entry entry : history.entries()) {
            long at = entry.number();
            Event event = entry.event();
            if (event instanceof Event.Enlisted sent) {
                sent(sent.transaction(), sent.partition(), sent.key(), at);
            } else if (event instanceof Event.SendInvoked sent
                    && sent.partition().equals(Ledger.NOTES)) {
                sent(sent.key(), sent.partition(), sent.key(), at);
            } else if (event instanceof Event.TransactionCommitAnswered end && end.committed()) {
                acknowledged(end.transaction(), at);
            } else if (event instanceof Event.SendAcknowledged sent) {
                offsets.put(sent.key(), sent.offset());
                acknowledged(sent.key(), at);
            } else if (event instanceof Event.SendKept sent) {
                acknowledged(sent.key(), at);
            }
        }
    }

    private void sent(String name, Partition partition, String key, long at) {
        Work work = works.computeIfAbsent(name, first -> new Work(at));
        work.keys.computeIfAbsent(partition, first -> new ArrayList<>()).add(key);
    }

    private void acknowledged(String name, long at) {
        Work work = works.get(name);
        if (work != null) {
            work.acknowledged = at;
        }
    }

    /** @param read the partition of each key that the consumer has read */
    List<String> violations(Map<String, Partition> read, Consumed consumed, Loss loss) {
        List<String> found = new ArrayList<>();
        works.forEach((name, work) -> work.keys.forEach((partition, keys) -> {
            long kept = keys.stream().filter(read::containsKey).count();
            boolean mayBeLost = mayBeLost(work, partition, loss);
            if (kept == 0 && work.acknowledged != NEVER) {
                if (mayBeLost) {
                    excuses.add(Excuse.RECOVERY_LOSS);
                } else {
                    found.add(partition + " lacks " + name + ", which was acknowledged");
                }
            } else if (kept > 0 && kept < keys.size()) {
                if (mayBeLost && loss.splitsTransactions()) {
                    excuses.add(Excuse.SPLIT_TRANSACTION);
                } else {
                    found.add(partition + " shows half of " + name);
                }
            }
        }));
        Set<String> processed = read.keySet().stream()
                .filter(key -> Ledger.RESULTS.equals(read.get(key)))
                .map(Copier::inputOf)
                .collect(Collectors.toSet());
        Set<String> lostResults = loss.losesOutput() ? processedDuring(loss) : Set.of();
        Set<String> undecided = loss.losesOutput() ? unacknowledgedDuring(loss) : Set.of();
        read.forEach((key, partition) -> {
            List<String> skipped = new ArrayList<>();
            if (Ledger.ENTRIES.contains(partition) && !processed.contains(key)) {
                if (lostResults.contains(key)) {
                    excuses.add(Excuse.LOST_OUTPUT);
                } else {
                    skipped.add("input " + key + " lacks its result");
                }
            } else if (partition.equals(Ledger.RESULTS) && !consumed.worked.contains(key)) {
                skipped.add("the queue has dropped job " + key);
            }
            if (Ledger.ENTRIES.contains(partition) && !consumed.reported.contains(key)) {
                skipped.add("the lagging group has skipped " + key);
            }
            if (!skipped.isEmpty() && undecided.contains(key)) {
                excuses.add(Excuse.LOST_ABORT);
            } else {
                found.addAll(skipped);
            }
        });
        if (loss.equals(Loss.NONE)) {
            consumed.repeated.forEach(job -> found.add("the queue has repeated the finished job " + job));
        }
        if (loss.endsAtCut()) {
            found.addAll(splitOrRepeated(read.keySet()));
        }
        return found;
    }

    private List<String> splitOrRepeated(Set<String> read) {
        List<String> found = new ArrayList<>();
        Set<String> processed = new HashSet<>();
        works.forEach((name, work) -> {
            List<String> keys =
                    work.keys.values().stream().flatMap(List::stream).toList();
            if (read.containsAll(keys)) {
                work.keys.getOrDefault(Ledger.RESULTS, List.of()).stream()
                        .map(Copier::inputOf)
                        .distinct()
                        .filter(input -> !processed.add(input))
                        .forEach(input -> found.add("input " + input + " was processed twice"));
            } else if (keys.stream().anyMatch(read::contains)) {
                found.add(name + " is split");
            }
        });
        return found;
    }

    /** Returns the inputs whose results were written by a transaction that the loss covers. */
    private Set<String> processedDuring(Loss loss) {
        return works.values().stream()
                .filter(work -> mayBeLost(work, Ledger.RESULTS, loss))
                .flatMap(work -> work.keys.getOrDefault(Ledger.RESULTS, List.of()).stream())
                .map(Copier::inputOf)
                .collect(Collectors.toSet());
    }

    /** Returns the keys of the unacknowledged transactions whose markers the loss covers. */
    private Set<String> unacknowledgedDuring(Loss loss) {
        return works.values().stream()
                .filter(work -> work.acknowledged == NEVER)
                .flatMap(work -> work.keys.entrySet().stream().filter(keys -> mayBeLost(work, keys.getKey(), loss)))
                .flatMap(keys -> keys.getValue().stream())
                .collect(Collectors.toSet());
    }

    private boolean mayBeLost(Work work, Partition partition, Loss loss) {
        long firstOffset = work.keys.getOrDefault(partition, List.of()).stream()
                .mapToLong(key -> offsets.getOrDefault(key, UNKNOWN_OFFSET))
                .min()
                .orElse(UNKNOWN_OFFSET);
        return loss.covers(partition, firstOffset, work.begun, work.acknowledged);
    }

    /** The excuses that {@link #violations} needed. */
    Set<Excuse> excuses() {
        return excuses;
    }
}
