package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.budget.ReplicaCapacity;
import io.flotilla.broker.controller.rules.EvenFactorPolicy;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.ClusterAclRecord;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Applies what a mirror link has read at its source. The link read it without a lock, so each command checks again that the operator
 * still wants it. Made for one command.
 */
@NullMarked
public final class MirrorUpdates {
    /** Keeps a batch small; the link's next round does the rest. */
    private static final int MAX_ACL_CHANGES = 2_000;

    private final MetadataState state;
    private final BrokerConfig config;
    private final TopicDefaults defaults;
    private final ConfigLayers layers;
    private final Liveness liveness;
    private final Growth growth;
    private final Supplier<TopicCreation> creations;

    /**
     * A topic as its source describes it.
     *
     * @param id zero if the source has no topic ids
     */
    public record SourceTopic(String name, UUID id, int partitions, int replicationFactor) {}

    MirrorUpdates(
            MetadataState state,
            BrokerConfig config,
            TopicDefaults defaults,
            ConfigLayers layers,
            Liveness liveness,
            Growth growth,
            Supplier<TopicCreation> creations) {
        this.growth = growth;
        this.state = state;
        this.config = config;
        this.defaults = defaults;
        this.layers = layers;
        this.liveness = liveness;
        this.creations = creations;
    }

    /** Creates a mirror, unless a topic has the name. Answers why it did not, if the operator should know. */
    public Outcome<Optional<String>> create(
            MirrorLink link, SourceTopic source, MirroredSettings settings, @Nullable MirrorCut cut) {
        if (!isRunning(link) || link.retiredTopics().contains(source.name())) {
            return Outcome.read(Optional.empty());
        }
        return create(creations.get(), link, source, settingsOf(settings, Map.of()), cut);
    }

    /**
     * Deletes a topic and creates a mirror of its name in one batch, so that the operator's settings cannot get lost in between.
     * Answers why it did not.
     */
    public Outcome<Optional<String>> recopy(
            MirrorLink link, TopicInfo local, SourceTopic source, MirroredSettings settings, Permissions permissions) {
        if (!isRunning(link) || !local.equals(state.topicsById.get(local.id()))) {
            return Outcome.read(Optional.of("the link is paused, or it or the topic has just changed"));
        }
        List<MachineRecord> records = new ArrayList<>();
        try {
            records.addAll(new TopicDeletion(state, config, layers, permissions).beforeRecopy(local.id()));
        } catch (Refusal refusal) {
            return Outcome.read(Optional.of(String.valueOf(refusal.getMessage())));
        }
        // Deleting a topic that this link once promoted retires its name.
        records.add(RecordType.encode(link.toRecord()));
        Map<String, String> own = new HashMap<>(local.configs());
        // The operator had to lift the protection for this, so the source's applies again.
        own.remove(DeletionProtection.NAME);
        SourceTopic shape = new SourceTopic(
                source.name(),
                source.id(),
                source.partitions(),
                local.targets().get(0).size());
        Outcome<Optional<String>> created =
                create(creations.get().replacing(), link, shape, settingsOf(settings, own), null);
        records.addAll(created.records());
        return created.response().isPresent() ? created : new Outcome<>(records, Optional.empty());
    }

    private Outcome<Optional<String>> create(
            TopicCreation creation,
            MirrorLink link,
            SourceTopic source,
            Map<String, String> settings,
            @Nullable MirrorCut cut) {
        UUID id = creation.newId();
        MirrorTopic mirror = new MirrorTopic(
                id,
                link.name(),
                link.sourceClusterId(),
                source.id(),
                1,
                MirrorStage.MIRRORING,
                source.partitions(),
                List.of(),
                false,
                false,
                cut);
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(source.name())
                .numPartitions(source.partitions())
                .replicationFactor((short) replicationFactor(source.replicationFactor()))
                .configs(settings.entrySet().stream()
                        .map(entry -> new CreateTopicsRequest.Config(entry.getKey(), entry.getValue()))
                        .toList())
                .build();
        Outcome<CreateTopicsResponse.Topic> created = creation.createAfter(mirror.toRecord(), id, topic, false);
        return new Outcome<>(
                created.records(), Optional.ofNullable(created.response().errorMessage()));
    }

    /** Adds partitions to a mirror until it has {@code count}. Answers why it cannot. */
    public Outcome<Optional<String>> addPartitions(MirrorLink link, MirrorTopic mirror, int count) {
        TopicInfo topic = state.topicsById.get(mirror.topicId());
        if (topic == null || !isFollowing(link, mirror) || count <= topic.partitions()) {
            return Outcome.read(Optional.empty());
        }
        try {
            List<List<Integer>> placed = new PartitionPlanner(state, config, layers, liveness)
                    .place(
                            topic.targets(),
                            count - topic.partitions(),
                            topic.targets().get(0).size(),
                            topic.configs());
            new ReplicaCapacity(state, config, growth).admit(placed);
            List<ClusterPartitionsRecord.Partition> added =
                    placed.stream().map(ClusterPartitionsRecord.Partition::new).toList();
            // The mirror's record comes first, so that no image shows the new partitions as writable.
            return new Outcome<>(
                    List.of(
                            RecordType.encode(
                                    current(mirror).withPartitions(count).toRecord()),
                            RecordType.encode(new ClusterPartitionsRecord(topic.id(), topic.partitions(), added))),
                    Optional.empty());
        } catch (Refusal refusal) {
            return Outcome.read(Optional.ofNullable(refusal.getMessage()));
        }
    }

    /** Gives a mirror the source's settings, and leaves the operator's. Answers why it cannot. */
    public Outcome<Optional<String>> followSettings(MirrorLink link, MirrorTopic mirror, MirroredSettings settings) {
        TopicInfo topic = state.topicsById.get(mirror.topicId());
        if (topic == null || !isFollowing(link, mirror)) {
            return Outcome.read(Optional.empty());
        }
        Map<String, String> target = settingsOf(settings, topic.configs());
        if (topic.kind().followsSource()) {
            target = new TreeMap<>(topic.configs());
            target.replace(ClosedTopic.NAME, "false");
        }
        List<AlterConfigsRequest.Config> wanted = target.entrySet().stream()
                .map(entry -> new AlterConfigsRequest.Config(entry.getKey(), entry.getValue()))
                .toList();
        Outcome<AlterConfigsResponse> changed = new ConfigChanges(
                        state, layers, Permissions.ALL, Map.of(), TopicPolicy.NONE, growth)
                .replace(new AlterConfigsRequest(
                        List.of(new AlterConfigsRequest.Resource(ConfigResource.TOPIC, topic.name(), wanted)), false));
        return new Outcome<>(
                changed.records(),
                Optional.ofNullable(changed.response().responses().get(0).errorMessage()));
    }

    /** A reconciler that took the source's defaults for the topic's own settings would reset them, and could shorten the retention. */
    private Map<String, String> settingsOf(MirroredSettings source, Map<String, String> current) {
        Map<String, String> wanted = source.appliedTo(current);
        List<String> implicit = new ArrayList<>(ImplicitSettings.of(current));
        implicit.removeAll(source.copied().keySet());
        implicit.addAll(source.defaults());
        wanted.remove(ImplicitSettings.NAME);
        ImplicitSettings.add(wanted, implicit);
        return wanted;
    }

    /** Moves mirrors to the next stage of their promotion, each only if it has not changed since it was found ready. */
    public Outcome<List<MirrorTopic>> advance(List<MirrorTopic> ready) {
        List<MirrorTopic> moved = ready.stream()
                .filter(mirror -> mirror.isLike(state.mirrors.topic(mirror.topicId())))
                .map(mirror -> mirror.withStage(
                        mirror.stage() == MirrorStage.DRAINING ? MirrorStage.OPENING : MirrorStage.PROMOTED))
                .toList();
        return Outcome.ofMany(
                moved.stream()
                        .map(mirror -> RecordType.encode(mirror.toRecord()))
                        .toList(),
                moved);
    }

    /**
     * Gives mirrors their parts of a cut, all in one batch. Answers false, and changes nothing, unless the link's copying mirrors are still
     * exactly the expected ones.
     */
    public Outcome<Boolean> storeCut(MirrorLink link, List<MirrorTopic> expected, Map<UUID, MirrorCut> parts) {
        if (!state.mirrors.copyingOf(link.name()).equals(expected)) {
            return Outcome.read(false);
        }
        return new Outcome<>(
                expected.stream()
                        .filter(mirror -> parts.containsKey(mirror.topicId()))
                        .map(mirror -> RecordType.encode(
                                mirror.withCut(parts.get(mirror.topicId())).toRecord()))
                        .toList(),
                true);
    }

    private MirrorTopic current(MirrorTopic mirror) {
        return Objects.requireNonNull(state.mirrors.topic(mirror.topicId()));
    }

    /** Changes a link, if it exists, and answers with the result. Writes nothing if the link stays the same. */
    public Outcome<Optional<MirrorLink>> change(String name, UnaryOperator<MirrorLink> change) {
        MirrorLink link = state.mirrors.link(name);
        Optional<MirrorLink> changed = Optional.ofNullable(link).map(change);
        return new Outcome<>(
                changed.filter(next -> !next.equals(link)).stream()
                        .map(next -> RecordType.encode(next.toRecord()))
                        .toList(),
                changed);
    }

    /** Makes the ACLs that both clusters have a link's own after they swap roles, so that later revocations reach this one. Answers how many. */
    public Outcome<Integer> claimAcls(String link, Set<Acl> source) {
        List<MachineRecord> records = source.stream()
                .filter(acl -> state.acls.all().contains(acl) && !state.mirroredAcls.containsKey(acl))
                .filter(acl -> state.mirrors.link(link) != null)
                .map(acl -> RecordType.encode(AclRecords.added(acl, link)))
                .toList();
        return Outcome.ofMany(records, records.size());
    }

    /** Adds the source's ACLs, and removes those that this link copied and the source no longer has. Answers what it leaves out. */
    public Outcome<List<MirroredAcls.Skipped>> followAcls(MirrorLink link, Set<Acl> source) {
        if (!isRunning(link)) {
            return Outcome.read(List.of());
        }
        FrozenAcls frozen = new FrozenAcls(state, link);
        if (frozen.containsAll()) {
            return Outcome.read(List.of(new MirroredAcls.Skipped(
                    "*",
                    "a link follows no ACLs once all its topics are promoted or draining",
                    "change them on both clusters")));
        }
        List<MirroredAcls.Skipped> skipped = new ArrayList<>();
        List<Acl> added = new ArrayList<>();
        for (Acl acl : source) {
            if (allowsLocalTopic(acl)) {
                skipped.add(new MirroredAcls.Skipped(
                        MirroredAcls.describe(acl),
                        "the topic of that name here is no mirror",
                        "create the ACL if it applies here too"));
            } else if (!state.acls.all().contains(acl)) {
                added.add(acl);
            }
        }
        SortedSet<Acl> gone = new TreeSet<>(state.aclsOf(link.name()));
        gone.removeIf(source::contains);
        withhold(frozen, added, gone, skipped);
        withholdUnlessFitting(link, added, gone, skipped);
        List<Acl> removed = removable(gone, added, skipped);
        // What restricts comes first, so that no part of the change grants more than the whole.
        Stream<ClusterAclRecord> changes = Stream.of(
                        added.stream().filter(acl -> !acl.allows()).map(acl -> AclRecords.added(acl, link.name())),
                        removed.stream().filter(Acl::allows).map(acl -> AclRecords.of(acl, true)),
                        added.stream().filter(Acl::allows).map(acl -> AclRecords.added(acl, link.name())),
                        removed.stream().filter(acl -> !acl.allows()).map(acl -> AclRecords.of(acl, true)))
                .flatMap(Function.identity());
        return new Outcome<>(
                changes.limit(MAX_ACL_CHANGES).map(RecordType::encode).toList(), skipped);
    }

    /** Takes the frozen ACLs out of the changes, and with them each allowance that would grant too much without a frozen denial. */
    private static void withhold(
            FrozenAcls frozen, List<Acl> added, Set<Acl> gone, List<MirroredAcls.Skipped> skipped) {
        List<Acl> denials = added.stream()
                .filter(acl -> !acl.allows() && frozen.contains(acl))
                .toList();
        Predicate<Acl> held = acl -> frozen.contains(acl)
                || (acl.allows() && denials.stream().anyMatch(denial -> MirroredAcls.restricts(denial, acl)));
        String reason = " it, but that may affect the applications of promoted topics";
        added.stream()
                .filter(held)
                .forEach(acl -> skipped.add(new MirroredAcls.Skipped(
                        MirroredAcls.describe(acl), "the source added" + reason, "create it if it applies here too")));
        gone.stream()
                .filter(frozen::contains)
                .forEach(acl -> skipped.add(new MirroredAcls.Skipped(
                        MirroredAcls.describe(acl),
                        "the source removed" + reason,
                        "delete it if that applies here too")));
        added.removeIf(held);
        gone.removeIf(frozen::contains);
    }

    /** While the additions do not fit the metadata's budget, only revocations go on, because they cannot grant too much. */
    private void withholdUnlessFitting(
            MirrorLink link, List<Acl> added, Set<Acl> gone, List<MirroredAcls.Skipped> skipped) {
        try {
            growth.admit(
                    MetadataSize.Kind.ACLS,
                    added.stream()
                            .mapToLong(acl -> MetadataSize.growth(state, AclRecords.added(acl, link.name())))
                            .sum());
        } catch (Refusal refusal) {
            skipped.add(new MirroredAcls.Skipped(
                    "*",
                    "the source's new ACLs do not fit the cluster metadata",
                    "see `flotilla cluster health`, and free metadata or add heap"));
            added.clear();
            gone.removeIf(acl -> !acl.allows());
        }
    }

    private List<Acl> removable(Set<Acl> gone, List<Acl> added, List<MirroredAcls.Skipped> skipped) {
        if (gone.isEmpty() || !config.get(AuthorizerProperties.ALLOW_UNPROTECTED)) {
            return List.copyOf(gone);
        }
        Set<ResourcePattern> guarded = Stream.concat(
                        state.acls.all().stream().filter(acl -> !gone.contains(acl)), added.stream())
                .map(Acl::pattern)
                .collect(Collectors.toSet());
        gone.stream()
                .filter(acl -> !guarded.contains(acl.pattern()))
                .forEach(acl -> skipped.add(new MirroredAcls.Skipped(
                        MirroredAcls.describe(acl),
                        "the source removed it, but here a resource without ACLs is open to everyone",
                        "delete it yourself")));
        return gone.stream().filter(acl -> guarded.contains(acl.pattern())).toList();
    }

    private boolean allowsLocalTopic(Acl acl) {
        ResourcePattern pattern = acl.pattern();
        TopicInfo topic = state.topicsByName.get(pattern.name());
        return acl.allows()
                && pattern.type() == ResourceType.TOPIC
                && !pattern.prefixed()
                && topic != null
                && state.mirrors.topic(topic.id()) == null;
    }

    private boolean isRunning(MirrorLink link) {
        return link.equals(state.mirrors.link(link.name())) && !link.paused();
    }

    private boolean isFollowing(MirrorLink link, MirrorTopic mirror) {
        return isRunning(link)
                && mirror.isLike(state.mirrors.topic(mirror.topicId()))
                && mirror.stage().copies();
    }

    /** An even number of replicas survives no more failures than one fewer, so it is rounded up where the brokers allow that. */
    private int replicationFactor(int ofSource) {
        int factor = Math.max(1, Math.min(ofSource | 1, defaults.expectedBrokers()));
        return factor % 2 == 1 || EvenFactorPolicy.of(config) == EvenFactorPolicy.ACCEPT ? factor : factor - 1;
    }
}
