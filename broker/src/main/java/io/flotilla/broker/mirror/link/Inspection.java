package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.controller.MirrorLinkChanges;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.rules.ShortTombstones;
import io.flotilla.broker.mirror.rules.SourceVersions;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Tries a link's settings on its source before they are stored. Used once. */
final class Inspection {
    /** Below the time for which brokers and clients wait for a forwarded request. */
    private static final long TIMEOUT_MS = 25_000;

    private static final int MAX_WARNINGS = 100;

    private final LinkServices services;
    private final MetadataImage image;
    private final AlterMirrorRequest request;
    private final String link;
    private final @Nullable MirrorLink existing;
    private final List<MirrorTopic> adopted = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    /** The source's copied groups that have offsets in a matching topic. */
    private final List<String> groupsWithOffsets = new ArrayList<>();

    private final List<String> movedBefore = new ArrayList<>();

    private Set<Acl> sourceAcls = Set.of();
    private boolean mirrorsBack;

    /**
     * @param topics the source's that match
     * @param followedAcls the source's ACLs, if the link takes over those that this cluster has too
     */
    record Result(
            String sourceClusterId,
            List<String> topics,
            List<MirrorTopic> adopted,
            Set<Acl> followedAcls,
            List<String> warnings) {}

    Inspection(LinkServices services, AlterMirrorRequest request) {
        this.services = services;
        this.image = services.image();
        this.request = request;
        this.link = request.link();
        this.existing = request.action() == MirrorAction.CREATE.code()
                ? null
                : image.mirrors().link(link);
    }

    /** Fails with {@link SourceException} or {@link ApiException}, which say what to correct. */
    CompletableFuture<Result> run() {
        return withSource(services, link, existing == null ? null : existing.sourceClusterId(), this::inspect);
    }

    /** Connects to a link's source for the time of one request. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both outcomes
    static <R> CompletableFuture<R> withSource(
            LinkServices services,
            String link,
            @Nullable String clusterId,
            Function<SourceView, CompletableFuture<R>> work) {
        SourceCluster source = services.source(link, clusterId);
        CompletableFuture<R> result = new CompletableFuture<>();
        EventLoop.Timer deadline = services.loop()
                .schedule(
                        () -> result.completeExceptionally(new SourceException(
                                SourceException.Kind.UNAVAILABLE,
                                "The source did not answer within " + TIMEOUT_MS + " ms; check " + bootstrapKey(link)
                                        + ", and that its advertised addresses are reachable")),
                        TIMEOUT_MS);
        SourceView.read(source).thenCompose(work).whenComplete((found, failure) -> {
            if (failure == null) {
                result.complete(found);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result.whenComplete((found, failure) -> {
            deadline.cancel();
            source.close();
        });
    }

    private CompletableFuture<Result> inspect(SourceView source) {
        String pattern = Objects.requireNonNullElse(request.topics(), existing == null ? ".*" : existing.topics());
        return services.matchingTopics(link, pattern, source.names())
                .thenCompose(topics -> checkReading(source, pattern, topics)
                        .thenRun(() -> MissingSchemas.describe(image, link, pattern, source, topics)
                                .ifPresent(clause -> warnings.add(0, "The " + clause)))
                        .thenCompose(nothing -> checkGroups(source, pattern, topics))
                        .thenCompose(nothing -> checkAcls(source))
                        .thenCompose(nothing -> checkExposure(source, topics))
                        .thenCompose(nothing -> checkBrokers())
                        .thenCompose(nothing -> source.mirrors())
                        .thenCompose(theirs -> Futures.inChunks(
                                        topics,
                                        100,
                                        chunk -> Futures.gather(chunk, name -> checkName(source, name, theirs)))
                                .thenCompose(nothing -> checkOldGroups(source, topics, theirs)))
                        .thenRun(this::adviseSecondMove)
                        .thenApply(nothing -> new Result(
                                source.clusterId(), topics, adopted, mirrorsBack ? sourceAcls : Set.of(), warnings)));
    }

    private CompletableFuture<?> checkReading(SourceView source, String pattern, List<String> topics) {
        if (topics.isEmpty()) {
            warn(
                    "No topic of the source matches yet. The pattern must match a whole name, and the link's user needs DESCRIBE on the topic");
            return Futures.done();
        }
        checkShown("topic", pattern, Set.copyOf(topics));
        if (source.topic(topics.get(0)).id().equals(Message.ZERO_UUID)) {
            warn(
                    "The source has no topic ids, so the link may not notice a re-created topic. Re-create none while it is mirrored");
        }
        IntFunction<MetadataRequest> rights = version -> MetadataRequest.builder()
                .topics(topics.stream()
                        .map(name -> MetadataRequest.Topic.builder().name(name).build())
                        .toList())
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(version >= SourceVersions.METADATA_WITH_RIGHTS)
                .build();
        return source.cluster()
                .any(broker ->
                        broker.call(MetadataResponse.class, ApiKey.METADATA, ApiKey.METADATA.highestVersion(), rights))
                .thenAccept(response -> response.topics().forEach(Inspection::requireRead))
                .thenCompose(nothing -> source.settings(topics, (name, why) -> requireAuthorized(why)))
                .thenAccept(settings -> new TreeMap<>(settings).forEach(this::checkSettings));
    }

    private void checkShown(String kind, String pattern, Set<String> shown) {
        List<String> missing = LiteralNames.missing(pattern, shown);
        if (!missing.isEmpty()) {
            warn("The link finds no " + kind + " " + GroupTopics.some(missing)
                    + " to copy. Check the spelling, and that its user has DESCRIBE on the " + kind);
        }
    }

    private void checkSettings(String topic, MirroredSettings settings) {
        settings.refused()
                .forEach(setting -> warn("Topic " + topic + ": " + setting.name() + "=" + setting.value()
                        + " is not copied: " + setting.reason() + "; " + setting.advice()));
        ShortTombstones.of(settings)
                .ifPresent(found -> warn("Topic " + topic + ": " + found.problem() + "; " + ShortTombstones.ADVICE));
    }

    private static void requireRead(MetadataResponse.Topic topic) {
        int allowed = topic.topicAuthorizedOperations();
        if (topic.errorCode() == ErrorCode.NONE.code()
                && allowed != Integer.MIN_VALUE
                && (allowed & (1 << Operation.READ.code())) == 0) {
            throw SourceException.ofCode(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED.code(), "read topic " + topic.name(), "READ on the topic");
        }
    }

    private CompletableFuture<Void> checkGroups(SourceView source, String topicPattern, List<String> topics) {
        String unchanged = existing == null
                ? MirrorLinkChanges.defaultGroups(image.mirrors().link(link))
                : existing.groups();
        String pattern = request.groups() == null ? unchanged : request.groups();
        if (pattern == null || pattern.isEmpty()) {
            return Futures.done();
        }
        return SourceGroups.read(services, link, pattern, source).thenCompose(groups -> {
            Set<String> matching = Set.copyOf(topics);
            groups.commits.forEach((id, commits) -> {
                if (commits.stream().anyMatch(commit -> matching.contains(commit.topic()))) {
                    groupsWithOffsets.add(id);
                }
            });
            if (request.groups() != null || existing == null) {
                checkOffsets(source, pattern, groups);
            }
            // First, so that the limit on warnings never hides it.
            MissingTopics.describe(image, link, topicPattern, matching, groups.topics(source))
                    .ifPresent(missing -> warnings.add(0, "The " + missing));
            return SourceShareGroups.read(services, link, pattern, groups.shareGroups)
                    .thenAccept(queues -> queues.positions.forEach((id, starts) -> {
                        if (starts.keySet().stream().anyMatch(matching::contains)) {
                            groupsWithOffsets.add(id);
                        }
                    }))
                    .thenCompose(nothing -> SourceGroupSettings.read(services, link, pattern, source.cluster(), groups))
                    .thenAccept(settings ->
                            settings.failures.values().stream().limit(1).forEach(this::warn));
        });
    }

    /** A former primary, or a cluster that was tried before, still has its groups, and a link overwrites no group that this cluster has used. */
    private CompletableFuture<Void> checkOldGroups(SourceView source, List<String> topics, MirrorPartitions theirs) {
        mirrorsBack = topics.stream()
                .map(name -> theirs.topic(source.topic(name).id()))
                .anyMatch(topic -> topic != null && topic.sourceClusterId().equals(image.clusterId()));
        if (!mirrorsBack && (existing != null || image.topic(TopicNames.CONSUMER_OFFSETS) == null)) {
            return Futures.done();
        }
        return LocalGroups.probe(services, groupsWithOffsets).thenAccept(answers -> {
            List<String> kept = answers.stream()
                    .filter(LocalGroups.Answer::isUsedHere)
                    .map(answer -> answer.group().groupId())
                    .toList();
            if (!kept.isEmpty()) {
                warnings.add(
                        0,
                        "These groups keep their old offsets here, and would skip or repeat records: "
                                + GroupTopics.some(kept)
                                + "; for each that now runs at the source, run `flotilla group delete` here, so that the link copies its offsets");
            }
        });
    }

    private void checkOffsets(SourceView source, String pattern, SourceGroups groups) {
        groups.failures.values().forEach(this::requireAuthorized);
        if (groups.commits.isEmpty() && groups.shareGroups.isEmpty() && groups.failures.isEmpty()) {
            warn("No matching group of the source has offsets yet, or the link's user lacks DESCRIBE on the groups");
        } else if (groups.failures.isEmpty()) {
            checkShown("group", pattern, groups.listed.keySet());
        }
        if (!groups.commits.isEmpty() && !source.showsCoordinators()) {
            warn(
                    "Give the link's user DESCRIBE on the source's topic __consumer_offsets. Without it, a promotion"
                            + " while a group has no coordinator keeps that group's older offsets, and its consumers repeat records");
        }
    }

    private CompletableFuture<Void> checkAcls(SourceView source) {
        if (request.acls() != 1) {
            return Futures.done();
        }
        if (!AuthorizerConfig.isOn(services.config())) {
            throw new ApiException(
                    ErrorCode.SECURITY_DISABLED,
                    "This cluster would not enforce copied ACLs; set " + AuthorizerProperties.AUTHORIZER
                            + " on every broker first");
        }
        return source.acls(services.groupsCount()).thenAccept(acls -> {
            sourceAcls = acls.copied();
            acls.refused()
                    .forEach(acl ->
                            warn("The ACL '" + acl.acl() + "' is not copied: " + acl.reason() + "; " + acl.advice()));
        });
    }

    /** Without an authorizer, every client can read a mirror. A request that says not to copy ACLs accepts that. */
    private CompletableFuture<Void> checkExposure(SourceView source, List<String> topics) {
        List<String> added = topics.stream()
                .filter(name -> !TopicSync.isOwn(image, link, name))
                .toList();
        if (request.acls() >= 0
                || request.topics() == null
                || added.isEmpty()
                || AuthorizerConfig.isOn(services.config())) {
            return Futures.done();
        }
        return source.withAcls(added).thenAccept(exposed -> {
            if (!exposed.isEmpty()) {
                throw new ApiException(
                        ErrorCode.SECURITY_DISABLED,
                        "ACLs protect " + GroupTopics.some(exposed)
                                + " at the source, but every client of this cluster could read the mirrors. Set "
                                + AuthorizerProperties.AUTHORIZER
                                + " on every broker and add --acls, or accept that with "
                                + (existing == null ? "--without-acls" : "--no-acls"));
            }
        });
    }

    private CompletableFuture<?> checkBrokers() {
        return Futures.gather(services.view().aliveBrokers(image), broker -> {
            DescribeConfigsRequest question = DescribeConfigsRequest.builder()
                    .resources(List.of(new DescribeConfigsRequest.Resource(
                            ConfigResource.BROKER, String.valueOf(broker.id()), List.of(bootstrapKey(link)))))
                    .build();
            return services.ask(broker.id(), question).thenAccept(response -> {
                if (response.stream()
                        .flatMap(answer -> answer.results().stream())
                        .anyMatch(answer -> answer.errorCode() == ErrorCode.NONE.code()
                                && answer.configs().isEmpty())) {
                    warn(
                            "Broker " + broker.id() + " lacks " + bootstrapKey(link)
                                    + " and cannot copy the partitions that it leads; add the link's properties and restart it");
                }
            });
        });
    }

    private CompletableFuture<Void> checkName(SourceView source, String name, MirrorPartitions theirs) {
        Optional<MirrorTopic> candidate = existing == null || request.topics() != null
                ? Adoption.candidate(image, link, source, name, theirs)
                : Optional.empty();
        if (candidate.isPresent()) {
            return Divergence.of(
                            services,
                            link,
                            source,
                            image.topic(name),
                            candidate.get().adoptedAt())
                    .thenAccept(found -> {
                        found.lines().forEach(this::warn);
                        if (found.lines().isEmpty()) {
                            adopted.add(candidate.get());
                        }
                    });
        }
        if (existing == null && hasMovedBefore(name)) {
            movedBefore.add(name);
            warn("Topic " + name + " is not copied: it belongs to an earlier move through link " + link);
            return Futures.done();
        }
        String obstacle = TopicSync.isOwn(image, link, name)
                ? null
                : TopicSync.obstacle(
                        image, link, name, theirs.topic(source.topic(name).id()));
        if (obstacle != null) {
            warn("Topic " + name + " is not copied: " + obstacle);
        }
        return Futures.done();
    }

    /** Whether a link of this name has promoted the topic, or a return has taken it to the source. */
    private boolean hasMovedBefore(String name) {
        MirrorLink known = image.mirrors().link(link);
        if (TopicSync.isOwn(image, link, name)) {
            return !Objects.requireNonNull(
                            image.mirrors().topic(image.topic(name).id()))
                    .stage()
                    .copies();
        }
        return known != null && known.retiredTopics().contains(name);
    }

    /** The link goes first, because it would remember the deleted topics and not copy them. */
    private void adviseSecondMove() {
        if (!movedBefore.isEmpty()) {
            warnings.add(
                    0,
                    "The link copies nothing of " + GroupTopics.some(movedBefore)
                            + ". If their applications have gone back to the source, run here, in this order: `flotilla mirror delete "
                            + link + "`, `flotilla topic delete` for each of these topics, `flotilla group delete`"
                            + " for each of their groups, and this command again");
        }
    }

    /** A missing right refuses the request. Other failures pass, so they only warn. */
    private void requireAuthorized(SourceException failure) {
        if (failure.kind() == SourceException.Kind.AUTHORIZATION) {
            throw failure;
        }
        warn(failure.getMessage());
    }

    private void warn(String warning) {
        if (warnings.size() <= MAX_WARNINGS) {
            warnings.add(
                    warnings.size() < MAX_WARNINGS
                            ? warning
                            : "Further warnings are left out; the link's status lists more");
        }
    }

    private static String bootstrapKey(String link) {
        return MirrorLinkProperties.prefix(link) + MirrorLinkProperties.BOOTSTRAP_SERVERS.name();
    }
}
