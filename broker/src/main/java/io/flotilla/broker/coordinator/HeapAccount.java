package io.flotilla.broker.coordinator;

import io.flotilla.broker.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One machine's part of a {@link StateMemory}: the bytes and the holder of each group or transactional id. Runs on the partition's loop. */
@NullMarked
public final class HeapAccount {
    /** What the account itself takes for each id. */
    private static final int ENTRY_BYTES = 72;

    private final StateMemory memory;

    /** No entry has 0 bytes. */
    private final Map<String, Charge> charges = new HashMap<>();

    /** What this account has added to the pool. Any thread may read it. */
    private volatile long bytes;

    // The subject and the sender of the latest command that named both.
    private @Nullable String calledId;
    private @Nullable Principal caller;

    private static final class Charge {
        Holder holder;
        long bytes;
        long peakBytes;

        Charge(Holder holder) {
            this.holder = holder;
        }

        /** The last step may pass the peak, because callers overestimate their growth. */
        boolean isReturning(long growth) {
            return bytes < peakBytes && growth <= peakBytes;
        }
    }

    public HeapAccount(StateMemory memory) {
        this.memory = memory;
    }

    /** Names the sender of the command that runs next. An id belongs to the first principal that uses it on this machine. */
    public void calledBy(String id, @Nullable Principal principal) {
        calledId = id;
        caller = principal;
        Charge charge = charges.get(id);
        if (charge != null && charge.holder.principal() == null) {
            memory.attribute(charge.holder, -charge.bytes - ENTRY_BYTES);
            charge.holder = holderOf(id);
            memory.attribute(charge.holder, charge.bytes + ENTRY_BYTES);
        }
    }

    /** Returns the sender of the running command for this id, if known. */
    public @Nullable Principal caller(String id) {
        return id.equals(calledId) ? caller : null;
    }

    /**
     * Checks that a new or existing id may grow. Counts nothing.
     *
     * @throws CoordinatorException COORDINATOR_NOT_AVAILABLE, which clients retry
     */
    public void require(String id, long growth, boolean isNew) {
        if (growth > 0 && !memory.fitsHeap(growth, isNew)) {
            throw memory.refuse(growth);
        }
        if (growth <= 0 || memory.isWithinLimit(growth)) {
            return;
        }
        Charge charge = charges.getOrDefault(id, new Charge(Holder.of(caller(id), id)));
        boolean admitted = isNew
                ? memory.admitsNew(charge.holder, growth)
                : memory.admitsExisting(charge.holder, charge.bytes, growth)
                        || (charge.isReturning(growth) && memory.admitsReturning(growth));
        if (!admitted) {
            throw memory.refuse(growth);
        }
    }

    /** Counts what the machine has stored for an id, or has dropped if negative. */
    public void add(String id, long growth) {
        if (growth == 0) {
            return;
        }
        int idsBefore = charges.size();
        Charge charge = charges.get(id);
        if (charge == null) {
            charge = new Charge(holderOf(id));
            charges.put(id, charge);
        }
        charge.bytes += growth;
        charge.peakBytes = Math.max(charge.peakBytes, charge.bytes);
        if (charge.bytes == 0) {
            charges.remove(id);
        }
        count(charge.holder, growth + (long) ENTRY_BYTES * (charges.size() - idsBefore));
    }

    /** Whether less than a quarter of the memory is free. State that is only kept as a favour must then go. */
    public boolean isShort() {
        return memory.isFull() || !memory.isWithinLimit(memory.limitBytes() / 4);
    }

    long bytes() {
        return bytes;
    }

    StateMemory memory() {
        return memory;
    }

    /** Returns this machine's largest holders, largest first. */
    List<Holder> largest(int count) {
        Map<Holder, Long> sums = new HashMap<>();
        charges.values().forEach(charge -> sums.merge(charge.holder, charge.bytes, Long::sum));
        return sums.entrySet().stream()
                .sorted(Map.Entry.<Holder, Long>comparingByValue().reversed())
                .limit(count)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Follows {@link StateMachine#loaded}. Stored state loads past the limit, so it must not use up the reserve. */
    public void loaded() {
        memory.admitAll();
    }

    /** Frees everything, for {@link StateMachine#unloaded}. */
    public void close() {
        charges.values().forEach(charge -> count(charge.holder, -charge.bytes - ENTRY_BYTES));
        charges.clear();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the partition's loop writes.
    private void count(Holder holder, long growth) {
        bytes += growth;
        memory.add(holder, growth);
    }

    private Holder holderOf(String id) {
        return memory.intern(Holder.of(caller(id), id));
    }
}
