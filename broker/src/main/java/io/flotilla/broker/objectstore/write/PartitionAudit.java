package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that the store still has one partition's saved objects and their list, a page at a time. It reads no records. No other job
 * runs during a page, so an object that a confirmed leader misses was deleted from outside.
 */
final class PartitionAudit implements Job {
    /** The tiered objects of a partition, or those of its copy. */
    interface Subject {
        /** Whether the leader relies on anything in the store. */
        boolean isSaved();

        /** The objects that end after an offset, in order. */
        List<RemoteObject> objectsFrom(long offset);

        /** Any thread. */
        String key(RemoteObject object);

        /** The folder with the list of the objects; empty while the leader has yet to save it. */
        Optional<String> listFolder();

        /** Schedules another save of that list. */
        void listLost();

        /** Takes the result for a page of objects, and returns the losses that it did not know. */
        List<RemoteObject> checked(List<RemoteObject> objects, List<RemoteObject> missing);

        /** Whether it already knows of missing objects. */
        boolean hasLosses();
    }

    private final Leadership leader;
    private final Subject subject;
    private final StoreCalls store;
    private final FolderWriter folders;
    private final AuditSchedule schedule;

    /** Where the audit in progress continues; 0 between audits. */
    private long nextOffset;

    PartitionAudit(Leadership leader, Subject subject, TierServices services) {
        this.leader = leader;
        this.subject = subject;
        this.store = services.store();
        this.folders = services.folders();
        this.schedule = new AuditSchedule(services);
    }

    @Override
    public String action() {
        return "check its objects";
    }

    @Override
    public boolean isDue() {
        return subject.isSaved() && schedule.isDue();
    }

    boolean isInDoubt() {
        return subject.isSaved() && schedule.isInDoubt();
    }

    @Override
    public CompletableFuture<?> run() {
        if (nextOffset == 0) {
            schedule.begin();
        }
        List<RemoteObject> page = subject.objectsFrom(nextOffset).stream()
                .limit(ObjectStore.MAX_KEYS)
                .toList();
        return checkObjects(page).thenCompose(nothing -> {
            if (page.size() == ObjectStore.MAX_KEYS) {
                nextOffset = page.getLast().endOffset();
                return completedFuture(null);
            }
            return subject.listFolder()
                    .map(this::checkList)
                    .orElse(completedFuture(null))
                    .thenRun(() -> {
                        nextOffset = 0;
                        schedule.end(subject.hasLosses());
                    });
        });
    }

    /** Looks for these objects now. Call it only from a job. */
    CompletableFuture<Void> checkObjects(List<RemoteObject> page) {
        return page.isEmpty()
                ? completedFuture(null)
                : findMissing(page).thenAccept(missing -> report(subject.checked(page, missing)));
    }

    /** Reports newly found losses, if there are any. */
    void report(List<RemoteObject> lost) {
        if (!lost.isEmpty()) {
            schedule.lost(leader.replica().name(), lost.size(), subject.key(lost.get(0)));
        }
    }

    /** Makes an audit due, because a read has missed an object. */
    void request() {
        schedule.request();
    }

    private CompletableFuture<Void> checkList(String folder) {
        return store.run(
                        leader.replica().loop(),
                        objects -> new Folders(objects).intactRevision(folder, folders.lastSaveStart(folder)))
                .thenCompose(found -> found.isPresent()
                        ? completedFuture(null)
                        : leader.confirm().thenRun(() -> {
                            subject.listLost();
                            schedule.lost(leader.replica().name(), 1, folder);
                        }));
    }

    /** Whether a spot check could find anything new. */
    boolean canSpotCheck() {
        return subject.isSaved() && !subject.hasLosses() && !oldest().isEmpty();
    }

    /** Looks for the oldest object, which a lifecycle rule takes first. Other jobs may run meanwhile. */
    CompletableFuture<Void> spotCheck() {
        return !canSpotCheck()
                ? completedFuture(null)
                : findMissing(oldest()).thenAccept(missing -> {
                    if (canSpotCheck() && missing.equals(oldest())) {
                        schedule.request();
                    }
                });
    }

    private List<RemoteObject> oldest() {
        return subject.objectsFrom(0).stream().limit(1).toList();
    }

    /** A successor may have deleted objects that a deposed leader still expects. */
    private CompletableFuture<List<RemoteObject>> findMissing(List<RemoteObject> expected) {
        return store.run(leader.replica().loop(), objects -> unlisted(objects, expected))
                .thenCompose(missing -> missing.isEmpty()
                        ? completedFuture(missing)
                        : leader.confirm().thenApply(nothing -> missing));
    }

    /** An object of the wrong size counts as missing. Blocks. */
    private List<RemoteObject> unlisted(ObjectStore objects, List<RemoteObject> expected) throws ObjectStoreException {
        List<RemoteObject> missing = new ArrayList<>();
        ObjectLookup lookup = new ObjectLookup(objects);
        for (RemoteObject object : expected) {
            if (lookup.find(subject.key(object))
                    .filter(listed -> listed.size() == object.size())
                    .isEmpty()) {
                missing.add(object);
            }
        }
        return missing;
    }
}
