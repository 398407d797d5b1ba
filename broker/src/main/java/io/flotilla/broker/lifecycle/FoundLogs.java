package io.flotilla.broker.lifecycle;

import static io.flotilla.raft.core.HardState.FORGOTTEN;

import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.lifecycle.Voting.Decision;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.fs.FileInUseException;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.model.LogId;
import io.flotilla.log.verdict.LossEvidence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settles what becomes of the logs that a broker finds on its disks when it starts, before any of them is opened: metadata says
 * which are wanted here, and since when the broker has had which directory. Used once; blocking.
 *
 * <p>A directory that was away may hold replicas that were made anew in another one meanwhile, and have voted and acknowledged
 * there. It must not come about that they vote twice, or that one broker has two logs of a partition. So where all directories
 * are here in which that can have happened, the copy counts that its group last took in; otherwise the replicas in the returned
 * directory remember nothing, until their groups have taken them in anew. What does not count is set aside.
 */
public final class FoundLogs {
    private static final Logger LOG = LoggerFactory.getLogger(FoundLogs.class);
    private static final LogBursts.Kind DELETIONS =
            new LogBursts.Kind(LOG, "Deleted {} more replicas of deleted topics or moved partitions");

    /** Why a log that the metadata assigns elsewhere is set aside, and not deleted. */
    static final String MAY_HAVE_MOVED_HERE =
            "the cluster metadata assigns its partition to other brokers, but may have lost entries";

    private final int nodeId;
    private final LogDirectories directories;
    private final MetadataImage image;
    private final boolean mayHaveKnownMore;
    private final LogBursts logBursts;
    /** Directories that were away, with the record in which they had come when they were last used. */
    private final Map<LogDirectory, Long> returned = new LinkedHashMap<>();

    /** Directories that are older copies of themselves; see {@link RollbackWatch}. */
    private final List<LogDirectory> rolledBack;

    /**
     * @param image newer than this broker's registration
     * @param mayHaveKnownMore whether what this broker went by last may have been newer: after an unsafe recovery the cluster goes on with less
     */
    FoundLogs(
            int nodeId,
            LogDirectories directories,
            MetadataImage image,
            boolean mayHaveKnownMore,
            LogBursts logBursts) {
        this.nodeId = nodeId;
        this.directories = directories;
        this.image = image;
        // A restored sole voter gets here before any peer can tell it of the rollback. Its other directories can.
        this.mayHaveKnownMore = mayHaveKnownMore
                || directories
                        .working()
                        .anyMatch(directory -> directory.counter().metadataOffset() >= image.registeredAt(nodeId));
        this.logBursts = logBursts;
        this.rolledBack = directories
                .working()
                .filter(directory -> directory.counter().isRolledBack())
                .toList();
    }

    /** @throws UncheckedIOException when it cannot be told now what becomes of them, because no files can be opened */
    void settle() {
        directories.working().forEach(this::noteIfReturned);
        directories.working().forEach(this::removeUnwanted);
        int working = directories.workingIds().size();
        returned.forEach(this::forgetIfMuchIsHidden);
        rolledBack.forEach(this::markRolledBackLogs);
        Set<LogId> all = new LinkedHashSet<>();
        directories.working().forEach(directory -> all.addAll(directory.logs().list()));
        all.forEach(this::keepOneCopy);
        if (directories.workingIds().size() < working) {
            // The directory that has just failed may hold a newer copy than one that has returned.
            returned.forEach(this::forgetIfMuchIsHidden);
        }
        // Last: after a crash all this is looked at again.
        directories.working().forEach(this::noteRegistration);
    }

    private void noteIfReturned(LogDirectory directory) {
        try {
            OptionalLong noted = directory.notes().registered();
            if (noted.isPresent() && noted.getAsLong() != since(directory)) {
                LOG.warn("Log directory {} is back after this broker ran without it", directory.path());
                returned.put(directory, noted.getAsLong());
            }
        } catch (IOException e) {
            fail(directory, "failed to read its registration with this broker", e);
        }
    }

    private void noteRegistration(LogDirectory directory) {
        try {
            OptionalLong noted = directory.notes().registered();
            long since = since(directory);
            if (since >= 0 && (noted.isEmpty() || noted.getAsLong() != since)) {
                directory.notes().noteRegistered(since);
            }
        } catch (NoSpaceException e) {
            LOG.warn("Failed to record the registration of {} with this broker: {}", directory.path(), e.getMessage());
            if (returned.containsKey(directory)) {
                fail(directory, "failed to record its registration with this broker", e);
            }
        } catch (IOException e) {
            fail(directory, "failed to record its registration with this broker", e);
        }
    }

    /** Whoever can open no files knows nothing of a directory, good or bad: then nothing is settled. */
    private static void fail(LogDirectory directory, String what, IOException cause) {
        if (cause instanceof TooManyOpenFilesException || cause instanceof FileInUseException) {
            throw new UncheckedIOException(cause);
        }
        directory.fail(what, cause);
    }

    private long since(LogDirectory directory) {
        return image.directorySince(nodeId, id(directory));
    }

    private static UUID id(LogDirectory directory) {
        return directory.identity().directoryId();
    }

    private static boolean isMetadata(LogId log) {
        return log.topicId().equals(PartitionId.METADATA.topicId());
    }

    // ---- what metadata does not want here

    private void removeUnwanted(LogDirectory directory) {
        for (LogId found : directory.logs().list()) {
            TopicInfo topic = image.topic(found.topicId());
            if (isMetadata(found)) {
                continue;
            }
            if (image.isDeleted(found.topicId())) {
                deleteIfThereIsRoom(directory, found, "its topic was deleted while this broker was down");
            } else if (topic == null || found.partition() >= topic.partitions()) {
                setAside(directory, found, "it is unknown to the cluster's metadata");
            } else if (topic.assignments().get(found.partition()).isHostedBy(nodeId)) {
                continue;
            } else if (mayHaveKnownMore) {
                // It may have moved here, and the others have deleted theirs, in records that the cluster has lost.
                setAside(directory, found, MAY_HAVE_MOVED_HERE);
            } else {
                deleteIfThereIsRoom(directory, found, "its partition is assigned to other brokers");
            }
        }
    }

    /** A full disk is to keep no broker from starting. */
    private void deleteIfThereIsRoom(LogDirectory directory, LogId found, String why) {
        try {
            delete(directory, found, why, logBursts);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof NoSpaceException)) {
                throw e;
            }
            LOG.warn("{} stays until the next start, though {}: {}", found.directoryName(), why, e.getMessage());
        }
    }

    /** @throws UncheckedIOException when it is where it was, because no files can be opened */
    public static void setAside(LogDirectory directory, LogId found, String why) {
        try {
            directory.logs().setAside(found, why);
        } catch (IOException e) {
            fail(directory, found.directoryName() + " cannot be set aside", e);
        }
    }

    /** Like {@link #setAside}, but frees the log's space. */
    static void discard(LogDirectory directory, LogId found, String why) {
        try {
            directory.logs().discard(found, why);
        } catch (IOException e) {
            fail(directory, found.directoryName() + " cannot be removed", e);
        }
    }

    /** @throws UncheckedIOException when that has not come to its end, because no files can be opened or there is no room */
    static void delete(LogDirectory directory, LogId logId, String why, LogBursts logBursts) {
        try {
            directory.logs().delete(logId);
            logBursts.log(DELETIONS, "{} deleted: {}", logId.directoryName(), why);
        } catch (ShortageException e) {
            throw new UncheckedIOException(e);
        } catch (IOException e) {
            LOG.error("Failed to delete {}: {}", logId.directoryName(), why, e);
        }
    }

    // ---- what was away

    private void forgetIfMuchIsHidden(LogDirectory directory, long lastSince) {
        // One may have failed since this broker has registered with it.
        boolean areAllHere = directories.workingIds().containsAll(image.directories(nodeId));
        if (areAllHere && image.showsAllSinceLeft(nodeId, id(directory), lastSince)) {
            return;
        }
        int count = 0;
        for (LogId log : directory.logs().list()) {
            try {
                if (isMetadata(log)) {
                    continue;
                }
                UUID source = LogMove.movedFrom(directory, log);
                long inUseUntil = image.directoryInUseUntil(nodeId, id(directory), lastSince);
                boolean isSourceAway =
                        source != null && !directories.workingIds().contains(source);
                Decision decision =
                        decide(log, assignment -> new Voting.Returned(assignment, inUseUntil, isSourceAway));
                store(decision, directory, log);
                count += decision == Decision.OUTDATED ? 1 : 0;
            } catch (IOException e) {
                fail(directory, "failed to record that " + log.directoryName() + " may be out of date", e);
                return;
            }
        }
        if (count > 0) {
            LOG.warn(
                    "The {} replicas in {} may be outdated, because they may have run in other directories"
                            + " meanwhile: they do not vote until their leaders readmit them, which is automatic",
                    count,
                    directory.path());
        }
    }

    private static void store(Decision decision, LogDirectory directory, LogId log) throws IOException {
        if (decision == Decision.SUPERSEDED) {
            forgetVotes(directory, log);
        } else if (decision == Decision.ROLLED_BACK) {
            LossEvidence evidence = directory.counter().metadataOffset() < 0
                    ? LossEvidence.ROLLED_BACK_WITHOUT_COUNTER
                    : LossEvidence.ROLLED_BACK_DIRECTORY;
            directory.logs().report(log, evidence);
        } else if (!decision.votes()) {
            directory.logs().report(log, LossEvidence.OUTDATED_DIRECTORY);
        }
    }

    /**
     * Has the only replica not lead with an old log, which is kept for {@code partition recover}. To mark it as forgetful would not do: what an
     * only replica has lost is lost, and it leads with the rest.
     */
    private static void forgetVotes(LogDirectory directory, LogId log) throws IOException {
        HardStateJournal journal = directory.journal();
        if (journal == null) {
            throw new NoSpaceException("the disk is full", null);
        }
        journal.prepare(log.group(), new HardState(journal.load(log.group()).term(), FORGOTTEN));
    }

    private Decision decide(LogId log, Function<Assignment, Voting.Facts> facts) {
        TopicInfo topic = image.topic(log.topicId());
        if (topic == null || !topic.hasPartition(log.partition())) {
            return Decision.OUTDATED; // A full or failing disk has kept it from being removed.
        }
        return Voting.decide(nodeId, facts.apply(topic.assignments().get(log.partition())));
    }

    // ---- rollbacks

    private void markRolledBackLogs(LogDirectory directory) {
        try {
            for (LogId log : directory.logs().list()) {
                if (!isMetadata(log)) {
                    store(decideAfterRollback(directory, log), directory, log);
                }
            }
            directory.counter().finishRollback(image.registeredAt(nodeId));
        } catch (IOException e) {
            fail(directory, "failed to record that it was rolled back", e);
        }
    }

    private Decision decideAfterRollback(LogDirectory directory, LogId log) throws IOException {
        long offset = directory.counter().metadataOffset();
        boolean lostState = isForgetful(directory, log) && !directory.logs().isRolledBack(log);
        return decide(
                log,
                assignment ->
                        new Voting.RolledBack(assignment, offset, holders(log).size() > 1, lostState));
    }

    // ---- copies

    /**
     * A log as it is found in one directory.
     *
     * @param origin the directory that it was copied from, if a move was under way, or null
     */
    private record Copy(LogDirectory directory, boolean forgetful, UUID origin) {}

    private List<LogDirectory> holders(LogId log) {
        return directories
                .working()
                .filter(directory -> directory.logs().contains(log))
                .toList();
    }

    private void keepOneCopy(LogId log) {
        List<LogDirectory> holders = holders(log);
        if (holders.size() < 2) {
            return;
        }
        List<Copy> copies = holders.stream()
                .map(directory -> look(directory, log))
                .filter(Objects::nonNull)
                .toList();
        if (copies.size() < 2 || isMetadata(log)) {
            return;
        }
        Copy newest = copies.stream()
                .max(Comparator.comparing((Copy copy) -> !copy.forgetful())
                        .thenComparing(this::leftBefore)
                        .thenComparing(copy -> !isMereCopy(copy, copies)))
                .orElseThrow();
        for (Copy other : copies) {
            String why = "the replica is in " + newest.directory().path() + " now";
            if (other != newest && isMereCopy(other, copies)) {
                delete(other.directory(), log, why, logBursts);
            }
            // Also what could not be deleted: if that fails too, the directory has failed, and nobody opens it there.
            if (other != newest && other.directory().logs().contains(log)) {
                setAside(other.directory(), log, why);
            }
        }
    }

    /** Looks at a log; null if its directory fails. */
    private static Copy look(LogDirectory directory, LogId log) {
        try {
            return new Copy(directory, isForgetful(directory, log), LogMove.movedFrom(directory, log));
        } catch (IOException e) {
            fail(directory, log.directoryName() + " cannot be inspected", e);
            return null;
        }
    }

    /** When the directory left, which makes what is in it old; what never left is newer than all. */
    private long leftBefore(Copy copy) {
        LogDirectory directory = copy.directory();
        return returned.containsKey(directory) ? image.directoryLeftBefore(nodeId, id(directory)) : Long.MAX_VALUE;
    }

    /** Whether the replica of a log does not remember what it has promised, as far as its directory can tell now. */
    static boolean isForgetful(LogDirectory directory, LogId log) throws IOException {
        HardStateJournal journal = directory.journal();
        return directory.logs().isForgetful(log)
                || journal != null && journal.load(log.group()).votedFor() == FORGOTTEN;
    }

    /** Whether a move was under way and had not come about: what was copied counts. */
    private static boolean isMereCopy(Copy copy, List<Copy> copies) {
        return copies.stream().anyMatch(other -> id(other.directory()).equals(copy.origin()));
    }
}
