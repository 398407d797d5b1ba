package io.flotilla.broker.replica;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.RepairResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.wire.message.RangeChecksumResponse;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs what reads of one replica found damaged, with committed entries of its peers, segment by segment. The replica stays
 * open meanwhile: what is damaged is served to nobody, for every read checks what it reads, and what a leader cannot read
 * another leader can. Without a peer that has the entries it tries again for as long as the replica is open. On the
 * replica's loop only.
 */
final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final long RETRY_MS = 2_000;
    /** With fewer, the group could not elect a leader without this replica. */
    private static final int LEAST_OTHERS = 2;

    private final Replica replica;
    private final PartitionLog log;
    private final PeerCopies peers;
    private final LogThrottle logThrottle;

    /** Damaged segment files, the first of which is being repaired. */
    private final Map<Path, Damage> damaged = new LinkedHashMap<>();

    /** The spot for which the log is to be re-replicated once this replica no longer leads, or null. Lasts until the next retry. */
    private DamagedSpot awaitsHandOver;

    ReplicaRepair(Replica replica, PartitionLog log, PeerCopies peers, LogThrottle logThrottle) {
        this.replica = replica;
        this.log = log;
        this.peers = peers;
        this.logThrottle = logThrottle;
    }

    /** Something is damaged that is not repaired yet. */
    boolean isNeeded() {
        return !damaged.isEmpty();
    }

    /** A read found damage. */
    void found(Damage damage) {
        if (!replica.isServing() || damaged.putIfAbsent(damage.file(), damage) != null) {
            return;
        }
        LOG.error(
                "{}: found corruption: {}. The broker does not serve that range, and repairs it from other replicas",
                replica.name(),
                damage);
        peers.damageFound();
        if (damaged.size() == 1) {
            look();
        }
    }

    /** This replica no longer leads. Acts at once, because the balancer may give the leadership back before the next retry. */
    void leadershipLost() {
        DamagedSpot spot = awaitsHandOver;
        awaitsHandOver = null;
        if (spot != null) {
            considerRebuild(spot, members());
        }
    }

    /** Looks for damage in the first of the segments. */
    private void look() {
        awaitsHandOver = null;
        if (!replica.isServing() || damaged.isEmpty()) {
            damaged.clear();
            replica.loss = null;
            return;
        }
        replica.giveUpLeading();
        Damage damage = damaged.values().iterator().next();
        log.repairs().find(damage).whenComplete((spot, failure) -> {
            if (failure != null) {
                later(damage, failure.toString());
            } else if (spot != null) {
                fill(damage, spot, members(), 0);
            } else {
                damaged.remove(damage.file());
                LOG.info("{}: {} is intact", replica.name(), damage.file());
                look();
            }
        });
    }

    private List<Integer> members() {
        List<Integer> members = new ArrayList<>();
        replica.group().core().configuration().members().forEach(members::add);
        members.retainAll(peers.others());
        return members;
    }

    /** Asks a member for what belongs to the spot, and the next one if that does not help. */
    private void fill(Damage damage, DamagedSpot spot, List<Integer> members, int next) {
        if (next == members.size()) {
            replica.loss = members.isEmpty() ? "%s, from offset %d on".formatted(damage, spot.offset()) : null;
            later(
                    damage,
                    "none of the replicas on brokers " + members + " has an intact copy of index " + spot.index());
            considerRebuild(spot, members);
            return;
        }
        int member = members.get(next);
        peers.read(member, replica.id(), spot.index())
                .whenCompleteAsync(
                        (entries, failure) -> {
                            if (failure == null && entries.batches().isReadable()) {
                                // An open log knows each entry's term, so it refuses those of another history.
                                put(damage, spot, entries.batches(), members, next);
                            } else {
                                fill(damage, spot, members, next + 1);
                            }
                        },
                        replica.loop());
    }

    private void put(Damage damage, DamagedSpot spot, ByteBuf batches, List<Integer> members, int next) {
        log.repairs().repair(spot, batches).thenAccept(result -> {
            if (result instanceof RepairResult.Continued continued) {
                fill(damage, continued.next(), members, next);
            } else if (result instanceof RepairResult.Repaired) {
                LOG.warn(
                        "{}: repaired {} from byte {} on with the copy of broker {}",
                        replica.name(),
                        damage.file(),
                        spot.position(),
                        members.get(next));
                peers.damageRepaired();
                look();
            } else {
                logThrottle.log(
                        LOG.atWarn(),
                        "{}: repair from broker {} failed: {}",
                        replica.name(),
                        members.get(next),
                        result);
                fill(damage, spot, members, next + 1);
            }
        });
    }

    /**
     * Where the log is compacted, here or on the others, the others hold other bytes, and what they have dropped depends on all
     * that they hold: it is all of a log or nothing. All of it is fetched if every other replica has all that this one knows to be
     * committed, and a majority does not need this one. Of several that are damaged the one with the lowest id goes first, and
     * the next when that is a full member again.
     */
    private void considerRebuild(DamagedSpot spot, List<Integer> members) {
        if (replica.id().equals(PartitionId.METADATA)) {
            // The peers have a later snapshot, which drops the corrupt range here too. A new log would take a restart.
            return;
        }
        long committed = log.committedIndex();
        peers.positions(members, replica.id())
                .whenCompleteAsync(
                        (positions, failure) -> {
                            boolean canGo = failure == null
                                    && members.size() >= LEAST_OTHERS
                                    && members.size() + 1
                                            == replica.group()
                                                    .core()
                                                    .configuration()
                                                    .members()
                                                    .size()
                                    && positions.entrySet().stream().allMatch(other -> {
                                        RangeChecksumResponse answer = other.getValue();
                                        boolean goesFirst = answer.repairing() && peers.isBefore(other.getKey());
                                        return holds(answer, committed) && !goesFirst;
                                    });
                            boolean compacted = canGo
                                    && (spot.index() <= log.alteredIndex()
                                            || positions.values().stream()
                                                    .anyMatch(other -> other.alteredIndex() >= spot.index()));
                            if (compacted && replica.isLeading()) {
                                awaitsHandOver = spot;
                            } else if (compacted && replica.isServing()) {
                                replica.beginAnew("it cannot be repaired in place, so it is re-replicated");
                            }
                        },
                        replica.loop());
    }

    /** With write caching the newest entries may never be synced. A replica that is no full member reports a negative durable index. */
    private boolean holds(RangeChecksumResponse other, long index) {
        return replica.config().writeCaching()
                ? other.durableIndex() >= 0 && other.commitIndex() >= index
                : other.durableIndex() >= index;
    }

    private void later(Damage damage, String why) {
        logThrottle.log(LOG.atWarn(), "{}: {} stays corrupt for now: {}", replica.name(), damage.file(), why);
        RaftCore core = replica.group().core();
        long committed = core.commitIndex();
        boolean awaitsCommit = replica.isElected() && core.lastIndex() > committed;
        replica.loop().schedule(() -> retry(awaitsCommit && core.commitIndex() == committed), RETRY_MS);
    }

    /**
     * A leader that cannot read an uncommitted entry cannot bring a follower up to date, so it can neither commit nor hand over.
     * Another leader's entries replace that one.
     *
     * @param stalled this replica led, and none of its waiting entries committed since the last try
     */
    private void retry(boolean stalled) {
        if (stalled && replica.group().stepDown("its log is corrupt")) {
            LOG.warn(
                    "{}: stepped down so that the other replicas elect a leader: this one is corrupt and committed nothing for {} ms",
                    replica.name(),
                    RETRY_MS);
        }
        look();
    }
}
