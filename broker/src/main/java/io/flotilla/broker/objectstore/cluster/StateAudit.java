package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.write.AuditSchedule;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Checks that the store still has the metadata and offsets that this broker has saved. Runs on the metadata loop. */
final class StateAudit {
    /**
     * A folder that this broker has saved.
     *
     * @param revision no save of this broker is later; empty unless the broker relies on its last save
     * @param saveAgain schedules another save
     */
    record SavedFolder(String prefix, Supplier<Optional<Revision>> revision, Runnable saveAgain) {}

    private enum Verdict {
        INTACT,
        LOST,
        NEWER
    }

    private final BackupContext context;
    private final Supplier<List<SavedFolder>> folders;
    private final AuditSchedule schedule;
    private final Deque<SavedFolder> unchecked = new ArrayDeque<>();

    /** The folders in which a later revision hides this broker's saves. */
    private final Map<String, SavedFolder> hidden = new TreeMap<>();

    private int spotChecks;

    StateAudit(BackupContext context, Supplier<List<SavedFolder>> folders) {
        this.context = context;
        this.folders = folders;
        this.schedule = new AuditSchedule(context.tier());
    }

    /** Checks one folder at a time if an audit is due, and resumes after a failure. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        CompletableFuture<Void> done = completedFuture(null);
        if (!schedule.isDue()) {
            return done;
        } else if (unchecked.isEmpty()) {
            schedule.begin();
            unchecked.addAll(folders.get());
        }
        for (SavedFolder folder : List.copyOf(unchecked)) {
            done = done.thenCompose(nothing -> check(folder)).thenRun(unchecked::remove);
        }
        return done.thenRun(() -> schedule.end(problem().isPresent()));
    }

    /** Checks the next folder in turn. */
    CompletableFuture<Void> spotCheck() {
        List<SavedFolder> all = folders.get();
        if (all.isEmpty()) {
            return completedFuture(null);
        }
        SavedFolder folder = all.get(Math.floorMod(spotChecks++, all.size()));
        return judge(folder).thenAccept(verdict -> {
            if (verdict != (hidden.containsKey(folder.prefix()) ? Verdict.NEWER : Verdict.INTACT)) {
                schedule.request();
            }
        });
    }

    boolean isInDoubt() {
        return schedule.isInDoubt() || problem().isPresent();
    }

    /** Why a restore would not read what this broker saves. */
    Optional<String> problem() {
        return hidden.values().stream()
                .filter(folder -> folder.revision().get().isPresent())
                .findFirst()
                .map(folder -> Backups.describeNewer(folder.prefix()));
    }

    private CompletableFuture<Void> check(SavedFolder folder) {
        return judge(folder).thenAccept(verdict -> {
            hidden.remove(folder.prefix());
            if (verdict == Verdict.NEWER) {
                hidden.put(folder.prefix(), folder);
            } else if (verdict == Verdict.LOST) {
                folder.saveAgain().run();
                schedule.lost("The cluster's state", 1, folder.prefix());
            }
        });
    }

    private CompletableFuture<Verdict> judge(SavedFolder folder) {
        return context.call(store -> {
                    String after = context.writer().lastSaveStart(folder.prefix());
                    Optional<String> found = new Folders(store).intactRevision(folder.prefix(), after);
                    // A save may have replaced the object during the first attempt.
                    return found.isPresent() ? found : new Folders(store).intactRevision(folder.prefix(), after);
                })
                .thenApply(found -> folder.revision()
                        .get()
                        .map(own -> compare(found, context.writer().latest(own)))
                        .orElse(Verdict.INTACT));
    }

    private static Verdict compare(Optional<String> found, Revision own) {
        return found.map(name -> name.compareTo(own.toString()) > 0 ? Verdict.NEWER : Verdict.INTACT)
                .orElse(Verdict.LOST);
    }
}
