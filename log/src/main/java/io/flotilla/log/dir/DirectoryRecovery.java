package io.flotilla.log.dir;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.model.LogId;
import io.flotilla.log.recovery.RedoReplay;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.verdict.KeepOrAbstain;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mends what the end of the last process has done to a log directory as a whole, before any log in it is opened: what only the redo
 * journal holds goes to the segments, and {@link KeepOrAbstain} learns which replicas may have lost votes or entries. What a single log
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
    private final KeepOrAbstain rule;

    DirectoryRecovery(
            FileSystem files,
            Path path,
            DirectoryIdentity identity,
            Flusher flusher,
            DirectoryRedo redo,
            LogInventory inventory,
            StopNote stop,
            KeepOrAbstain rule) {
        this.files = files;
        this.path = path;
        this.identity = identity;
        this.flusher = flusher;
        this.redo = redo;
        this.inventory = inventory;
        this.stop = stop;
        this.rule = rule;
    }

    /** Does all that is to be done, except for {@link #openVotes}. Where there is no room for it, it may be run again. */
    void run() throws IOException {
        if (identity.get() == null) {
            stop.running(inventory.logs());
        } else {
            recover(identity.get());
            if (!HardStateJournal.exists(files, path)) {
                forgetVotes(path.resolve(HardStateJournal.FILE) + " is missing");
            }
        }
    }

    /** Returns the terms and votes of the groups whose logs are here. Call it after {@link #run}. */
    HardStateJournal openVotes() throws IOException {
        return HardStateJournal.open(files, path, flusher, stop.last(), this::forgetVotes);
    }

    private void recover(MetaProperties owner) throws IOException {
        RedoReplay found = redo.read(owner, inventory.logs());
        if (stop.last() == LastStop.KILLED && found.showsLossOfCache()) {
            stop.cacheLost();
        }
        checkSeal(stop.seal());
        stop.running(inventory.logs());
        RedoReplay.Result replayed = redo.replay(found, stop.last());
        report(
                LossEvidence.SHORT_LOG,
                "The redo journal in " + path + " names missing segments",
                logsOf(replayed.lackingSegment()));
        // Otherwise the segments have all that was written, whatever the journal says.
        if (stop.last().mayHaveLostSectors()) {
            report(
                    LossEvidence.LOST_REDO_JOURNAL,
                    "The redo journal in " + path + " is corrupt or missing. Acknowledged records may be lost with it",
                    replayed.damaged() ? inventory.logs() : logsOf(replayed.incomplete()));
            if (replayed.ambiguous()) {
                report(
                        LossEvidence.AMBIGUOUS_REDO_FRAME,
                        "The last frame of the redo journal in " + path + " is torn or corrupt",
                        inventory.logs());
            }
        }
    }

    private void checkSeal(StopSeal seal) throws IOException {
        for (LogId log : inventory.logs()) {
            if (seal.contradicts(log)) {
                report(
                        LossEvidence.SHORT_LOG,
                        "The end of " + log.directoryName() + " has changed since the broker stopped",
                        List.of(log));
            }
        }
        if (HardStateJournal.exists(files, path) && seal.contradictsVotes()) {
            forgetVotes(path.resolve(HardStateJournal.FILE) + " is corrupt: it has changed since the broker stopped");
        }
    }

    private List<LogId> logsOf(Set<GroupId> groups) {
        return inventory.logs().stream()
                .filter(log -> groups.contains(log.group()))
                .toList();
    }

    /**
     * The votes given by the replicas here may be unknown: none may vote as if it remembered. Nor may one whose log is gone as well, of
     * which nothing tells any more, so the directory is to be taken for another one. The redo journal goes by its id, so read that first.
     */
    private void forgetVotes(String what) throws IOException {
        List<LogId> logs = inventory.logs();
        if (logs.isEmpty()) {
            LOG.warn("{}. {} holds no replicas, so the broker treats it as a new directory", what, path);
        } else {
            report(LossEvidence.LOST_VOTE_JOURNAL, what + ". Terms and votes may be lost with it", logs);
        }
        identity.renew();
    }

    private void report(LossEvidence evidence, String what, List<LogId> logs) throws IOException {
        if (logs.isEmpty()) {
            return;
        }
        if (rule.judge(evidence) == VoteVerdict.ABSTAIN) {
            LOG.error(
                    "{}: the {} replicas in {} do not vote until their leaders readmit them, which is automatic",
                    what,
                    logs.size(),
                    path);
        } else {
            LOG.warn(
                    "{}: until they catch up, the votes of {} replicas count only if all voters agree",
                    what,
                    logs.size());
        }
        for (LogId id : logs) {
            rule.report(new LogFiles(files, path, id), evidence);
        }
    }
}
