package io.flotilla.sim.mirror;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Event;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compares each batch that a mirror commits with what its source has committed. Readers are checked against the ledger of their own
 * cluster, so together these checks tie what they see to the source.
 */
public final class CopyOracle {
    private final SimWorld world;
    private final List<Site> sites;

    /** Of both clusters, whose topic ids differ. */
    private final Map<PartitionId, Track> tracks = new HashMap<>();

    private final Set<String> trimmedLocally = new HashSet<>();

    public CopyOracle(SimWorld world, List<Site> sites) {
        this.world = world;
        this.sites = sites;
        sites.forEach(site -> site.cluster().observe(this::look));
    }

    /** Null until a replica of the partition has opened. */
    @Nullable
    Track track(UUID topicId, int partition) {
        return tracks.get(new PartitionId(topicId, partition));
    }

    Track track(Replica replica) {
        return tracks.computeIfAbsent(
                replica.id(), id -> new Track(id, replica.log().id().topic(), replica.name()));
    }

    long end(UUID topicId, int partition) {
        Track track = track(topicId, partition);
        return track == null ? 0 : track.ledger().end;
    }

    private void look(SimBroker broker) {
        EventLoop loop = broker.isRunning() ? broker.process().lastLoop() : null;
        if (loop == null) {
            return;
        }
        for (Replica replica : broker.broker().replicas().all()) {
            if (loop.equals(replica.loop()) && Site.isOfClients(replica.name())) {
                Track track = track(replica);
                long start = track.ledger().start;
                track.look(replica.log(), this::checkCommitted);
                if (track.ledger().start > start) {
                    checkStart(track);
                }
            }
        }
    }

    private void checkCommitted(Track track, Track.Batch batch) {
        MirrorMark mark = batch.mark();
        if (mark == null || mark.isPromoted()) {
            // A producer's retry can repeat what a forced recovery has dropped.
            batch.records().stream()
                    .filter(record -> track.former() == null && track.ledger().has(record.id()))
                    .forEach(record -> fail(track, "stores " + record + " twice"));
        } else if (mark.end() == null) {
            checkCopied(track, batch, Objects.requireNonNull(source(track, mark)));
        } else if (!(mark.end() instanceof MirrorMark.Opening)
                || batch.records().stream().anyMatch(record -> !record.isMarker() || record.isCommit())) {
            fail(track, "commits " + batch + " between its copy and its promotion");
        }
    }

    private @Nullable Track source(Track copy, MirrorMark mark) {
        return track(mark.sourceTopicId(), copy.id.partition());
    }

    private void checkCopied(Track track, Track.Batch batch, Track origin) {
        Ledger copy = track.ledger();
        Ledger source = origin.ledger();
        Ledger former = origin.former();
        if (former != null && (hasDiverged(track, origin) || !holds(source, batch))) {
            if (!holds(former, copy.between(origin.forkOffset(), copy.end)) || !holds(former, batch)) {
                fail(track, "mixes its source's records from before and after a truncation to " + origin.forkOffset());
            }
            source = former;
        }
        if (!holds(source, batch)) {
            fail(
                    track,
                    "has copied " + batch + ", but its source has "
                            + source.between(batch.baseOffset(), batch.nextOffset()));
        }
        Collection<Stored> originals = source.between(batch.baseOffset(), batch.nextOffset());
        if (originals.size() > batch.records().size()) {
            world.note(track + " skips offsets from " + batch.baseOffset() + " that its source has "
                    + (batch.baseOffset() < source.start ? "trimmed" : "compacted"));
        }
        for (Stored record : originals) {
            if (!batch.records().contains(record)) {
                checkSkipped(track, record, source);
            } else if (record.isMarker()) {
                for (Stored decided : copy.open(record.producerId())) {
                    checkOutcome(track, decided, record.isCommit(), source);
                }
            } else if (!batch.transactional()) {
                checkOutcome(track, record, true, source);
            }
        }
    }

    private static boolean holds(Ledger source, Track.Batch batch) {
        return batch.nextOffset() <= source.end && holds(source, batch.records());
    }

    private static boolean holds(Ledger source, Collection<Stored> records) {
        return records.stream().allMatch(record -> record.equals(source.at(record.offset())));
    }

    /** Whether a copy has records that its source has given up. */
    static boolean hasDiverged(Track copy, Track source) {
        return source.former() != null
                && !holds(source.ledger(), copy.ledger().between(source.forkOffset(), Long.MAX_VALUE));
    }

    private void checkOutcome(Track track, Stored record, boolean committed, Ledger source) {
        Ledger.Outcome outcome = source.outcome(record.offset());
        // On the way back, the source lacks what compaction here had removed before it was copied.
        if (record.offset() >= source.start
                && source.at(record.offset()) != null
                && outcome != (committed ? Ledger.Outcome.COMMITTED : Ledger.Outcome.ABORTED)) {
            fail(track, (committed ? "commits " : "aborts ") + record + ", which is " + outcome + " at its source");
        }
    }

    private void checkSkipped(Track track, Stored record, Ledger source) {
        Ledger copy = track.ledger();
        if (!source.mayLack(record)) {
            fail(track, "has skipped " + record + ", which its source still has");
        } else if (record.isMarker()) {
            if (copy.open(record.producerId()).stream().anyMatch(open -> open.offset() >= copy.start)) {
                fail(track, "has missed " + record + ", the marker of " + copy.open(record.producerId()));
            }
            copy.forgetOpen(record.producerId());
        } else if (record.isTombstone() && record.equals(source.newest(record))) {
            Stored held = copy.newest(record);
            if (held != null && !held.isTombstone() && held.offset() >= source.start) {
                fail(track, "has missed " + record + ", the tombstone of " + held);
            }
        }
    }

    /** A mirror trims only what its source has, unless a retention or the end of its tiering applies to it too. */
    private void checkStart(Track track) {
        MirrorMark mark = track.mark();
        Track source = mark == null ? null : source(track, mark);
        if (source != null && track.ledger().start > source.ledger().start && !mayTrim(track.topic)) {
            fail(track, "starts at " + track.ledger().start + ", but its source at " + source.ledger().start);
        }
    }

    private boolean mayTrim(String topic) {
        if (!trimmedLocally.contains(topic)) {
            sites.forEach(site -> site.history().entries().forEach(entry -> {
                if (entry.event() instanceof Event.DeletionAllowed allowed && allowed.below() == Long.MAX_VALUE) {
                    trimmedLocally.add(allowed.partition().topic());
                }
            }));
        }
        return trimmedLocally.contains(topic);
    }

    /** After a promotion that waited: the mirror has all that the source had below an offset, with the same outcomes. */
    void checkComplete(@Nullable Track copy, Track source, long end) {
        if (copy == null || copy.promotedAt() < end) {
            fail(
                    source,
                    "was promoted at " + (copy == null ? 0 : copy.promotedAt()) + ", but its source had ended at "
                            + end);
            return;
        }
        for (Stored record : copy.ledger().between(copy.ledger().start, end)) {
            if (!record.isMarker()) {
                checkOutcome(
                        copy,
                        record,
                        copy.ledger().outcome(record.offset()) == Ledger.Outcome.COMMITTED,
                        source.ledger());
            }
        }
    }

    void fail(Track track, String what) {
        world.fail(track + " " + what, null);
    }
}
