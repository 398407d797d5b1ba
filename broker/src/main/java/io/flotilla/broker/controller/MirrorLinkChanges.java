package io.flotilla.broker.controller;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.ClusterMirrorLinkRemovalRecord;
import io.flotilla.wire.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/** Changes a mirror link, or the stage of its topics, as an operator asks. Made for one request, whose changes are atomic. */
@NullMarked
public final class MirrorLinkChanges {

    private static final int MAX_LINKS = 32;

    private final MetadataState state;
    private final List<Message> records = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    MirrorLinkChanges(MetadataState state) {
        this.state = state;
    }

    /**
     * Creates or updates a link.
     *
     * @param sourceClusterId as the source reported it; null if it was not asked
     * @param adopted local topics that become its mirrors, each with the generation that follows its current one
     */
    public Outcome<AlterMirrorResponse> save(
            AlterMirrorRequest request, @Nullable String sourceClusterId, List<MirrorTopic> adopted) {
        return answer(request, () -> {
            MirrorLink link = request.action() == MirrorAction.CREATE.code()
                    ? created(request, Objects.requireNonNull(sourceClusterId))
                    : updated(existing(request.link()), request);
            put(link);
            adopted.forEach(this::adopt);
            return List.of();
        });
    }

    /**
     * Carries out any other action.
     *
     * @param selected takes a topic's name, for the actions that change stages
     */
    public Outcome<AlterMirrorResponse> apply(
            MirrorAction action, AlterMirrorRequest request, Predicate<String> selected) {
        String name = request.link();
        return answer(request, () -> switch (action) {
            case PAUSE, RESUME -> {
                put(existing(name).withPaused(action == MirrorAction.PAUSE));
                yield names(unpromoted(name));
            }
            case DELETE -> delete(name);
            case END_TRIAL -> endTrial(existing(name));
            case PROMOTE, HOLD_PROMOTION ->
                promote(
                        existing(name),
                        select(name, selected),
                        request.allowSplitGroups(),
                        action == MirrorAction.HOLD_PROMOTION);
            case CANCEL -> cancel(select(name, selected));
            case FAILOVER -> failOver(request, select(name, selected));
            case CREATE, UPDATE, RECOPY -> throw new IllegalArgumentException(action + " needs the source's answers");
        });
    }

    /**
     * Opens the selected mirrors at once.
     *
     * @param sourceLost whether the source has just failed to answer; the link then closes these topics there once it does
     */
    public Outcome<AlterMirrorResponse> failOver(
            AlterMirrorRequest request, Predicate<String> selected, boolean sourceLost) {
        return answer(request, () -> {
            List<MirrorTopic> topics = select(request.link(), selected);
            if (sourceLost) {
                closeLater(request.link(), topics);
            }
            return failOver(request, topics);
        });
    }

    /** Whether the selected mirrors that still copy are exactly these, with the same cuts. */
    public boolean areCopying(String link, Predicate<String> selected, List<MirrorTopic> expected) {
        return unpromoted(link).stream()
                .filter(topic -> selected.test(nameOf(topic)))
                .toList()
                .equals(expected);
    }

    private void closeLater(String name, List<MirrorTopic> topics) {
        MirrorLink link = state.mirrors.link(name);
        List<UUID> ids = topics.stream()
                .filter(topic -> topic.stage().copies())
                .map(MirrorTopic::topicId)
                .toList();
        if (link != null && !ids.isEmpty() && state.features.allows(FormatGate.CLOSED_TOPICS)) {
            put(link.withTopicsToClose(link.topicsToClose().plusAll(ids)));
            warnings.add(
                    "The source does not answer. If it is a Flotilla cluster, the link closes these topics there after the failover, as soon as it does; keep the link until then");
        }
    }

    private Outcome<AlterMirrorResponse> answer(AlterMirrorRequest request, Supplier<List<String>> change) {
        MirrorLink link = state.mirrors.link(request.link());
        AlterMirrorResponse.Builder response =
                AlterMirrorResponse.builder().sourceClusterId(link == null ? null : link.sourceClusterId());
        try {
            response.topics(change.get()).warnings(warnings);
            return new Outcome<>(
                    request.dryRun()
                            ? List.of()
                            : records.stream().map(RecordType::encode).toList(),
                    response.build());
        } catch (Refusal refusal) {
            return Outcome.read(response.errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build());
        }
    }

    private MirrorLink created(AlterMirrorRequest request, String sourceClusterId) {
        String name = request.link();
        if (sourceClusterId.equals(state.clusterId)) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    MirrorLinkProperties.prefix(name)
                            + "bootstrap.servers leads to this cluster, or to one with the same cluster.id; name another cluster");
        }
        MirrorLink known = state.mirrors.link(name);
        MirrorLink link = updated(
                new MirrorLink(
                        name,
                        sourceClusterId,
                        ".*",
                        defaultGroups(known),
                        false,
                        MirrorLink.UNLIMITED,
                        false,
                        TreePSet.empty(),
                        null,
                        TreePSet.empty()),
                request);
        if (known != null) {
            MirrorLink repeated = new MirrorLink(
                    name,
                    sourceClusterId,
                    link.topics(),
                    link.groups(),
                    link.acls(),
                    link.bytesPerSecond(),
                    known.paused(),
                    known.retiredTopics(),
                    known.trial(),
                    known.topicsToClose());
            if (!repeated.equals(known)) {
                throw new Refusal(
                        ErrorCode.DUPLICATE_RESOURCE,
                        "Link " + name + " exists with other settings or another source; update or delete it");
            }
            return known;
        }
        if (state.mirrors.links().size() >= MAX_LINKS) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION, "A cluster may have at most " + MAX_LINKS + " links; delete one first");
        }
        if (unpromoted(name).stream().anyMatch(topic -> !topic.sourceClusterId().equals(sourceClusterId))) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "An earlier link " + name
                            + " left mirrors of another cluster; fail them over, delete them, or choose another name");
        }
        return link;
    }

    /** Returns the groups of a request to create a link that names none. Repeating the request for a link without groups adds none. */
    public static @Nullable String defaultGroups(@Nullable MirrorLink known) {
        return known != null && known.groups() == null ? null : MirrorLink.ALL_GROUPS;
    }

    private static MirrorLink updated(MirrorLink link, AlterMirrorRequest request) {
        if (request.bytesPerSecond() < MirrorLink.UNLIMITED || request.acls() < -1 || request.acls() > 1) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "The rate must be positive, or -1 for no limit; acls must be -1, 0 or 1");
        }
        String groups = request.groups() == null ? link.groups() : request.groups();
        return new MirrorLink(
                link.name(),
                link.sourceClusterId(),
                Objects.requireNonNullElse(request.topics(), link.topics()),
                groups == null || groups.isEmpty() ? null : groups,
                request.acls() < 0 ? link.acls() : request.acls() == 1,
                request.bytesPerSecond() == 0 ? link.bytesPerSecond() : request.bytesPerSecond(),
                link.paused(),
                link.retiredTopics(),
                link.trial(),
                link.topicsToClose());
    }

    private void put(MirrorLink link) {
        if (!link.equals(state.mirrors.link(link.name()))) {
            records.add(link.toRecord());
        }
    }

    private void adopt(MirrorTopic adopted) {
        TopicInfo topic = state.topicsById.get(adopted.topicId());
        MirrorTopic before = state.mirrors.topic(adopted.topicId());
        boolean free = before == null
                || (before.stage() == MirrorStage.PROMOTED && before.generation() + 1 == adopted.generation());
        if (topic == null || topic.partitions() != adopted.partitions() || !free) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST, "A topic changed while the link read its source; repeat the command");
        }
        records.add(adopted.toRecord());
        warnings.add("Topic " + topic.name()
                + " becomes a read-only mirror of the source's topic, which was promoted from it");
    }

    private List<String> delete(String name) {
        List<MirrorTopic> left = unpromoted(name);
        MirrorLink link = state.mirrors.link(name);
        if (link != null) {
            records.add(new ClusterMirrorLinkRemovalRecord(name));
            if (!link.topicsToClose().isEmpty()) {
                warnings.add(
                        "The link has not closed all failed-over topics at its source, and never will; keep producers away from there");
            }
        } else if (state.mirrors.topicsOf(name).isEmpty()) {
            warnings.add("There is no link " + name);
        }
        if (!left.isEmpty()) {
            warnings.add(
                    "The unpromoted mirrors stay read-only; fail them over, delete them, or create the link again");
        }
        return names(left);
    }

    private List<String> endTrial(MirrorLink link) {
        if (link.trial() == null) {
            warnings.add("Link " + link.name() + " had no trial; `mirror return --follow` starts one");
        }
        put(link.withTrial(null));
        return List.of();
    }

    private List<String> promote(MirrorLink link, List<MirrorTopic> topics, boolean allowSplitGroups, boolean hold) {
        if (link.paused()) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "Link " + link.name() + " is paused; resume it, or fail over");
        }
        return move(
                topics,
                topic -> topic.withStage(
                        topic.stage().copies() ? MirrorStage.DRAINING : topic.stage(),
                        allowSplitGroups || topic.allowsSplitGroups(),
                        hold));
    }

    private List<String> failOver(AlterMirrorRequest request, List<MirrorTopic> topics) {
        String name = request.link();
        MirrorLink link = state.mirrors.link(name);
        if (link != null && link.groups() != null && !Set.copyOf(topics).containsAll(unpromoted(name))) {
            warnings.add(
                    "Groups are rewound only in the selected topics; fail over an application's input together with its output");
        }
        return move(topics, topic -> {
            boolean endsAtCut = topic.hasReachedCut() && !request.newestRecords();
            return topic.stage().copies()
                    ? topic.withStage(MirrorStage.OPENING).withCut(endsAtCut ? topic.cut() : null)
                    : topic;
        });
    }

    private List<String> move(List<MirrorTopic> topics, UnaryOperator<MirrorTopic> change) {
        for (MirrorTopic topic : topics) {
            MirrorTopic moved = change.apply(topic);
            if (!moved.equals(topic)) {
                records.add(moved.toRecord());
            }
        }
        List<String> names = names(topics);
        state.mirroredAcls.keySet().stream()
                .filter(acl -> !acl.allows() && acl.operation() == Operation.WRITE)
                .filter(acl -> names.stream().anyMatch(name -> MirroredAcls.coversTopic(acl, name)))
                .limit(10)
                .forEach(acl -> warnings.add("The copied ACL '" + MirroredAcls.describe(acl)
                        + "' refuses producers here too; delete it if it was meant for the source"));
        return names;
    }

    private List<String> cancel(List<MirrorTopic> topics) {
        List<MirrorTopic> draining = topics.stream()
                .filter(topic -> topic.stage() == MirrorStage.DRAINING)
                .toList();
        draining.forEach(topic ->
                records.add(topic.withStage(MirrorStage.MIRRORING, false, false).toRecord()));
        long open = topics.stream().filter(topic -> !topic.stage().copies()).count();
        if (open == topics.size()) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "It is too late to cancel: these topics are open for writes, or are being opened");
        }
        if (open > 0) {
            warnings.add(open + " of the topics are open for writes, or are being opened, and stay so");
        }
        return names(draining);
    }

    private List<MirrorTopic> select(String link, Predicate<String> selected) {
        List<MirrorTopic> all = state.mirrors.topicsOf(link);
        if (all.isEmpty()) {
            existing(link);
        }
        List<MirrorTopic> topics =
                all.stream().filter(topic -> selected.test(nameOf(topic))).toList();
        if (topics.isEmpty()) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "Link " + link + (all.isEmpty() ? " has no mirrors" : " has no mirror whose whole name matches"));
        }
        return topics;
    }

    private MirrorLink existing(String name) {
        MirrorLink link = state.mirrors.link(name);
        if (link == null) {
            throw new Refusal(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "There is no link " + name
                            + (unpromoted(name).isEmpty()
                                    ? ""
                                    : " any more; create it again, or fail its mirrors over"));
        }
        return link;
    }

    private List<MirrorTopic> unpromoted(String link) {
        return state.mirrors.copyingOf(link);
    }

    private List<String> names(List<MirrorTopic> topics) {
        return topics.stream().map(this::nameOf).sorted().toList();
    }

    private String nameOf(MirrorTopic topic) {
        return Objects.requireNonNull(state.topicsById.get(topic.topicId())).name();
    }
}
