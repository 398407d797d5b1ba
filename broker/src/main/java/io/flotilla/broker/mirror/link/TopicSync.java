package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.controller.MirrorUpdates;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round's work on topics: it creates mirrors, adds partitions and follows settings. It never deletes anything. */
final class TopicSync {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSync.class);

    /** So that other commands get their turn on the controller. */
    private static final int TOPICS_AT_A_TIME = 50;

    private final Round round;
    private final LinkServices services;
    private final MirrorLink link;
    private final AclSync acls;
    private final LinkCuts cuts;

    TopicSync(Round round, AclSync acls, LinkCuts cuts) {
        this.cuts = cuts;
        this.acls = acls;
        this.round = round;
        this.services = round.services();
        this.link = round.link();
    }

    CompletableFuture<Void> run() {
        return services.matchingTopics(
                        link.name(), link.topics(), round.source().names())
                .thenCompose(this::missing)
                .thenCompose(missing -> {
                    List<String> names = Stream.concat(round.followed().keySet().stream(), missing.stream())
                            .toList();
                    return round.source()
                            .settings(
                                    names,
                                    (name, why) -> round.notices().add(Notices.Kind.TOPIC, name, why.getMessage()))
                            .thenCompose(settings -> Futures.inChunks(
                                    names,
                                    TOPICS_AT_A_TIME,
                                    chunk -> Futures.gather(chunk, name -> follow(name, settings.get(name)))));
                });
    }

    /** Returns the matching topics that need a mirror. */
    private CompletableFuture<List<String>> missing(List<String> matching) {
        MissingSchemas.describe(round.image(), link.name(), link.topics(), round.source(), matching)
                .ifPresent(clause ->
                        round.hazards().add(Hazards.Kind.MISSING_SCHEMAS, TopicNames.SCHEMAS, "the " + clause));
        List<String> unclaimed = matching.stream()
                .filter(name -> !isOwn(round.image(), link.name(), name))
                // The source's topic is only a copy of a retired one that lives here.
                .filter(name ->
                        !link.retiredTopics().contains(name) || round.image().topic(name) == null)
                .toList();
        if (unclaimed.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return round.source().mirrors().thenApply(theirs -> {
            List<String> missing = new ArrayList<>();
            for (String name : unclaimed) {
                String obstacle = link.retiredTopics().contains(name)
                        ? "it was promoted or created here, and then deleted; to copy the source's, delete the link and create it again"
                        : obstacle(
                                round.image(),
                                link.name(),
                                name,
                                theirs.topic(round.source().topic(name).id()));
                boolean expected = obstacle == null || awaitsRecopy(name, theirs);
                if (obstacle == null) {
                    obstacle = acls.obstacle(name);
                }
                if (obstacle == null) {
                    missing.add(name);
                } else {
                    round.notices().add(Notices.Kind.TOPIC, name, obstacle);
                    if (expected) {
                        round.hazards()
                                .add(Hazards.Kind.WAITING_TOPIC, name, "topic " + name + " has no mirror: " + obstacle);
                    }
                }
            }
            return withoutOrphans(missing);
        });
    }

    /** A built-in dead-letter topic would otherwise show its jobs to the readers of another topic, or keep this cluster's jobs out. */
    private List<String> withoutOrphans(List<String> missing) {
        Set<String> copied = new HashSet<>(missing);
        copied.addAll(round.followed().keySet());
        return missing.stream()
                .filter(name -> copied.contains(TopicKind.ownerOf(name)))
                .toList();
    }

    private boolean awaitsRecopy(String name, MirrorPartitions theirs) {
        return Adoption.candidate(round.image(), link.name(), round.source(), name, theirs)
                .isPresent();
    }

    /** Whether the topic is or was a mirror of this link. */
    static boolean isOwn(MetadataImage image, String link, String name) {
        TopicInfo local = image.topic(name);
        MirrorTopic mirror = local == null ? null : image.mirrors().topic(local.id());
        return mirror != null && mirror.link().equals(link);
    }

    /**
     * Returns why a link cannot create a mirror with this name; null if it can.
     *
     * @param atSource what the source says if its topic is or was a mirror itself
     */
    static @Nullable String obstacle(
            MetadataImage image, String link, String name, DescribeMirrorsResponse.@Nullable Topic atSource) {
        TopicInfo local = image.topic(name);
        boolean fromHere = atSource != null && atSource.sourceClusterId().equals(image.clusterId());
        if (atSource != null && fromHere && atSource.stage() != MirrorStage.PROMOTED.code()) {
            return "the source's topic is a mirror of this cluster; promote it there, then update this link's topics";
        }
        if (local == null) {
            return null;
        }
        MirrorTopic mirror = image.mirrors().topic(local.id());
        if (mirror != null && mirror.stage() != MirrorStage.PROMOTED) {
            return "it is a mirror of link " + mirror.link();
        }
        if (atSource != null && fromHere && atSource.sourceTopicId().equals(local.id())) {
            return "the source's topic was promoted from this one; `flotilla mirror recopy " + link
                    + "` shows how to mirror it back";
        }
        return image.isReserved(local) && mirror == null
                ? "this cluster's registry has its own schemas; `flotilla mirror recopy " + link + " --topics " + name
                        + "` replaces them"
                : "a topic of this name exists here; delete it to copy the source's";
    }

    /** @param settings null if the source refused them */
    private CompletableFuture<Void> follow(String name, @Nullable MirroredSettings settings) {
        MirrorUpdates.SourceTopic source = round.source().topic(name);
        MirrorTopic mirror = round.followed().get(name);
        if (settings != null) {
            settings.refused()
                    .forEach(setting -> round.notices()
                            .add(
                                    Notices.Kind.SETTING,
                                    name + " " + setting.name() + "=" + setting.value(),
                                    setting.reason() + "; " + setting.advice()));
        }
        if (mirror == null) {
            // With this cluster's default retention instead of the source's, the mirror could delete records.
            MirrorCut cut = cuts.cutOfNewMirror(source.id(), source.partitions());
            return settings == null
                    ? Futures.done()
                    : update(Notices.Kind.TOPIC, name, updates -> updates.create(link, source, settings, cut));
        }
        Map<String, String> current = round.image().topic(name).configs();
        List<String> missing = settings == null ? List.of() : settings.missingFrom(current);
        if (!missing.isEmpty()) {
            round.hazards()
                    .add(
                            Hazards.Kind.MISSING_SETTINGS,
                            name,
                            "topic " + name + " lacks the source's " + String.join(", ", missing)
                                    + "; a link copies no validation or Iceberg settings, so choose them with `flotilla topic alter`");
        }
        if (settings != null) {
            warnOfRaisedTombstoneRetention(name, current, settings.copied());
        }
        CompletableFuture<Void> followed =
                settings == null || settings.appliedTo(current).equals(current)
                        ? Futures.done()
                        : update(Notices.Kind.SETTING, name, updates -> updates.followSettings(link, mirror, settings));
        return source.partitions() <= mirror.partitions()
                ? followed
                : followed.thenCompose(nothing -> update(
                        Notices.Kind.TOPIC, name, updates -> updates.addPartitions(link, mirror, source.partitions())));
    }

    /** The old value still applies to older tombstones, but only a partition's current leader remembers it. */
    private void warnOfRaisedTombstoneRetention(String topic, Map<String, String> before, Map<String, String> after) {
        Property<Long> retention = TopicProperties.DELETE_RETENTION_MS.property();
        String oldMs = before.get(retention.name());
        if (oldMs != null
                && before.getOrDefault(TopicProperties.CLEANUP_POLICY.name(), "")
                        .contains("compact")
                && retention.parse(after.getOrDefault(retention.name(), oldMs)) > retention.parse(oldMs)) {
            LOG.warn(
                    "The source has raised delete.retention.ms of topic {}, which saves no older tombstone. If the mirror gets"
                            + " over {} ms behind before it catches up, it can miss one. Then run: flotilla mirror verify {}",
                    topic,
                    oldMs,
                    link.name());
        }
    }

    private CompletableFuture<Void> update(
            Notices.Kind kind, String name, Function<MirrorUpdates, Outcome<Optional<String>>> command) {
        return services.run(controller -> command.apply(controller.mirrorUpdates()))
                .thenAccept(
                        refusal -> refusal.ifPresent(reason -> round.notices().add(kind, name, reason)));
    }
}
