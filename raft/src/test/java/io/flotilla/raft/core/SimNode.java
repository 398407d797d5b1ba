package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.SnapshotRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A host for one core, in memory: a disk whose writes become durable only when told to, and whose reads happen when told
 * to. Everything that is not durable is gone after a crash.
 */
final class SimNode {
    /** Snapshots travel in so many parts. */
    private static final int SNAPSHOT_PARTS = 3;

    private record Sync(LogImage image, LogMark mark) {}

    /** What was durable when a disk was lost. */
    private record Disk(LogImage log, HardState hardState, long snapshotIndex) {}

    final int id;
    private final SimCluster cluster;
    private final RandomGenerator random;
    private RaftCore core;
    private LogImage written;
    private LogImage durable;
    private HardState durableHardState = HardState.INITIAL;
    private long snapshotIndex;
    private LogMark mark;
    private boolean dirty;
    private Sync sync;
    private InstallSnapshot install;
    private SnapshotRequest partial;
    private long partialBytes;
    private final Deque<HardState> hardStates = new ArrayDeque<>();
    private final Deque<Replicate> replications = new ArrayDeque<>();
    private final Deque<SendSnapshot> snapshots = new ArrayDeque<>();

    /** Disks that were lost and may be found again. */
    private final List<Disk> disks = new ArrayList<>();

    /** All that was on disks that are lost. */
    private final List<LogImage> lost = new ArrayList<>();

    /** The last snapshot of its volume, or null. */
    private Disk volumeSnapshot;

    private int life;
    private boolean rolledBack;
    private boolean forgetful;

    /** It runs on an earlier disk, and does not know yet what that means. */
    private boolean outdated;

    private boolean incomplete;
    private LostTail lostTail = LostTail.UNBOUNDED;

    SimNode(int id, Configuration configuration, SimCluster cluster, RandomGenerator random) {
        this.id = id;
        this.cluster = cluster;
        this.random = random;
        written = LogImage.empty(configuration);
        durable = written;
        start();
    }

    RaftCore core() {
        return core;
    }

    boolean isRunning() {
        return core != null;
    }

    LogImage written() {
        return written;
    }

    LogImage durable() {
        return durable;
    }

    /** True if the entry is, or once was, on this node's disk. */
    boolean everHeld(EntryRef entry) {
        return durable.holds(entry) || lost.stream().anyMatch(image -> image.holds(entry));
    }

    /** The members in every state that this node's log may come to be in again: what is committed and durable stays. */
    List<Configuration> stillPossible() {
        long settled = core == null ? snapshotIndex : Math.min(core.commitIndex(), durable.lastIndex());
        List<Configuration> all = new ArrayList<>();
        for (LogImage log : List.of(written, durable)) {
            all.add(log.configurationAt(settled));
            log.entries().stream()
                    .filter(entry -> entry.configuration() != null && entry.firstIndex() > settled)
                    .forEach(entry -> all.add(entry.configuration()));
        }
        all.removeIf(Configuration.NONE::equals);
        return all;
    }

    /** How many times this node has gone on with another disk. */
    int life() {
        return life;
    }

    /** Links end with the process: nothing from before arrives after the news that it is back. */
    void start() {
        cluster.flights().removeIf(flight -> flight.from() == id);
        Trust trust = new Trust(Trust.State.VOTING, incomplete ? lostTail : null);
        if (forgetful) {
            trust = trust.after(rolledBack ? Trust.Event.ROLLBACK_FOUND : Trust.Event.STATE_LOST);
        }
        DurableState found = durable.recover(durableHardState, snapshotIndex, trust);
        core = new RaftCore(cluster.options(id), found, random, cluster.rules());
        written = durable;
        mark = new LogMark(written.lastIndex(), 0);
        tellTime();
    }

    /** Stops at once. {@code kept} decides how much of what was written but not synced reached the disk all the same. */
    void crash(RandomGenerator kept) {
        core = null;
        if (kept != null) {
            keepSomeUnsyncedWrites(kept);
        }
        dirty = false;
        sync = null;
        install = null;
        partial = null;
        hardStates.clear();
        replications.clear();
        snapshots.clear();
    }

    /** Stops at once, and loses its disk. */
    void wipe() {
        crash(null);
        disks.add(new Disk(durable, durableHardState, snapshotIndex));
        use(new Disk(LogImage.empty(Configuration.NONE), HardState.INITIAL, 0));
        forgetful = true;
    }

    /** How many disks it has lost. */
    int lostDisks() {
        return disks.size();
    }

    /** Stops at once, and goes on with a disk that it had lost, as if nothing had happened since. The present one is gone. */
    void bringBack(int disk) {
        crash(null);
        Disk found = disks.get(disk);
        use(found);
        forgetful = found.hardState().isForgetful();
        outdated = !forgetful;
    }

    /** Copies its volume, or stops at once and returns to the last copy. */
    void snapshotOrRollBack() {
        if (volumeSnapshot == null) {
            volumeSnapshot = new Disk(durable, durableHardState, snapshotIndex);
            return;
        }
        crash(null);
        use(volumeSnapshot);
        volumeSnapshot = null;
        forgetful = true;
        rolledBack = true;
    }

    /** Stops at once, and finds up to so many of its last entries corrupt. Only its snapshot is spared. */
    void truncate(int entries) {
        crash(null);
        long uncovered = durable.entries().stream()
                .filter(entry -> entry.firstIndex() > snapshotIndex)
                .count();
        use(new Disk(durable.withoutLast((int) Math.min(entries, uncovered)), durableHardState, snapshotIndex));
        forgetful = true;
    }

    /** Continues with an empty log, as a broker does after a verdict. The journal keeps the term. */
    private void rereplicate() {
        crash(null);
        use(new Disk(LogImage.empty(Configuration.NONE), durableHardState, 0));
        forgetful = true;
        start();
        cluster.ids().without(id).forEach(other -> {
            cluster.down(other, id);
            cluster.up(other, id);
            cluster.up(id, other);
        });
    }

    /** Becomes the only voter, and waits until that is committed, as the operator's command does. Returns false if the core refuses. */
    boolean force(int term) {
        tellTime();
        if (core.forceSoleVoter(term) != null) {
            return false;
        }
        cluster.checker().onRecovery(this, term);
        outdated = false;
        drain();
        while (canPersist()) {
            persist();
        }
        while (canFinishSync() || canStartSync()) {
            if (canStartSync()) {
                startSync();
            }
            finishSync();
        }
        return true;
    }

    private void use(Disk disk) {
        lost.add(durable);
        rolledBack = false;
        life++;
        incomplete = false;
        durable = disk.log();
        durableHardState = disk.hardState();
        snapshotIndex = disk.snapshotIndex();
    }

    /**
     * Stops at once, and loses up to so many of its last entries, which it had acknowledged from memory. A configuration is on the disk
     * before it counts, and all before it.
     */
    void losePower(int entries, boolean knowsEnd) {
        crash(null);
        lostTail = LostTail.UNBOUNDED;
        if (knowsEnd && !incomplete && !durable.entries().isEmpty()) {
            EntryRef last = durable.entries().get(durable.entries().size() - 1);
            lostTail = new LostTail(last.term(), last.firstIndex());
        }
        lost.add(durable);
        int uncovered = 0;
        for (EntryRef entry : durable.entries()) {
            uncovered = entry.configuration() != null || entry.firstIndex() <= snapshotIndex ? 0 : uncovered + 1;
        }
        durable = durable.withoutLast(Math.min(entries, uncovered));
        incomplete = true;
    }

    /** True if it lost a disk and has not been readmitted since, or may still lack entries, as far as a restart would know. */
    boolean hasLost() {
        return forgetful || incomplete || outdated;
    }

    private void keepSomeUnsyncedWrites(RandomGenerator kept) {
        for (int n = kept.nextInt(hardStates.size() + 1); n > 0; n--) {
            keep(hardStates.remove());
        }
        if (kept.nextBoolean() && written.baseIndex() == durable.baseIndex()) {
            int common = 0;
            while (common < Math.min(written.entries().size(), durable.entries().size())
                    && written.entries().get(common).equals(durable.entries().get(common))) {
                common++;
            }
            int size = common + kept.nextInt(written.entries().size() - common + 1);
            durable = new LogImage(
                    durable.baseIndex(),
                    durable.baseTerm(),
                    durable.baseConfiguration(),
                    written.entries().subList(0, size));
        }
    }

    /** The journal decides from the first record on; before, that there are no files does. */
    private void keep(HardState state) {
        durableHardState = state;
        forgetful = state.isForgetful();
        rolledBack &= forgetful;
        outdated &= !forgetful;
    }

    /** Carries out what the core asks until it asks nothing more. */
    void drain() {
        incomplete = core.isIncomplete();
        while (core.hasReady()) {
            Ready ready = core.ready();
            ready.messages().forEach(envelope -> cluster.send(id, envelope.to(), envelope.message()));
            if (ready.hardState() != null) {
                hardStates.add(ready.hardState());
            }
            write(ready);
            replications.addAll(ready.replications());
            snapshots.addAll(ready.snapshots());
            cluster.checker().onReady(this, ready);
            if (ready.part() != null) {
                take(ready.part());
            }
        }
    }

    private void write(Ready ready) {
        if (ready.truncateFrom() != 0) {
            written = written.truncate(ready.truncateFrom());
        }
        written = written.append(ready.entries());
        dirty |= ready.truncateFrom() != 0 || !ready.entries().isEmpty();
        mark = ready.mark();
        if (ready.install() != null) {
            install = ready.install();
        }
    }

    private void take(TakePart taken) {
        SnapshotRequest part = taken.part();
        if (partial == null || !partial.isPartOfSame(part)) {
            partial = part;
            partialBytes = 0;
        }
        partialBytes += part.offset() == partialBytes ? 1 : 0;
        long held = partialBytes;
        if (held == part.totalBytes()) {
            partial = null;
        }
        core.partTaken(taken, held);
    }

    boolean canStartSync() {
        return dirty && sync == null;
    }

    void startSync() {
        sync = new Sync(written, mark);
        dirty = false;
    }

    boolean canFinishSync() {
        return sync != null;
    }

    void finishSync() {
        Sync done = sync;
        sync = null;
        if (done.mark().generation() == mark.generation()) { // Else the cut may have undone it.
            durable = done.image().compact(durable.baseIndex());
        }
        core.appended(done.mark());
        drain();
    }

    boolean canPersist() {
        return !hardStates.isEmpty();
    }

    void persist() {
        keep(hardStates.remove());
        tellTime();
        core.hardStatePersisted(durableHardState);
        drain();
    }

    boolean canInstall() {
        return install != null;
    }

    void install(boolean succeeds) {
        InstallSnapshot done = install;
        install = null;
        if (succeeds) {
            written = new LogImage(done.index(), done.term(), done.configuration(), List.of());
            durable = written;
            snapshotIndex = done.index();
            dirty = false;
            core.snapshotInstalled(done);
        } else {
            core.snapshotFailed(done);
        }
        drain();
    }

    boolean canRead() {
        return !replications.isEmpty() || !snapshots.isEmpty();
    }

    /** Carries out the oldest intent, sending at most {@code maxEntries}; gives it up if {@code fails}. */
    void read(int maxEntries, boolean fails) {
        if (!replications.isEmpty()) {
            readEntries(replications.remove(), maxEntries, fails);
        } else {
            readSnapshot(snapshots.remove(), fails);
        }
        drain();
    }

    private void readEntries(Replicate intent, int maxEntries, boolean fails) {
        if (!core.isCurrent(intent)) {
            return;
        }
        if (fails || intent.nextIndex() <= written.baseIndex()) {
            core.sendFailed(intent.peer());
            return;
        }
        List<EntryRef> entries = new ArrayList<>();
        for (EntryRef entry : written.entries()) {
            if (entry.lastIndex() >= intent.nextIndex() && entries.size() < maxEntries) {
                entries.add(entry);
            }
        }
        AppendRequest request = new AppendRequest(
                intent.term(), intent.prevIndex(), intent.prevTerm(), core.commitIndex(), intent.awaited(), entries);
        cluster.send(id, intent.peer(), request);
        core.sent(intent, request.lastIndex(), entries.size());
    }

    private void readSnapshot(SendSnapshot intent, boolean fails) {
        if (!core.isCurrent(intent)) {
            return;
        }
        if (fails || snapshotIndex < intent.minIndex()) {
            core.sendFailed(intent.peer());
            return;
        }
        long offset = intent.heldIndex() == snapshotIndex ? intent.heldBytes() : 0;
        SnapshotRequest part = new SnapshotRequest(
                intent.term(),
                snapshotIndex,
                written.termAt(snapshotIndex),
                core.configurationAt(snapshotIndex),
                offset,
                SNAPSHOT_PARTS,
                0,
                0);
        if (!part.configuration().equals(written.configurationAt(snapshotIndex))) {
            throw new AssertionError("members at " + snapshotIndex + " are " + part.configuration()
                    + ", but the log says " + written.configurationAt(snapshotIndex));
        }
        cluster.send(id, intent.peer(), part);
    }

    /** Takes a snapshot at the commit index and forgets the log up to {@code index}, the end of an entry. */
    void compact(long index) {
        long newest = Math.min(core.commitIndex(), durable.lastIndex());
        EntryRef last = written.at(newest);
        if (last != null && last.lastIndex() == newest && index <= newest && durable.termAt(newest) == last.term()) {
            snapshotIndex = newest;
            core.compacted(index + 1);
            written = written.compact(index);
            durable = durable.compact(index);
        }
    }

    private void tellTime() {
        core.time(cluster.clockOf(id));
    }

    void step(int from, RaftMessage message) {
        tellTime();
        LogChecks checks = core.checks();
        if (checks.refuses(message.term())) {
            return;
        }
        cluster.checker().onConflict(this, checks.conflictWith(message));
        Verdict verdict = checks.checkMessage(from, message, KindOfLog.PLAIN);
        if (verdict == null && message instanceof AppendRequest request) {
            verdict = checks.checkEntries(request, KindOfLog.PLAIN);
        }
        if (verdict == null) {
            core.step(from, message);
        } else if (verdict.action() != Trust.Action.REFUSE) {
            rereplicate();
        }
        drain();
    }

    void tick() {
        tellTime();
        core.tick();
        drain();
    }

    void campaign() {
        tellTime();
        core.campaign();
        drain();
    }

    /** Proposes a batch of {@code records}; its size in bytes is made unique, so that entries can be told apart. */
    void propose(int records) {
        if (core.propose(EntryKind.RECORDS, records, cluster.nextPayload()) instanceof ProposeResult.Accepted) {
            drain();
        }
    }

    ChangeResult change(Configuration next) {
        ChangeResult result = core.proposeConfiguration(next);
        drain();
        return result;
    }

    /** Asks for an index to read at; the checker holds the answer against what is committed by now. */
    void read(long readId) {
        tellTime();
        cluster.checker().onRead(this, readId);
        core.readIndex(readId);
        drain();
    }

    void sendCommitNotice(int to) {
        if (core.role() == Role.LEADER && to != id) {
            cluster.send(id, to, new CommitNotice(core.term(), core.commitIndex(), core.termAt(core.commitIndex())));
        }
    }
}
