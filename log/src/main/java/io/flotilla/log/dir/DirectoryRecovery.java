package io.flotilla.log.dir;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogId;
import io.flotilla.log.recovery.RedoReplay;
import io.flotilla.log.segment.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mends what the end of the last process has done to a log directory as a whole, before any log in it is opened: what only the redo
 * journal holds goes to the segments, and replicas whose votes or entries may be lost are marked as forgetful. What a single log
 * needs is done when that is opened ({@link io.flotilla.log.recovery.Recovery}). Blocking; not thread-safe.
 */
final class DirectoryRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRecovery.class);

    private final FileSystem files;
    private final Path path;
    private final DirectoryIdentity identity;
    private final Flusher flusher;
    private final DirectoryRedo redo;
    private final LogInventory inventory;
    private final StopNote stop;

    DirectoryRecovery(
            FileSystem files,
            Path path,
            DirectoryIdentity identity,
            Flusher flusher,
            DirectoryRedo redo,
            LogInventory inventory,
            StopNote stop) {
        this.files = files;
        this.path = path;
        this.identity = identity;
        this.flusher = flusher;
        this.redo = redo;
        this.inventory = inventory;
        this.stop = stop;
    }

    /**
     * Does all that is to be done. Where there is no room for it, it may be run again.
     *
     * @return terms and votes of the groups whose logs are here
     */
    HardStateJournal run() throws IOException {
        if (identity.get() == null) {
            stop.running(inventory.logs());
        } else {
            recover(identity.get().directoryId());
            if (!HardStateJournal.exists(files, path)) {
                forgetVotes(path.resolve(HardStateJournal.FILE) + " is missing");
            }
        }
        return HardStateJournal.open(files, path, flusher, stop.last(), this::forgetVotes);
    }

    private void recover(UUID id) throws IOException {
        RedoReplay found = redo.read(id, inventory.logs());
        if (stop.last() == LastStop.KILLED && found.showsLossOfCache()) {
            stop.cacheLost();
        }
        stop.running(inventory.logs());
        List<LogId> lacking = redo.replay(found, inventory.logs(), stop.last());
        if (!lacking.isEmpty()) {
            forget("The redo journal in " + path + " is corrupt. Acknowledged records may be lost with it", lacking);
        }
    }

    /**
     * The votes given by the replicas here may be unknown: none may vote as if it remembered. Nor may one whose log is gone as well, of
     * which nothing tells any more, so the directory is to be taken for another one. Last, for the redo journal goes by its id.
     */
    private void forgetVotes(String what) throws IOException {
        List<LogId> logs = inventory.logs();
        if (logs.isEmpty()) {
            LOG.warn("{}. {} holds no replicas, so the broker treats it as a new directory", what, path);
        } else {
            forget(what + ". Terms and votes may be lost with it", logs);
        }
        identity.renew();
    }

    private void forget(String what, List<LogId> logs) throws IOException {
        LOG.error(
                "{}: the {} replicas in {} do not vote until their leaders readmit them, which is automatic",
                what,
                logs.size(),
                path);
        for (LogId id : logs) {
            new LogFiles(files, path, id).setForgetful();
        }
    }
}
