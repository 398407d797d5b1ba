package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.log.remote.MergeRule;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ErasedCopy;
import io.flotilla.log.remote.format.ObjectMerger;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers missing tiered objects that another history has merged and then deleted. That happens to a cluster that was restored from older
 * volumes, and to one that reads the objects of a cluster that still runs. The leader copies their batches out of the merged object.
 * It fills the placeholder of a forced recovery in the same way. Only an object that this search does not find counts as lost.
 */
final class MergeRecovery implements Job {
    private static final Logger LOG = LoggerFactory.getLogger(MergeRecovery.class);

    /** A listed object that holds all offsets of a missing one. */
    private record Cover(Origin origin, ObjectName name, long size) {}

    private final Leadership leader;
    private final TieredRepair repair;
    private final PartitionAudit audit;
    private final MergedTiers tiers;
    private final TierServices services;
    private final RandomGenerator nonces;

    /** What the last search found, and has yet to be read. */
    private final Deque<Cover> covers = new ArrayDeque<>();

    /** The objects for which the last search ran. Empty once its covers have been read. */
    private List<RemoteObject> searched = List.of();

    MergeRecovery(
            Leadership leader, TieredRepair repair, PartitionAudit audit, MergedTiers tiers, TierServices services) {
        this.leader = leader;
        this.audit = audit;
        this.repair = repair;
        this.tiers = tiers;
        this.services = services;
        this.nonces = services.environment().random().newGenerator();
    }

    @Override
    public String action() {
        return "recover merged objects";
    }

    @Override
    public boolean isDue() {
        return !covers.isEmpty() || repair.hasUnsearched();
    }

    @Override
    public CompletableFuture<?> run() {
        return (covers.isEmpty() ? search() : recover(covers.element())).thenRun(() -> {
            if (covers.isEmpty()) {
                audit.report(repair.giveUp(searched));
                searched = List.of();
            }
        });
    }

    private CompletableFuture<?> search() {
        searched = repair.unsearched();
        List<RemoteObject> gone = repair.goneBetween(0, Long.MAX_VALUE);
        return services.store()
                .run(leader.replica().loop(), store -> findCovers(store, gone))
                .thenAccept(covers::addAll);
    }

    /** Blocks. */
    private static List<Cover> findCovers(ObjectStore store, List<RemoteObject> gone) throws ObjectStoreException {
        List<Cover> found = new ArrayList<>();
        for (Origin origin : gone.stream().map(RemoteObject::origin).distinct().toList()) {
            for (ObjectStore.Listed listed : new Folders(store).listAll(origin.prefix())) {
                ObjectName.parse(listed.key().substring(origin.prefix().length()))
                        .filter(name -> name.isMerged() && coversAny(name, gone))
                        .ifPresent(name -> found.add(new Cover(origin, name, listed.size())));
            }
        }
        return found;
    }

    private static boolean coversAny(ObjectName name, List<RemoteObject> gone) {
        return RemoteObject.endingAfter(gone, name.baseOffset()).stream()
                .limit(1)
                .anyMatch(object -> name.covers(object.name()) && !name.equals(object.name()));
    }

    /** Replaces the first run of missing objects within a cover. The cover stays in the queue until it yields nothing. */
    private CompletableFuture<?> recover(Cover cover) {
        List<RemoteObject> run = new ArrayList<>();
        for (RemoteObject object :
                repair.goneBetween(cover.name().baseOffset(), cover.name().endOffset())) {
            boolean continues = run.isEmpty() || run.getLast().endOffset() == object.baseOffset();
            if (continues
                    && object.origin().equals(cover.origin())
                    && cover.name().covers(object.name())) {
                run.add(object);
            }
        }
        long nonce = nonces.nextLong();
        CompletableFuture<Optional<RemoteObject>> stored = run.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : services.store().run(leader.replica().loop(), store -> put(store, cover, run, nonce));
        return stored.thenCompose(object -> {
            if (object.isEmpty()) {
                covers.remove();
                return CompletableFuture.completedFuture(null);
            }
            return tiers.replace(object.get()).thenRun(() -> {
                repair.checked(run, List.of());
                LOG.info(
                        "{}: recovered {} missing objects from {}",
                        leader.replica().name(),
                        run.size(),
                        cover.name());
            });
        });
    }

    /** Returns nothing if the cover lacks the run's batches. Blocks. */
    private Optional<RemoteObject> put(ObjectStore store, Cover cover, List<RemoteObject> run, long nonce)
            throws IOException {
        leader.requireCurrent();
        if (run.size() == 1 && !run.get(0).isPlaceholder() && run.get(0).name().covers(cover.name())) {
            return putRewrite(store, cover, run.get(0), nonce);
        } else if (cover.size() > MergeRule.MAX_BYTES) {
            return Optional.empty();
        }
        ObjectReader.Whole source = new ObjectReader(store).whole(cover.origin(), cover.name(), cover.size());
        if (source == null) {
            return Optional.empty();
        }
        ObjectMerger merger = new ObjectMerger(
                run.get(0).baseOffset(), (int) cover.size(), services.settings().objectBytes());
        long endOffset = run.getLast().endOffset();
        merger.add(source, endOffset);
        if (merger.endOffset() != endOffset) {
            return Optional.empty();
        }
        ObjectMerger.Merged merged =
                merger.finish(leader.origin(), leader.term(), nonce, max(run, RemoteObject::uploadedMs));
        if (!isCopyOf(
                run, merged.object(), cover, beginsErased(source, run.get(0).baseOffset()))) {
            return Optional.empty();
        }
        store.put(merged.object().key(), merged.content());
        return Optional.of(merged.object());
    }

    /** Copies the {@linkplain Rewrites rewrite} of a missing object. It has that object's timestamps, and may be of any size. Blocks. */
    private Optional<RemoteObject> putRewrite(ObjectStore store, Cover cover, RemoteObject missing, long nonce)
            throws IOException {
        ObjectReader reader = new ObjectReader(store);
        try {
            RemoteObject source = reader.index(cover.origin(), cover.name(), cover.size())
                    .toObject(cover.origin(), cover.name(), cover.size(), missing.uploadedMs());
            if (source.maxTimestamp() != missing.maxTimestamp()) {
                return Optional.empty();
            }
            ErasedCopy content = new ErasedCopy(reader, source, 0, leader.origin());
            RemoteObject copy = content.toObject(leader.origin(), leader.term(), ObjectName.mergedNonce(nonce));
            store.put(copy.key(), content);
            return Optional.of(copy);
        } catch (CorruptObjectException e) {
            return Optional.empty();
        } catch (ObjectStoreException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Whether the batch at an offset has lost records, as in a rewrite. */
    private static boolean beginsErased(ObjectReader.Whole source, long offset) {
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(source.batches()));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (cursor.batch().baseOffset() >= offset && !cursor.batch().isControl()) {
                return cursor.batch().isCompacted();
            }
        }
        return false;
    }

    /**
     * Another history can have other records at the same offsets, so the batches must match the run in time, and in size
     * unless they are erased. A placeholder
     * knows neither, but only its own object and later merges have at least its term.
     */
    private static boolean isCopyOf(List<RemoteObject> run, RemoteObject copy, Cover cover, boolean isErased) {
        if (run.stream().anyMatch(RemoteObject::isPlaceholder)) {
            return cover.name().term() >= max(run, RemoteObject::term);
        }
        return (isErased
                        || copy.dataBytes()
                                == run.stream()
                                        .mapToLong(RemoteObject::dataBytes)
                                        .sum())
                && copy.maxTimestamp() == max(run, RemoteObject::maxTimestamp);
    }

    private static long max(List<RemoteObject> run, ToLongFunction<RemoteObject> field) {
        return run.stream().mapToLong(field).max().orElseThrow();
    }
}
