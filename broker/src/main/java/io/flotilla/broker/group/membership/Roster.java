package io.flotilla.broker.group.membership;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * One group: the newest value of each of its records. Immutable, so commands can draft changes and other threads can read it. It does not
 * depend on the order of records with different keys, which makes a compacted log replay to the same roster.
 */
public final class Roster<G, M, T extends Comparable<T>> {
    /** The epoch of a group without records and of its empty target. Members need an epoch above 0 before the first assignment. */
    public static final int INITIAL_EPOCH = 1;

    /** The roster itself, and what the coordinator notes about the group outside the log. */
    private static final int OWN_BYTES = 800;

    /** A member's timers. */
    private static final int TIMER_BYTES = 400;

    /** An entry of {@link #holders} or {@link #instances}, with its set. */
    private static final int HOLDER_BYTES = 160;

    private final GroupFormat<G, M, T> format;
    private final String id;

    // Only replay assigns these, to a copy that nobody else has yet.
    private G state;
    private @Nullable Integer epoch;
    private @Nullable ConsumerGroupTargetAssignmentMetadataValue targetEpoch;
    private PSortedMap<String, M> members = TreePMap.empty();
    private PSortedMap<String, SortedSet<T>> targets = TreePMap.empty();
    private PSortedMap<String, Progress<T>> progress = TreePMap.empty();
    /** The inverse of {@link #progress}. In the middle of a compacted log even an exclusive thing can have several holders. */
    private PSortedMap<T, PSortedSet<String>> holders = TreePMap.empty();
    /** The static members by instance id. Only in the middle of a compacted log can an id have several. */
    private PSortedMap<String, PSortedSet<String>> instances = TreePMap.empty();
    /** Of {@link #members}; a trait that no member has may be missing. */
    private PSortedMap<Trait, Counts> counts = TreePMap.empty();
    /** How many of {@link #targets} are not empty. */
    private int filledTargets;

    private Object assignmentsToken = new Object();
    /** The estimate for all fields; each replay measures only what it changes. */
    private long heapBytes;

    Roster(GroupFormat<G, M, T> format, String id) {
        this.format = format;
        this.id = id;
        this.state = format.initialState();
        this.heapBytes = OWN_BYTES + HeapSize.of(id) + format.stateBytes(state);
    }

    private Roster(Roster<G, M, T> original) {
        this.format = original.format;
        this.id = original.id;
        this.state = original.state;
        this.epoch = original.epoch;
        this.targetEpoch = original.targetEpoch;
        this.members = original.members;
        this.targets = original.targets;
        this.progress = original.progress;
        this.holders = original.holders;
        this.instances = original.instances;
        this.counts = original.counts;
        this.filledTargets = original.filledTargets;
        this.assignmentsToken = original.assignmentsToken;
        this.heapBytes = original.heapBytes;
    }

    public String id() {
        return id;
    }

    public G state() {
        return state;
    }

    public int epoch() {
        return epoch == null ? INITIAL_EPOCH : epoch;
    }

    /** Returns the group epoch for which the targets were computed. */
    public int targetEpoch() {
        return targetEpoch == null ? INITIAL_EPOCH : targetEpoch.assignmentEpoch();
    }

    /** Returns when the targets were computed, in milliseconds since the epoch; 0 if unknown. */
    public long targetTimestamp() {
        return targetEpoch == null ? 0 : targetEpoch.assignmentTimestamp();
    }

    /** Returns the members by id. */
    public SortedMap<String, M> members() {
        return members;
    }

    /**
     * Returns a member.
     *
     * @throws CoordinatorException UNKNOWN_MEMBER_ID if there is none
     */
    public M requireMember(String memberId) {
        M member = members.get(memberId);
        if (member == null) {
            throw new CoordinatorException(
                    ErrorCode.UNKNOWN_MEMBER_ID, "Member " + memberId + " is not a member of group " + id + ".");
        }
        return member;
    }

    /** Returns how many members have each name of a trait. */
    public Counts counts(Trait trait) {
        return counts.getOrDefault(trait, Counts.NONE);
    }

    /** Returns the id of the member with this instance id, or null. */
    public @Nullable String staticMember(String instanceId) {
        PSortedSet<String> found = instances.get(instanceId);
        return found == null ? null : found.first();
    }

    /** Returns whether any member's target has something in it. */
    boolean hasTargets() {
        return filledTargets > 0;
    }

    /** Returns a key for caches. Rosters with equal tokens have the same members, which are assigned the same things. */
    public Object assignmentsToken() {
        return assignmentsToken;
    }

    public SortedSet<T> target(String memberId) {
        return targets.getOrDefault(memberId, Collections.emptySortedSet());
    }

    public Progress<T> progress(String memberId) {
        Progress<T> known = progress.get(memberId);
        return known == null ? Progress.joining() : known;
    }

    /** Returns whether a member is assigned the thing or still revoking it. A static member that is away does not count. */
    public boolean isHeld(T thing) {
        return holders.getOrDefault(thing, TreePSet.empty()).stream()
                .anyMatch(holder ->
                        members.containsKey(holder) && progress(holder).epoch() != StaticMembers.AWAY);
    }

    /** Returns the members, apart from this one, that are assigned the thing or still revoking it. */
    public List<String> otherHolders(String memberId, T thing) {
        return holders.getOrDefault(thing, TreePSet.empty()).stream()
                .filter(holder -> !holder.equals(memberId) && members.containsKey(holder))
                .toList();
    }

    /** Returns Kafka's name of the state: Empty, Assigning, Reconciling or Stable. */
    public String phase() {
        if (members.isEmpty()) {
            return "Empty";
        }
        if (epoch() > targetEpoch()) {
            return "Assigning";
        }
        boolean reconciled =
                members.keySet().stream().allMatch(member -> progress(member).isReconciledTo(targetEpoch()));
        return reconciled ? "Stable" : "Reconciling";
    }

    /** Returns the keys of all records, the main one last. */
    List<RecordKey> keys() {
        GroupFormat.Types types = format.types();
        List<RecordKey> keys = new ArrayList<>();
        progress.keySet().forEach(member -> keys.add(new RecordKey(types.progress(), id, member)));
        targets.keySet().forEach(member -> keys.add(new RecordKey(types.target(), id, member)));
        if (targetEpoch != null) {
            keys.add(new RecordKey(types.targetEpoch(), id, null));
        }
        members.keySet().forEach(member -> keys.add(new RecordKey(types.member(), id, member)));
        keys.addAll(format.otherKeys(id, state));
        if (epoch != null) {
            keys.add(new RecordKey(types.group(), id, null));
        }
        return keys;
    }

    /** Estimates the heap that the group takes, which is none if it has no records. */
    long heapBytes() {
        return hasRecords() ? heapBytes : 0;
    }

    boolean hasRecords() {
        return epoch != null || !members.isEmpty() || !keys().isEmpty();
    }

    /** Returns the roster with one record stored, or removed if {@code in} is null. */
    Roster<G, M, T> replay(RecordKey key, @Nullable ByteBuf in) {
        GroupFormat.Types types = format.types();
        short version = in == null ? RecordKey.VERSION : in.readShort();
        String member = Objects.requireNonNullElse(key.name(), "");
        Roster<G, M, T> next = new Roster<>(this);
        if (key.type() == types.group()) {
            GroupFormat.GroupValue<G> value = in == null ? null : format.readGroup(state, in, version);
            next.epoch = value == null ? null : value.epoch();
            next.replaceState(value == null ? state : value.state());
        } else if (key.type() == types.targetEpoch()) {
            next.targetEpoch = in == null ? null : ConsumerGroupTargetAssignmentMetadataValue.read(in, version);
        } else if (key.type() == types.member()) {
            next.members = in == null ? members.minus(member) : members.plus(member, format.readMember(in, version));
            next.heapBytes += growth(members, next.members, member, format::memberBytes)
                    + (long) TIMER_BYTES * (next.members.size() - members.size());
            next.recount(members.get(member), next.members.get(member));
            next.moveInstance(member, members.get(member), next.members.get(member));
            next.assignmentsToken = new Object();
        } else if (key.type() == types.target()) {
            next.targets = in == null
                    ? targets.minus(member)
                    : targets.plus(member, Collections.unmodifiableSortedSet(format.readTarget(in, version)));
            next.heapBytes += growth(targets, next.targets, member, this::assignedBytes);
            next.filledTargets += Boolean.compare(
                    target(member).isEmpty(), next.target(member).isEmpty());
        } else if (key.type() == types.progress()) {
            next.progress =
                    in == null ? progress.minus(member) : progress.plus(member, format.readProgress(in, version));
            next.moveHoldings(member, progress(member), next.progress(member));
            long moreHeld =
                    (long) next.progress(member).heldCount() - progress(member).heldCount();
            next.heapBytes += growth(progress, next.progress, member, this::progressBytes) + HOLDER_BYTES * moreHeld;
        } else {
            next.replaceState(format.replayOther(state, key, in, version));
        }
        return next;
    }

    private void replaceState(G next) {
        heapBytes += format.stateBytes(next) - format.stateBytes(state);
        state = next;
    }

    private long assignedBytes(Set<T> assigned) {
        return HeapSize.of(assigned, format::assignedBytes);
    }

    private long progressBytes(Progress<T> member) {
        return HeapSize.SMALL_OBJECT
                + assignedBytes(member.assigned().keySet())
                + assignedBytes(member.revoking().keySet());
    }

    private static <V> long growth(Map<String, V> before, Map<String, V> after, String member, ToLongFunction<V> size) {
        return entryBytes(after, member, size) - entryBytes(before, member, size);
    }

    private static <V> long entryBytes(Map<String, V> map, String member, ToLongFunction<V> size) {
        V value = map.get(member);
        return value == null ? 0 : HeapSize.ENTRY + HeapSize.of(member) + size.applyAsLong(value);
    }

    private void recount(@Nullable M before, @Nullable M after) {
        for (Trait trait : Trait.values()) {
            Counts known = counts(trait);
            Counts next = known.replace(
                    before == null ? List.of() : format.names(before, trait),
                    after == null ? List.of() : format.names(after, trait));
            counts = next.names().isEmpty() ? counts.minus(trait) : counts.plus(trait, next);
            heapBytes += next.heapBytes() - known.heapBytes();
        }
    }

    private void moveInstance(String member, @Nullable M before, @Nullable M after) {
        String former = before == null ? null : format.instanceId(before);
        if (former != null) {
            instances = without(instances, former, member);
            heapBytes -= HOLDER_BYTES;
        }
        String instanceId = after == null ? null : format.instanceId(after);
        if (instanceId != null) {
            instances = with(instances, instanceId, member);
            heapBytes += HOLDER_BYTES;
        }
    }

    private void moveHoldings(String member, Progress<T> before, Progress<T> after) {
        held(before).filter(thing -> !after.holds(thing)).forEach(thing -> holders = without(holders, thing, member));
        held(after).filter(thing -> !before.holds(thing)).forEach(thing -> holders = with(holders, thing, member));
        if (!before.assigned().keySet().equals(after.assigned().keySet())) {
            assignmentsToken = new Object();
        }
    }

    private static <K> PSortedMap<K, PSortedSet<String>> with(
            PSortedMap<K, PSortedSet<String>> index, K key, String member) {
        return index.plus(key, index.getOrDefault(key, TreePSet.empty()).plus(member));
    }

    private static <K> PSortedMap<K, PSortedSet<String>> without(
            PSortedMap<K, PSortedSet<String>> index, K key, String member) {
        PSortedSet<String> rest = index.getOrDefault(key, TreePSet.empty()).minus(member);
        return rest.isEmpty() ? index.minus(key) : index.plus(key, rest);
    }

    private Stream<T> held(Progress<T> member) {
        return Stream.concat(member.assigned().keySet().stream(), member.revoking().keySet().stream());
    }
}
