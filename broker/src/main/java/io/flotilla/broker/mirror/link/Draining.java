package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a link's draining mirrors may open. A mirror is ready if its source has stood still for a while, has no open transaction, is
 * copied to its end, and still stands there after the group offsets were copied. A new metadata leader starts the wait again.
 * A pause does not prove that all producers have moved, so an operator can hold the mirror.
 */
final class Draining {
    private static final Logger LOG = LoggerFactory.getLogger(Draining.class);

    /** By mirror, where the source's partitions ended in the last round. */
    private Map<UUID, Standstill> standstills = new HashMap<>();

    private record Standstill(List<Long> ends, long sinceNanos) {}

    /** Returns the names of the mirrors that have all records, and adds a notice for each other one. */
    CompletableFuture<List<String>> drained(Round round, MirrorPartitions local) {
        List<String> names = round.followed().entrySet().stream()
                .filter(entry -> entry.getValue().stage() == MirrorStage.DRAINING)
                .map(Map.Entry::getKey)
                .toList();
        return round.source()
                .ends(names, true)
                .thenCompose(stable -> round.source().ends(names, false).thenApply(ends -> {
                    long now = round.services().environment().clock().nanoTime();
                    Map<UUID, Standstill> before = standstills;
                    standstills = new HashMap<>();
                    List<String> drained = new ArrayList<>();
                    for (String name : names) {
                        MirrorTopic mirror =
                                Objects.requireNonNull(round.followed().get(name));
                        List<Long> end = Objects.requireNonNull(ends.get(name));
                        Standstill known = before.get(mirror.topicId());
                        Standstill standstill =
                                known != null && known.ends().equals(end) ? known : new Standstill(end, now);
                        standstills.put(mirror.topicId(), standstill);
                        long quietMs = round.services().config().get(MirrorLinkProperties.PROMOTION_QUIET_MS);
                        String obstacle = TimeUnit.NANOSECONDS.toMillis(now - standstill.sinceNanos()) < quietMs
                                ? "waits until the source has received no record for " + quietMs
                                        + " ms; stop its producers"
                                : obstacle(mirror, end, Objects.requireNonNull(stable.get(name)), local);
                        if (obstacle == null) {
                            drained.add(name);
                        } else {
                            round.notices().add(Notices.Kind.PROMOTION, name, obstacle);
                        }
                    }
                    return drained;
                }));
    }

    /** Opens the mirrors of {@link #drained} whose group offsets have been copied since. */
    CompletableFuture<Void> open(Round round, List<String> drained, GroupSync groups) {
        if (drained.isEmpty()) {
            return Futures.done();
        }
        // Fresh metadata, for a partition that the source has added meanwhile.
        return SourceView.read(round.source().cluster())
                .thenCompose(source -> source.ends(
                        drained.stream()
                                .filter(name -> source.mismatch(
                                                name,
                                                Objects.requireNonNull(
                                                        round.followed().get(name)))
                                        == null)
                                .toList(),
                        false))
                .thenCompose(ends -> {
                    List<MirrorTopic> ready = new ArrayList<>();
                    for (String name : drained) {
                        MirrorTopic mirror =
                                Objects.requireNonNull(round.followed().get(name));
                        String missing = groups.incomplete(mirror.topicId());
                        String obstacle = missing == null
                                ? round.hazards().obstacle(mirror)
                                : "waits for the offsets of groups: " + missing;
                        if (obstacle != null) {
                            round.notices().add(Notices.Kind.PROMOTION, name, obstacle);
                        } else if (Objects.requireNonNull(standstills.get(mirror.topicId()))
                                .ends()
                                .equals(ends.get(name))) {
                            ready.add(mirror);
                        }
                    }
                    return round.services()
                            .run(controller -> controller.mirrorUpdates().advance(ready));
                })
                .thenAccept(opening -> opening.forEach(mirror -> LOG.info(
                        "Link {} has copied all of topic {}, and opens it for writes",
                        mirror.link(),
                        round.image().topic(mirror.topicId()).name())));
    }

    private static @Nullable String obstacle(
            MirrorTopic mirror, List<Long> ends, List<Long> stable, MirrorPartitions local) {
        if (ends.size() != mirror.partitions()) {
            return "the source has " + Counts.of(ends.size(), "partition") + ", and the mirror " + mirror.partitions();
        }
        for (int partition = 0; partition < ends.size(); partition++) {
            long end = ends.get(partition);
            DescribeMirrorsResponse.Partition copy = local.partition(mirror.topicId(), partition);
            if (end < 0 || stable.get(partition) < 0) {
                return "waits for the source's leader of partition " + partition;
            } else if (stable.get(partition) < end) {
                return "waits for an open transaction in partition " + partition + " of the source";
            } else if (copy == null) {
                return "waits for a leader of partition " + partition;
            } else if (copy.state() != MirrorPartitions.COPYING) {
                return "partition " + partition + " does not copy"
                        + (copy.problem() == null ? " yet" : ": " + copy.problem());
            } else if (copy.copiedOffset() != end) {
                return "partition " + partition + " is at offset " + copy.copiedOffset() + ", and the source at " + end;
            }
        }
        return mirror.held() ? "is held; promote it without --hold once no producer uses the source" : null;
    }
}
