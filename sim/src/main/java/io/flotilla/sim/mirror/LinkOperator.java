package io.flotilla.sim.mirror;

import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one link. It compares the metadata with what it wants and sends the next request, so that lost and late requests do no harm. It
 * fails the run if a partition stops without a reason, and deletes or fails over a topic that stops with one.
 */
public final class LinkOperator {
    private static final int TIMEOUT_MS = 4_000;
    private static final int TURN_MS = 150;
    private static final byte STOPPED = 4;

    private final String link;
    private final Site from;
    private final Site to;
    private final CopyOracle oracle;
    private final MirrorPlan plan;
    private final SimClient client;
    private final RandomGenerator random;

    /** The names of the topics that must become mirrors. */
    private final Supplier<List<String>> expected;

    private final Set<PartitionId> stopped = new HashSet<>();
    private final Set<UUID> doomed = new HashSet<>();
    private final Set<UUID> failedOver = new HashSet<>();

    /** Where the source's partitions ended before the first request for the promotion. */
    private final Map<Track, Long> owed = new LinkedHashMap<>();

    private @Nullable MirrorAction ending;
    private boolean paused;
    private boolean sawSplitGroup;
    private boolean deleted;
    private String lastAnswer = "none";

    private LinkOperator(
            String link, Site from, Site to, CopyOracle oracle, MirrorPlan plan, Supplier<List<String>> expected) {
        this.link = link;
        this.from = from;
        this.to = to;
        this.oracle = oracle;
        this.plan = plan;
        this.expected = expected;
        this.client = to.newClient("operator");
        this.random = client.process().newGenerator();
    }

    public static LinkOperator forth(Site primary, Site standby, CopyOracle oracle, MirrorPlan plan) {
        return new LinkOperator(MirrorPlan.FORTH, primary, standby, oracle, plan, primary::topics);
    }

    /** Returns the operator of the opposite link, which must adopt every topic that ends where this link's copy did. */
    public LinkOperator back() {
        List<String> adoptable =
                from.topics().stream().filter(this::isAdoptable).toList();
        client.world().note("the primary is to adopt " + adoptable);
        return new LinkOperator(MirrorPlan.BACK, to, from, oracle, plan, () -> adoptable);
    }

    private boolean isAdoptable(String name) {
        TopicInfo old = from.image().topic(name);
        MirrorTopic mirror = Objects.requireNonNull(mirror(name));
        return mirror.sourceTopicId().equals(old.id())
                && mirror.partitions() == old.partitions()
                && IntStream.range(0, old.partitions()).allMatch(partition -> {
                    Track copy = oracle.track(mirror.topicId(), partition);
                    Track source = oracle.track(old.id(), partition);
                    return copy != null
                            && source != null
                            && !source.wasTruncated()
                            && copy.promotedAt() == source.ledger().end;
                });
    }

    public boolean expects(String topic) {
        return expected.get().contains(topic);
    }

    public void start(long delayMs) {
        client.after(delayMs, this::act);
        client.after(delayMs, this::poll);
    }

    public void pause(boolean wanted) {
        paused = wanted;
    }

    /** Promotes or fails over all mirrors, also those that the link creates later. */
    public void end(boolean waits) {
        ending = waits ? MirrorAction.PROMOTE : MirrorAction.FAILOVER;
        client.world().note("link " + link + " is to " + ending);
        for (String name : waits ? expected.get() : List.<String>of()) {
            TopicInfo topic = from.image().topic(name);
            IntStream.range(0, topic.partitions())
                    .mapToObj(partition -> oracle.track(topic.id(), partition))
                    .filter(track -> track != null && track.ledger().end > 0)
                    .forEach(track -> owed.put(track, track.ledger().end));
        }
    }

    public void delete() {
        deleted = true;
    }

    private @Nullable MirrorTopic mirror(String name) {
        TopicInfo topic = to.image().topic(name);
        MirrorTopic mirror = topic == null ? null : to.image().mirrors().topic(topic.id());
        return mirror != null && mirror.link().equals(link) ? mirror : null;
    }

    private void act() {
        ApiMessage request = nextRequest();
        if (request == null) {
            client.after(TURN_MS, this::act);
            return;
        }
        client.call(anyBroker(), request, ApiMessage.class, TIMEOUT_MS, response -> {
            lastAnswer = request + ": " + response;
            client.world().trace().say(client.world().now(), lastAnswer);
            client.after(TURN_MS, this::act);
        });
    }

    private @Nullable ApiMessage nextRequest() {
        MetadataImage image = to.image();
        MirrorLink known = image.mirrors().link(link);
        if (deleted) {
            return known == null ? null : alter(MirrorAction.DELETE, null);
        } else if (known == null) {
            return AlterMirrorRequest.builder()
                    .link(link)
                    .topics(".*")
                    .groups("group-.*")
                    .build();
        } else if (known.paused() != paused) {
            return alter(paused ? MirrorAction.PAUSE : MirrorAction.RESUME, null);
        } else if (expected.get().stream().anyMatch(name -> image.topic(name) != null && mirror(name) == null)) {
            return alter(MirrorAction.UPDATE, ".*");
        }
        List<MirrorTopic> copying = image.mirrors().topicsOf(link).stream()
                .filter(mirror -> mirror.stage().copies())
                .toList();
        for (MirrorTopic mirror : copying) {
            if (doomed.contains(mirror.topicId())) {
                return SourceOperator.deletion(mirror.topicId());
            }
        }
        for (MirrorTopic mirror : ending == null ? List.<MirrorTopic>of() : copying) {
            if (ending == MirrorAction.FAILOVER) {
                return failOver(null);
            } else if (stopped.stream().anyMatch(id -> id.topicId().equals(mirror.topicId()))) {
                failedOver.add(mirror.topicId());
                return failOver(image.topic(mirror.topicId()).name());
            } else if (mirror.stage() == MirrorStage.MIRRORING || (sawSplitGroup && !mirror.allowsSplitGroups())) {
                return alter(MirrorAction.PROMOTE, null);
            }
        }
        return null;
    }

    private AlterMirrorRequest failOver(@Nullable String topics) {
        from.oracle().allowClosing();
        return alter(MirrorAction.FAILOVER, topics);
    }

    private AlterMirrorRequest alter(MirrorAction action, @Nullable String topics) {
        return AlterMirrorRequest.builder()
                .link(link)
                .action(action.code())
                .topics(topics)
                .allowSplitGroups(sawSplitGroup)
                // The ledgers know of no removed records. StandbySimulation fails over at a cut.
                .newestRecords(action == MirrorAction.FAILOVER)
                .build();
    }

    private int anyBroker() {
        return 1 + random.nextInt(to.cluster().size());
    }

    private void poll() {
        client.call(
                anyBroker(),
                new DescribeMirrorsRequest(link, false),
                DescribeMirrorsResponse.class,
                TIMEOUT_MS,
                response -> {
                    if (response != null) {
                        response.links().forEach(each -> each.hazards().forEach(this::noticed));
                        response.links().stream()
                                .flatMap(each -> each.topics().stream())
                                .forEach(topic -> topic.partitions().stream()
                                        .filter(partition -> partition.state() == STOPPED)
                                        .forEach(partition -> stopped(topic, partition)));
                    }
                    if (!deleted) {
                        client.after(2 * TURN_MS, this::poll);
                    }
                });
    }

    private void noticed(DescribeMirrorsResponse.Hazard hazard) {
        if (hazard.kind().equals("split_group")) {
            sawSplitGroup = true;
            if (link.equals(MirrorPlan.FORTH) && !hazard.name().equals(GroupCommits.MOVING)) {
                client.world().fail("a group that has not moved counts as split: " + hazard, null);
            }
        }
    }

    private void stopped(DescribeMirrorsResponse.Topic topic, DescribeMirrorsResponse.Partition report) {
        Track source = oracle.track(topic.sourceTopicId(), report.partition());
        Track copy = oracle.track(topic.topicId(), report.partition());
        boolean hasReason = switch (String.valueOf(report.cause())) {
            case "diverged" -> Stream.of(source, copy).anyMatch(track -> track != null && track.wasTruncated());
            case "source-deleted", "source-recreated" -> from.image().topic(topic.sourceTopicId()) == null;
            case "too-far-behind" -> plan.purgesEarly() && KeyedRecords.isKeyed(topic.name());
            default -> false;
        };
        if (!hasReason) {
            client.world().fail(topic.name() + " has stopped although its source is healthy: " + report, null);
        } else if (stopped.add(new PartitionId(topic.topicId(), report.partition()))) {
            client.world().note(topic.name() + "-" + report.partition() + " has stopped: " + report.cause());
            if (ending == null && link.equals(MirrorPlan.FORTH) && random.nextBoolean()) {
                doomed.add(topic.topicId());
            }
        }
    }

    /** What the link has yet to copy from a source at rest, in words, or null. A stopped partition owes nothing. */
    public @Nullable String uncopied() {
        for (String name : expected.get()) {
            TopicInfo topic = from.image().topic(name);
            MirrorTopic mirror = mirror(name);
            if (mirror == null || doomed.contains(mirror.topicId())) {
                return name + " has no mirror; the last answer was " + lastAnswer;
            }
            boolean recreated = !mirror.sourceTopicId().equals(topic.id());
            for (int i = 0; i < (recreated ? mirror.partitions() : topic.partitions()); i++) {
                Track copy = oracle.track(mirror.topicId(), i);
                Track source = oracle.track(topic.id(), i);
                if (stopped.contains(new PartitionId(mirror.topicId(), i))) {
                    continue;
                }
                if (copy == null || source == null || copy.mark() == null) {
                    return "the copy of " + name + "-" + i + " has not begun";
                } else if (recreated || CopyOracle.hasDiverged(copy, source)) {
                    return copy + " has not stopped, although its source has other records";
                } else if (copy.ledger().end != source.ledger().end || copy.ledger().start < source.ledger().start) {
                    return "%s has offsets %d to %d, and its source %d to %d"
                            .formatted(
                                    copy,
                                    copy.ledger().start,
                                    copy.ledger().end,
                                    source.ledger().start,
                                    source.ledger().end);
                }
            }
        }
        return null;
    }

    /** Which topic is not promoted yet, in words, or null. */
    public @Nullable String unpromoted() {
        for (String name : expected.get()) {
            MirrorTopic mirror = mirror(name);
            if (mirror == null || mirror.stage() != MirrorStage.PROMOTED) {
                return name + " is not promoted: " + mirror + "; the last answer was " + lastAnswer;
            }
        }
        return null;
    }

    /** Whether the operator has failed any topic over, which rewinds its groups. */
    public boolean hasFailedOver() {
        return ending == MirrorAction.FAILOVER || !failedOver.isEmpty();
    }

    /** Checks that the promotion has waited for all that the source had. */
    public void checkPromotion() {
        owed.forEach((source, end) -> {
            MirrorTopic mirror = Objects.requireNonNull(mirror(source.topic));
            if (mirror.sourceTopicId().equals(source.id.topicId())
                    && !failedOver.contains(mirror.topicId())
                    && !source.wasTruncated()) {
                oracle.checkComplete(oracle.track(mirror.topicId(), source.id.partition()), source, end);
            }
        });
    }
}
