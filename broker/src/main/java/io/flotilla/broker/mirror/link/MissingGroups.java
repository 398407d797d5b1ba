package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.ReturnProgress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the source's groups and queues that have a position in a link's mirrors, and get none here. Used for one round. */
final class MissingGroups {
    /** Further groups share one hazard, so that the limit on hazards hides no affected topic. */
    private static final int MAX_NAMED = 50;

    private static final int GROUPS_AT_A_TIME = 50;
    private static final String HIDDEN =
            "the link cannot tell which groups read its topics, because the source may hide"
                    + " some from its user; grant that user DESCRIBE on the cluster at the source";

    private final Round round;
    private final SortedMap<String, Missing> byGroup = new TreeMap<>();

    private record Missing(List<String> mirrors, String advice) {}

    MissingGroups(Round round) {
        this.round = round;
    }

    /** Notes a group whose position in some of the source's topics is not copied. The advice is a clause. */
    void add(String group, Collection<String> topics, String advice) {
        List<String> mirrors =
                topics.stream().filter(this::isCopied).distinct().sorted().toList();
        if (!mirrors.isEmpty()) {
            byGroup.put(group, new Missing(mirrors, advice));
        }
    }

    /** Notes the groups that take no offsets because this cluster uses them, where they have none of their own. */
    CompletableFuture<Void> addUsedHere(List<LocalGroups.Answer> answers) {
        List<CopyGroupOffsetsRequest.Group> used = answers.stream()
                .filter(answer ->
                        answer.isUsedHere() && !answer.group().offsets().isEmpty())
                .map(LocalGroups.Answer::group)
                .toList();
        String advice = "this cluster uses a group of that name, so set its position with `flotilla group seek`,"
                + " or delete it here, with all its offsets, and the link copies the source's";
        return Futures.inChunks(
                used,
                GROUPS_AT_A_TIME,
                chunk -> Futures.gather(
                        chunk,
                        group -> LocalOffsets.lacking(round, group)
                                .thenAccept(topics -> add(group.groupId(), topics, advice))));
    }

    /** Adds the groups that the link's pattern leaves out or its user cannot see, and reports all. */
    CompletableFuture<Void> report() {
        List<String> mirrors =
                round.source().names().stream().filter(this::isCopied).toList();
        if (mirrors.isEmpty()) {
            addHazards();
            return Futures.done();
        }
        boolean matchesAll = MirrorLink.ALL_GROUPS.equals(round.link().groups());
        return (matchesAll ? Futures.done() : addUnmatched())
                .thenCompose(nothing -> round.source().mayHideGroups())
                .thenAccept(mayHide -> {
                    if (mayHide) {
                        round.hazards().add(Hazards.Kind.MISSING_GROUPS, "*", HIDDEN, mirrors);
                    }
                    addHazards();
                });
    }

    private CompletableFuture<Void> addUnmatched() {
        LinkServices services = round.services();
        String link = round.link().name();
        return SourceGroups.read(services, link, MirrorLink.ALL_GROUPS, round.source(), false)
                .thenCompose(groups -> SourceShareGroups.read(services, link, MirrorLink.ALL_GROUPS, groups.shareGroups)
                        .thenCompose(queues -> matching(groups)
                                .thenAccept(matched -> addUnmatched(groups, queues, Set.copyOf(matched)))));
    }

    private CompletableFuture<List<String>> matching(SourceGroups groups) {
        String pattern = round.link().groups();
        return pattern == null
                ? CompletableFuture.completedFuture(List.of())
                : SourceGroups.matching(
                        round.services(), round.link().name(), pattern, List.copyOf(groups.listed.keySet()));
    }

    private void addUnmatched(SourceGroups groups, SourceShareGroups queues, Set<String> matched) {
        Map<String, Collection<String>> topics = new HashMap<>();
        groups.commits.keySet().forEach(id -> topics.put(id, groups.topicsOf(id, round.source())));
        queues.positions.forEach((id, positions) -> topics.put(id, positions.keySet()));
        topics.keySet().removeIf(id -> matched.contains(id) || ReturnProgress.isKeptIn(id));
        String advice = "copy it with `flotilla mirror update " + round.link().name() + " --groups '.*'`";
        topics.forEach((id, read) -> add(id, read, advice));

        Map<String, SourceException> failures = new HashMap<>(groups.failures);
        failures.putAll(queues.failures);
        failures.keySet().removeAll(matched);
        failures.forEach((id, why) ->
                add(id, round.source().names(), "the link cannot tell which topics it reads: " + why.getMessage()));
    }

    private void addHazards() {
        List<String> ids = List.copyOf(byGroup.keySet());
        byGroup.entrySet().stream()
                .limit(MAX_NAMED)
                .forEach(group -> addHazard(group.getKey(), "group " + group.getKey(), group.getValue()));
        if (ids.size() > MAX_NAMED) {
            List<String> mirrors = byGroup.values().stream()
                    .skip(MAX_NAMED)
                    .flatMap(missing -> missing.mirrors().stream())
                    .distinct()
                    .toList();
            addHazard(
                    "*",
                    Counts.of(ids.size() - MAX_NAMED, "more group"),
                    new Missing(mirrors, "among them are " + GroupTopics.some(ids.subList(MAX_NAMED, ids.size()))));
        }
    }

    private void addHazard(String name, String subject, Missing missing) {
        String message = subject + " would start here without a position in " + GroupTopics.some(missing.mirrors())
                + ", and skip or repeat records; " + missing.advice();
        round.hazards().add(Hazards.Kind.MISSING_GROUPS, name, message, missing.mirrors());
    }

    /** Unlike the round's image, the current one has the mirrors that the round has created. */
    private boolean isCopied(String name) {
        MetadataImage image = round.services().image();
        TopicInfo topic = image.topic(name);
        MirrorTopic mirror = topic == null ? null : image.mirrors().topic(topic.id());
        return mirror != null
                && mirror.link().equals(round.link().name())
                && mirror.stage().copies();
    }
}
