package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.recovery.LogMatch;
import io.flotilla.log.recovery.UnopenedLog;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a log that may be damaged where it must be read to be opened: repairs it with matching entries of other replicas,
 * for as long as it takes and the log is wanted, and likewise waits for room on a full disk, for files that can be opened, and for memory.
 * Where others have compacted the log, what they hold does not fit in: then the log is set aside and begun anew. Used once. Blocking
 * work runs in the background, the rest on any thread, one step at a time.
 */
final class RepairBeforeOpening {
    private static final Logger LOG = LoggerFactory.getLogger(RepairBeforeOpening.class);
    private static final long RETRY_MS = 1_000;
    /** How long corruption above the commit mark waits for peers that start later, before recovery truncates the log there. */
    private static final long MAX_DEFERRAL_MS = 30_000;
    /** With fewer, the group could not elect a leader without this replica. */
    private static final int LEAST_OTHERS = 2;

    private final LogId logId;
    private final PartitionId id;
    private final LogDirectory directory;
    private final Function<Losses, OpenResult> open;
    private final Map<PartitionId, UnopenedLog> served;
    private final PeerCopies peers;
    private final Executor blocking;
    private final EventLoop loop;
    private final OpeningOwner owner;
    private final CompletableFuture<OpenResult.Opened> opened = new CompletableFuture<>();
    /** The brokers that answered in this round, but could not repair the spot. */
    private final Set<Integer> unhelpful = new HashSet<>();
    /** The start offsets of those whose logs start after the spot. */
    private final Map<Integer, Long> laterStarts = new HashMap<>();
    /** Null until the log turns out to be corrupt. */
    private UnopenedLog log;

    private Losses losses = Losses.DEFERRED;
    private volatile boolean isOverdue;
    private boolean isWaiting;
    /** What another replica holds did not fit in. */
    private boolean isMisfit;

    /**
     * @param open opens the log, given what a replica with peers does about losses; blocks
     * @param served holds the log while it waits, for the repairs of its peers
     * @param owner asked whether to go on, and told what is wrong each time something is
     */
    RepairBeforeOpening(
            LogId logId,
            LogDirectory directory,
            Function<Losses, OpenResult> open,
            Map<PartitionId, UnopenedLog> served,
            PeerCopies peers,
            Executor blocking,
            EventLoop loop,
            OpeningOwner owner) {
        this.logId = logId;
        this.id = new PartitionId(logId.topicId(), logId.partition());
        this.directory = directory;
        this.open = open;
        this.served = served;
        this.peers = peers;
        this.blocking = blocking;
        this.loop = loop;
        this.owner = owner;
    }

    /** Fails with {@link ReplicaOpener.DamagedException} when it is not wanted any more or cannot be repaired. */
    CompletableFuture<OpenResult.Opened> run() {
        blocking.execute(this::attempt);
        return opened.whenComplete((result, failure) -> served.remove(id, log));
    }

    private void attempt() {
        if (!owner.wants()) {
            // A broker that is told to stop while it starts is not to read through all its logs first.
            opened.completeExceptionally(new ReplicaOpener.DamagedException("not wanted any more"));
            return;
        }
        OpenResult result;
        try {
            result = open.apply(losses);
        } catch (RuntimeException e) {
            if (e.getCause() instanceof ShortageException shortage) {
                await(shortage, this::attempt);
            } else {
                opened.completeExceptionally(e);
            }
            return;
        } catch (OutOfMemoryError e) {
            await(e, this::attempt);
            return;
        }
        if (result instanceof OpenResult.Opened done) {
            opened.complete(done);
            return;
        }
        OpenResult.Damaged damaged = (OpenResult.Damaged) result;
        String what = damaged.damage().toString();
        if (owner.wants()) {
            owner.damaged(what, damaged.remains());
        }
        if (damaged.spot() == null || isAlone() || !owner.wants()) {
            opened.completeExceptionally(new ReplicaOpener.DamagedException(what));
            return;
        }
        peers.damageFound();
        LOG.error("{} is corrupt, and opens once it is repaired from other replicas: {}", logId.directoryName(), what);
        if (!damaged.spot().isCommitted()) {
            loop.schedule(() -> isOverdue = true, MAX_DEFERRAL_MS);
        }
        again(damaged.spot());
    }

    /** The cluster metadata is of no use without its beginning. */
    private boolean isMissingEverywhere(DamagedSpot spot) {
        return !id.equals(PartitionId.METADATA)
                && spot.segment() < log.startOffset()
                && !members().isEmpty()
                && laterStarts.keySet().containsAll(members());
    }

    /** Gives up the segments that no replica has. */
    private void trim() {
        try {
            log.keepFrom(Collections.min(laterStarts.values()));
            losses = Losses.TRIMMED;
            attempt();
        } catch (ShortageException e) {
            await(e, this::trim);
        } catch (IOException e) {
            opened.completeExceptionally(new UncheckedIOException(e));
        }
    }

    private List<Integer> members() {
        return id.equals(PartitionId.METADATA)
                ? peers.others()
                : owner.replicas().stream().filter(peers::isOther).toList();
    }

    /** Whether this is known to be the only replica, so that nobody can help. */
    private boolean isAlone() {
        List<Integer> replicas = owner.replicas();
        return !replicas.isEmpty() && replicas.stream().noneMatch(peers::isOther);
    }

    /**
     * A log that is new, or that must be mended, takes some room on the disk, and every log takes files, and memory to read it: there may be some
     * soon.
     */
    private void await(Throwable shortage, Runnable then) {
        if (!owner.wants()) {
            opened.completeExceptionally(new ReplicaOpener.DamagedException(shortage.getMessage()));
            return;
        }
        if (!isWaiting) {
            isWaiting = true;
            LOG.error("{} cannot be opened yet; retrying. {}", logId.directoryName(), shortage.getMessage());
            owner.damaged(shortage.getMessage(), null);
        }
        loop.schedule(() -> blocking.execute(then), RETRY_MS);
    }

    private void fill(DamagedSpot spot, List<Integer> brokers, int next) {
        if (next == brokers.size()) {
            if (losses == Losses.DEFERRED && isMissingEverywhere(spot)) {
                trim();
            } else if (spot.isCommitted()) {
                considerBeginningAnew(spot);
            } else if (losses == Losses.FETCHED) {
                // Recovery could not truncate the log here: a segment is missing that was empty at the last snapshot.
                isMisfit = true;
                considerBeginningAnew(spot);
            } else if (isOverdue || unhelpful.containsAll(members())) {
                losses = Losses.FETCHED;
                attempt();
            } else {
                later(spot);
            }
            return;
        }
        peers.read(brokers.get(next), id, spot.index())
                .whenCompleteAsync(
                        (entries, failure) -> {
                            if (failure == null) {
                                put(spot, entries, brokers, next);
                            } else {
                                fill(spot, brokers, next + 1);
                            }
                        },
                        blocking);
    }

    /**
     * Sets the log aside when all other replicas are there and have all that this one knows to be committed (one that is being
     * taken in anew itself says that it has nothing), and what they hold does not fit in, because they or this one have compacted
     * it or their logs start after the spot. What is begun in its place remembers nothing, and does not vote before its group has taken it in anew; those who do are a
     * majority without it.
     */
    private void considerBeginningAnew(DamagedSpot spot) {
        List<Integer> members = members();
        if (members.size() < LEAST_OTHERS || directory.journal() == null) {
            later(spot);
            return;
        }
        long committed = directory.journal().committed(logId.group());
        peers.availablePositions(members, id)
                .thenAcceptAsync(
                        positions -> {
                            List<Integer> needed = id.equals(PartitionId.METADATA)
                                    ? votersAmong(members, positions.values())
                                    : members;
                            boolean haveAll = needed.size() >= LEAST_OTHERS
                                    && needed.stream()
                                            .map(positions::get)
                                            .allMatch(position ->
                                                    position != null && position.durableIndex() >= committed);
                            boolean fitsNot = haveAll
                                    && (isMisfit
                                            || needed.stream()
                                                    .map(positions::get)
                                                    .anyMatch(position -> position.alteredIndex() >= spot.index()
                                                            || position.startIndex() > spot.index()));
                            if (fitsNot && owner.wants()) {
                                beginAnew(spot);
                            } else {
                                later(spot);
                            }
                        },
                        blocking);
    }

    /**
     * The brokers that vote according to the newest configuration in the answers; all of them if no answer names voters. Without its
     * metadata a broker knows only {@code controller.quorum.voters}, which may name brokers that have lost their vote or are gone.
     */
    private static List<Integer> votersAmong(List<Integer> brokers, Collection<RangeChecksumResponse> answers) {
        return answers.stream()
                .filter(answer -> !answer.voters().isEmpty())
                .max(Comparator.comparingLong(RangeChecksumResponse::membersIndex))
                .map(newest ->
                        brokers.stream().filter(newest.voters()::contains).toList())
                .orElse(brokers);
    }

    private void beginAnew(DamagedSpot spot) {
        try {
            directory.logs().setAside(logId, "it cannot be repaired in place, so it is re-replicated");
            attempt();
        } catch (ShortageException e) {
            await(e, () -> again(spot));
        } catch (IOException e) {
            opened.completeExceptionally(new UncheckedIOException(e));
        }
    }

    private void later(DamagedSpot spot) {
        loop.schedule(() -> blocking.execute(() -> again(spot)), RETRY_MS);
    }

    private void again(DamagedSpot spot) {
        if (!owner.wants()) {
            opened.completeExceptionally(new ReplicaOpener.DamagedException("not repaired at index " + spot.index()));
            return;
        }
        isMisfit = false;
        laterStarts.clear();
        unhelpful.clear();
        try {
            if (log == null) {
                log = new UnopenedLog(
                        directory.files(), directory.path().resolve(logId.directoryName()), spot.lastIndex());
                served.put(id, log);
            }
            fill(spot, peers.others(), 0);
        } catch (ShortageException | OutOfMemoryError e) {
            await(e, () -> again(spot));
        } catch (IOException e) {
            opened.completeExceptionally(new UncheckedIOException(e));
        }
    }

    private RepairResult patch(DamagedSpot spot, PeerCopies.Entries entries) throws IOException {
        LogMatch match = log.match(spot, entries.batches(), entries.committedIndex());
        if (match.bytes() == 0) {
            return new RepairResult.Refused("its copy of index " + spot.index() + " may be of another history");
        }
        DamagedSpot proven = match.lastIndex() > spot.lastIndex() ? spot.upTo(Long.MAX_VALUE) : spot;
        // Of two replicas, each has all committed entries, and neither could readmit the other.
        boolean peersMayLag = owner.replicas().size() != 2;
        return directory.logs().repair(logId, proven, entries.batches().readSlice(match.bytes()), peersMayLag);
    }

    private void put(DamagedSpot spot, PeerCopies.Entries entries, List<Integer> brokers, int next) {
        if (!entries.batches().isReadable()) {
            if (entries.startOffset() > spot.offset()) {
                laterStarts.put(brokers.get(next), entries.startOffset());
            }
            unhelpful.add(brokers.get(next));
            fill(spot, brokers, next + 1);
            return;
        }
        RepairResult result;
        try {
            result = patch(spot, entries);
        } catch (ShortageException | OutOfMemoryError e) {
            await(e, () -> again(spot));
            return;
        } catch (IOException e) {
            opened.completeExceptionally(new UncheckedIOException(e));
            return;
        } finally {
            entries.batches().release();
        }
        if (result instanceof RepairResult.Continued continued
                && continued.next().index() <= spot.lastIndex()) {
            unhelpful.clear();
            fill(continued.next().upTo(spot.lastIndex()), brokers, next);
        } else if (!(result instanceof RepairResult.Refused)) {
            LOG.warn(
                    "{}: repaired from byte {} on with the copy of broker {}",
                    logId.directoryName(),
                    spot.position(),
                    brokers.get(next));
            peers.damageRepaired();
            attempt();
        } else {
            LOG.warn("{}: repair from broker {} failed: {}", logId.directoryName(), brokers.get(next), result);
            isMisfit |= spot.index() <= entries.committedIndex();
            unhelpful.add(brokers.get(next));
            fill(spot, brokers, next + 1);
        }
    }
}
