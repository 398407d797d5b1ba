package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.MergeRule;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectMerger;
import io.flotilla.log.remote.format.ObjectReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces runs of small objects with one, in a manifest or in a copy: first the object, then the list that names it. It reads the store,
 * not the disk, and leaves the replaced objects to the sweeps; see {@link ReplacedObjects}.
 */
final class Merges implements Job {
    /** How many merges a broker runs at a time. */
    static final int MAX_RUNNING = 2;

    private static final long MAX_SPAN_MS = TimeUnit.DAYS.toMillis(1);

    /** A merged object takes at most one part in so many of the topic's retention. */
    private static final int PARTS_OF_RETENTION = 10;

    /** The tiered objects of a partition, or those of its copy. */
    interface Subject {
        /** Whether the topic's settings let new objects into this list. */
        boolean acceptsUploads();

        /** Whether a merge may start now. */
        boolean mayMerge();

        /** The objects that end after an offset and after the log start, in order. */
        List<RemoteObject> objectsFrom(long offset);

        /** The log start that the saved list has. The undo list has taken the records below it. */
        long savedStartOffset();

        /** Where the objects of an origin are. Any thread. */
        String prefix(Origin origin);

        /** Lists a stored object in place of those whose offsets it holds. */
        CompletableFuture<Void> replace(RemoteObject merged);
    }

    private final Leadership leader;
    private final Subject subject;
    private final TierServices services;
    private final Slots slots;
    private final RandomGenerator nonces;

    /** Offsets that no merge crosses in this term, because an object there is cold, unreadable or does not continue its predecessor. */
    private final NavigableSet<Long> borders = new TreeSet<>();

    /** The rule of the last search. */
    private @Nullable MergeRule rule;

    /** The last object that this rule will never merge, or null. Searches begin after it. */
    private @Nullable RemoteObject lastFinished;

    /** The newest object at the last search, if that found nothing. An idle partition needs no further search. */
    private @Nullable RemoteObject lastSearched;

    private long pausedUntilMs = Long.MIN_VALUE;

    /**
     * The outcome of reading a run.
     *
     * @param merged holds its first {@code count} objects; null for fewer than two
     * @param borders where the next runs must end
     */
    private record Outcome(int count, @Nullable RemoteObject merged, List<Long> borders) {}

    Merges(Leadership leader, Subject subject, TierServices services, Slots slots) {
        this.leader = leader;
        this.subject = subject;
        this.services = services;
        this.slots = slots;
        this.nonces = services.environment().random().newGenerator();
    }

    @Override
    public String action() {
        return "merge small objects";
    }

    /** It never queues for a slot, because the partition's uploads would wait too. */
    @Override
    public boolean isDue() {
        return services.settings().mergeObjects() > 1
                && services.elapsedMs() >= pausedUntilMs
                && slots.running() < MAX_RUNNING
                && subject.mayMerge()
                && !nextRun().isEmpty();
    }

    /** The first object stays: the undo list may name it, and its upload time is the age of a copy. */
    private List<RemoteObject> nextRun() {
        MergeRule current = currentRule();
        List<RemoteObject> rest = subject.objectsFrom(lastFinished == null ? 0 : lastFinished.baseOffset());
        if (lastFinished != null
                && (!current.equals(rule) || rest.isEmpty() || !rest.get(0).equals(lastFinished))) {
            lastFinished = null;
            lastSearched = null;
            rest = subject.objectsFrom(0);
        }
        rule = current;
        if (rest.isEmpty() || rest.getLast().equals(lastSearched)) {
            return List.of();
        }
        MergeRule.Choice choice = current.choose(rest.subList(1, rest.size()), this::mayJoin);
        lastFinished = rest.get(choice.finishedObjects());
        borders.headSet(lastFinished.baseOffset()).clear();
        lastSearched = choice.run().isEmpty() ? rest.getLast() : null;
        return choice.run();
    }

    private MergeRule currentRule() {
        ReplicaView replica = leader.replica();
        return new MergeRule(
                services.settings().mergeObjects(),
                within(
                        replica.config().retentionBytes(),
                        Math.min(MergeRule.MAX_BYTES, services.settings().objectBytes())),
                within(replica.config().retentionMs(), MAX_SPAN_MS));
    }

    private static long within(long retention, long max) {
        return retention < 0 ? max : Math.min(max, retention / PARTS_OF_RETENTION);
    }

    /** Borrowed objects stay where they are, or a rehearsal would copy production's history. */
    private boolean mayJoin(RemoteObject first, RemoteObject second) {
        return first.origin().equals(leader.origin())
                && second.origin().equals(leader.origin())
                && (borders.isEmpty() || !borders.contains(second.baseOffset()));
    }

    @Override
    public CompletableFuture<?> run() {
        List<RemoteObject> run = List.copyOf(nextRun());
        long nonce = nonces.nextLong();
        long startMs = services.elapsedMs();
        EventLoop loop = leader.replica().loop();
        return slots.run(loop, () -> services.store().run(loop, store -> merge(store, run, nonce)))
                .thenCompose(this::commit)
                // A partition with a long backlog leaves the slots to others for half of the time.
                .thenRun(() -> pausedUntilMs = 2 * services.elapsedMs() - startMs);
    }

    /** Reading a cold object costs a fee, and so does deleting it early. Blocks. */
    private Outcome merge(ObjectStore store, List<RemoteObject> run, long nonce) throws ObjectStoreException {
        ObjectLookup lookup = new ObjectLookup(store);
        List<Long> aroundCold = new ArrayList<>();
        for (RemoteObject object : run) {
            if (lookup.isCold(subject.prefix(object.origin()) + object.name())) {
                aroundCold.addAll(List.of(object.baseOffset(), object.endOffset()));
            }
        }
        return aroundCold.isEmpty() ? put(store, run, nonce) : new Outcome(0, null, aroundCold);
    }

    /** Merges the longest start of a run that is intact and continuous. Blocks. */
    private Outcome put(ObjectStore store, List<RemoteObject> run, long nonce) throws ObjectStoreException {
        ObjectReader reader = new ObjectReader(store, (origin, name) -> subject.prefix(origin) + name);
        int bytes = (int) run.stream().mapToLong(RemoteObject::size).sum();
        ObjectMerger merger = new ObjectMerger(
                run.get(0).baseOffset(), bytes, services.settings().objectBytes());
        ObjectIndex previous = null;
        long uploadedMs = 0;
        int count = 0;
        for (RemoteObject object : run) {
            leader.requireCurrent();
            ObjectReader.Whole source = reader.whole(object.origin(), object.name(), object.size());
            if (source == null || (previous != null && !previous.isContinuedBy(source.index()))) {
                break;
            }
            merger.add(source, object.endOffset());
            if (merger.endOffset() != object.endOffset()) {
                return new Outcome(0, null, List.of(run.get(1).baseOffset()));
            }
            previous = source.index();
            uploadedMs = Math.max(uploadedMs, object.uploadedMs());
            count++;
        }
        List<Long> border =
                count < run.size() ? List.of(run.get(Math.max(1, count)).baseOffset()) : List.of();
        if (count < 2) {
            return new Outcome(count, null, border);
        }
        ObjectMerger.Merged merged = merger.finish(leader.origin(), leader.term(), nonce, uploadedMs);
        store.put(subject.prefix(leader.origin()) + merged.object().name(), merged.content());
        return new Outcome(count, merged.object(), border);
    }

    private CompletableFuture<Void> commit(Outcome outcome) {
        borders.addAll(outcome.borders());
        RemoteObject merged = outcome.merged();
        return merged == null
                ? CompletableFuture.completedFuture(null)
                : subject.replace(merged)
                        .thenRun(() -> services.metrics().mergedObjects.add(outcome.count()));
    }
}
