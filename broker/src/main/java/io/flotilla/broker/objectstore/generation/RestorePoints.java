package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds what the object store has of a partition, whichever way it was saved. Blocks; thread-safe. */
public final class RestorePoints {
    /** The most problems that one finder lists for one partition. */
    public static final int MAX_PROBLEMS = 100;

    private interface Read<T> {
        T run() throws IOException;
    }

    private final ObjectStore store;

    public RestorePoints(ObjectStore store) {
        this.store = store;
    }

    /**
     * What was last saved, without looking at the objects with records. A partition that was restored, or whose tiering was switched,
     * has several backups for a while. The one that reaches furthest counts.
     */
    public RestorePoint saved(Origin source) throws IOException {
        List<String> problems = new ArrayList<>();
        Generations generations = new Generations(store, source);
        SavedPartition tiered =
                unlessCorrupt(() -> new Backups(store).partition(source), SavedPartition.EMPTY, problems);
        SavedGeneration own = generation(generations::newest, problems);
        SavedGeneration base = generation(generations::base, problems);
        SavedGeneration copy = own.generation().endOffset() >= base.generation().endOffset() ? own : base;
        if (copy.exists() && copy.generation().endOffset() >= tiered.endOffset()) {
            long start = Math.max(tiered.logStartOffset(), own.generation().startOffset());
            return new RestorePoint(
                    SavedPartition.EMPTY, copy.with(copy.generation().from(start)), problems);
        }
        if (tiered.endOffset() == 0
                && problems.isEmpty()
                && !generations.objectKeys().isEmpty()) {
            problems.add("its first copy is not complete, or the object under " + Generations.folder(source)
                    + " is missing");
        }
        return new RestorePoint(tiered, SavedGeneration.NONE, problems);
    }

    private static SavedGeneration generation(Read<Optional<SavedGeneration>> read, List<String> problems)
            throws IOException {
        return unlessCorrupt(() -> read.run().orElse(SavedGeneration.NONE), SavedGeneration.NONE, problems);
    }

    private static <T> T unlessCorrupt(Read<T> read, T otherwise, List<String> problems) throws IOException {
        try {
            return read.run();
        } catch (CorruptObjectException e) {
            problems.add(String.valueOf(e.getMessage()));
            return otherwise;
        }
    }

    /** The state in which a restored partition would begin. It finds missing objects, but reads no records. */
    public RestorePoint find(Origin source) throws IOException {
        RestorePoint saved = expected(source);
        RestorePoint point = adopt(saved);
        // A cluster that still runs may have replaced the objects between the two reads.
        RestorePoint current = point.problems().isEmpty() ? saved : expected(source);
        return current.equals(saved) ? point : adopt(current);
    }

    /** Leaders save a list of objects even for an empty partition, so a partition without one is not known to be empty. */
    RestorePoint expected(Origin source) throws IOException {
        RestorePoint saved = saved(source);
        boolean isOwn =
                saved.objects().stream().anyMatch(object -> object.origin().equals(source));
        if (isOwn || !saved.problems().isEmpty() || new Backups(store).hasManifest(source)) {
            return saved;
        }
        Generations generations = new Generations(store, source);
        String problem;
        if (!saved.isCopy() && base(source).isEmpty()) {
            problem = "none of its records return: the store has lost their list under %s, or they were never saved";
        } else if (generations.newest().isEmpty()
                && !store.list(saved.isCopy() ? source.copyPrefix() : source.prefix(), "")
                        .objects()
                        .isEmpty()) {
            problem = "only the records of its last restore return: the store has lost the list of the others under %s";
        } else {
            return saved;
        }
        return new RestorePoint(
                saved.tiered(),
                saved.copy(),
                List.of(problem.formatted(Origin.topicPrefix(source.clusterId(), source.topicId()))));
    }

    /** Like {@link #find}, but takes the history that was {@link Superseded} at a time, if there is one. */
    public RestorePoint find(Origin source, long supersededMs) throws IOException {
        Optional<RestorePoint> old = superseded(source, supersededMs);
        return old.isPresent() ? old.get() : find(source);
    }

    /** The state in which a partition would begin if it were restored from the history that was {@link Superseded} at a time. */
    public Optional<RestorePoint> superseded(Origin source, long atMs) throws IOException {
        List<Long> times = atMs == Superseded.NONE ? List.of() : SupersededHistory.times(store, source);
        Optional<Long> time = atMs == Superseded.LAST
                ? times.stream().max(Long::compare)
                : Superseded.nearest(times, Long::longValue, atMs);
        if (time.isPresent()) {
            return Optional.of(
                    adopt(SupersededHistory.read(store, source, time.get()).point()));
        }
        Optional<SavedGeneration> old =
                atMs == Superseded.LAST ? new Generations(store, source).superseded() : Optional.empty();
        return old.isEmpty()
                ? Optional.empty()
                : Optional.of(adopt(new RestorePoint(SavedPartition.EMPTY, old.get(), List.of())));
    }

    /** Turns what was saved into the state in which a restored partition begins, without the objects that are missing. */
    public RestorePoint adopt(RestorePoint saved) throws ObjectStoreException {
        Set<RemoteObject> missing = missing(saved);
        Predicate<RemoteObject> exists = object -> !missing.contains(object);
        SavedPartition tiered = saved.tiered().adopt(exists);
        SavedGeneration copy = saved.copy().with(saved.copy().generation().retain(exists));
        List<String> problems = new ArrayList<>(saved.problems());
        problems.addAll(describe(saved, missing.stream()));
        if (!missing.isEmpty()) {
            long all = saved.endOffset() - saved.startOffset();
            problems.add("only %d of %d saved offsets return".formatted(all - saved.offsetsIn(missing), all));
        }
        return new RestorePoint(tiered, copy, missing.size(), problems);
    }

    private static List<String> describe(RestorePoint point, Stream<RemoteObject> missing) {
        return missing.limit(MAX_PROBLEMS)
                .map(object -> Piece.Lost.missing(object.baseOffset(), object.endOffset(), point.key(object)))
                .map(Piece.Lost::describe)
                .toList();
    }

    /** The objects of a point that the store does not list, by offset. */
    public Set<RemoteObject> missing(RestorePoint point) throws ObjectStoreException {
        ObjectLookup lookup = new ObjectLookup(store);
        Set<RemoteObject> missing = new LinkedHashSet<>();
        for (RemoteObject object : point.objects()) {
            if (lookup.find(point.key(object)).isEmpty()) {
                missing.add(object);
            }
        }
        return missing;
    }

    /** Saves a result of {@link #find} as the state from which all replicas of a restored partition create their logs. */
    public void saveBase(Origin target, RestorePoint base) throws ObjectStoreException {
        Generations generations = new Generations(store, target);
        generations.saveMissing(base.problems());
        if (base.isCopy()) {
            generations.saveBase(base.copy());
        } else {
            new Backups(store).saveBase(target, base.tiered());
        }
    }

    /** What {@link #saveBase} saved, without its problems. */
    public Optional<RestorePoint> base(Origin target) throws IOException {
        Optional<SavedPartition> tiered = new Backups(store).base(target);
        return tiered.isPresent()
                ? Optional.of(new RestorePoint(tiered.get(), SavedGeneration.NONE, List.of()))
                : new Generations(store, target)
                        .base()
                        .map(copy -> new RestorePoint(SavedPartition.EMPTY, copy, List.of()));
    }

    /** How a partition was restored. Once it has a leader, the problems include the corrupt objects of a copy. */
    public RestorePoint restored(Origin target) throws IOException {
        RestorePoint base =
                base(target).orElse(new RestorePoint(SavedPartition.EMPTY, SavedGeneration.NONE, List.of()));
        Generations generations = new Generations(store, target);
        List<String> problems = new ArrayList<>(generations.missing());
        // After a complete restore, the leader's audit watches the objects.
        int missing = base.isCopy() || problems.isEmpty()
                ? problems.size()
                : missing(base).size();
        problems.addAll(generations.corrupt());
        return new RestorePoint(base.tiered(), base.copy(), missing, problems);
    }

    /**
     * Passes the batches of a result of {@link #find} in order, markers and aborted ones included. A batch is valid only during the call.
     *
     * @return the point's problems, and those of the batches that could not be read
     */
    public List<String> read(RestorePoint point, Consumer<RecordBatch> reader) throws ObjectStoreException {
        List<String> problems = new ArrayList<>(point.problems());
        ObjectScan scan = point.scan(store, point.startOffset(), Runnable::run);
        for (Piece piece = scan.next(1); piece != null; piece = scan.next(1)) {
            if (piece instanceof Piece.Batches batches) {
                BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(batches.bytes()));
                while (cursor.next() == BatchCursor.Step.BATCH) {
                    if (cursor.batch().nextOffset() > point.startOffset()) {
                        reader.accept(cursor.batch());
                    }
                }
            } else if (piece instanceof Piece.Lost lost && lost.cause() != Piece.Cause.UNLISTED) {
                problems.add(lost.describe());
            }
        }
        return problems;
    }
}
