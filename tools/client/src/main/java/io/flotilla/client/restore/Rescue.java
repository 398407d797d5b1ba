package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.text.Uuids;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores a topic under a new name, beside the original and without groups' offsets. It reports through its {@link Restore}. Methods
 * throw {@link ClientException}.
 *
 * @param withDeleted also the deleted records that the store still keeps
 * @param withSettings take the source's settings at the chosen cut, instead of a retention
 * @param retentionMs of the new topic; -1 for no limit. Likewise {@code retentionBytes}
 */
public record Rescue(
        Restore restore,
        String newName,
        boolean withDeleted,
        boolean withSettings,
        long retentionMs,
        long retentionBytes) {
    static Rescue withSettings(Restore restore, String newName) {
        return new Rescue(restore, newName, false, true, -1, -1);
    }

    /**
     * Chooses the source, and prefers this cluster's own topics. For a restore to a time, it chooses the cut too.
     *
     * @param from the id of a cluster, backup or topic; null if only one topic may match
     */
    public Topic choose(String name, @Nullable String from) {
        if (supersededMs() != 0 && withDeleted) {
            throw ClientException.fatal("--with-deleted cannot be combined with --before-recovery or --superseded-at");
        }
        List<Topic> found = SavedTopics.preferring(
                SavedTopics.read(restore.client, name, true).topics().stream()
                        .filter(topic -> topic.name().equals(name))
                        .filter(topic -> Source.of(topic).matches(from)
                                || Uuids.text(topic.topicId()).equals(from))
                        .toList(),
                Topic::own);
        if (restore.options.until() != null
                && found.stream().map(Source::of).distinct().count() == 1) {
            return existingAtCut(found);
        } else if (found.isEmpty()) {
            throw ClientException.fatal("the object store has no topic " + name + (from == null ? "" : " of " + from)
                    + "; `flotilla backup status` shows what is saved");
        } else if (found.size() > 1) {
            throw ClientException.fatal("the object store has several topics " + name + "; choose one with --from:"
                    + found.stream().map(Rescue::line).collect(Collectors.joining()));
        }
        return found.get(0);
    }

    /** Of one cluster's topics with one name, at most one existed at the cut. */
    private Topic existingAtCut(List<Topic> namesakes) {
        Topic first = namesakes.getFirst();
        DescribeCutResponse cut = restore.chooseCut(first.own() ? Cuts.OWN : Source.of(first), List.of());
        return namesakes.stream()
                .filter(topic ->
                        cut.topics().stream().anyMatch(then -> then.topicId().equals(topic.topicId())))
                .findFirst()
                .orElseThrow(() -> ClientException.fatal(
                        "topic " + first.name() + " did not exist at the cut of " + Instant.ofEpochMilli(cut.cutMs())));
    }

    private long supersededMs() {
        return restore.options.beforeRecovery() ? Long.MAX_VALUE : restore.options.supersededMs();
    }

    private static String line(Topic topic) {
        return "\n  " + Uuids.text(topic.topicId()) + "  of "
                + (topic.own() ? "this cluster" : "cluster " + topic.clusterId())
                + (topic.deletedMs() == 0 ? "" : ", deleted " + Instant.ofEpochMilli(topic.deletedMs()));
    }

    /** Creates the topic, and waits until the brokers serve it. */
    public Restore.Result run(Topic source) {
        restore.showStep(0, "reading topic " + source.name());
        if (!source.own() && restore.cutMs() == 0) {
            RestoreGuard.checkWithoutCut(restore, source);
        }
        RescueTopicResponse response = ask(source, restore.options.dryRun());
        if (response.tiered() && !source.own()) {
            restore.warnings()
                    .add("topic " + newName + " reads the objects of cluster " + source.clusterId()
                            + ", which goes on deleting them if it still runs; in that case, run this command there");
        }
        if (!restore.options.dryRun()) {
            restore.problems().addAll(new LeaderWait(restore.client, restore.progress).await(List.of(newName)));
            // Only a download finds corrupt objects.
            restore.attempt(() -> ask(source, true));
        }
        return result(source, response);
    }

    /** Checks what {@link #run} would do, and changes nothing. */
    Restore.Result preview(Topic source) {
        restore.showStep(0, "reading topic " + source.name());
        return result(source, ask(source, true));
    }

    private static Restore.Result result(Topic source, RescueTopicResponse response) {
        List<RestoreTopicResponse.Partition> partitions = response.partitions().stream()
                .map(each -> RestoreTopicResponse.Partition.builder()
                        .startOffset(each.startOffset())
                        .endOffset(each.endOffset())
                        .maxTimestamp(each.maxTimestamp())
                        .bytes(each.bytes())
                        .build())
                .toList();
        Restore.Cut cut = response.cutMs() == 0
                ? null
                : new Restore.Cut(response.cutMs(), response.givenUp(), response.givenUpEstimated(), 0);
        return new Restore.Result(source, response.existed(), partitions, List.of(), cut);
    }

    private RescueTopicResponse ask(Topic source, boolean dryRun) {
        KafkaClient client = restore.client;
        RescueTopicRequest request = new RescueTopicRequest(
                source.name(),
                source.clusterId(),
                source.topicId(),
                newName,
                withDeleted,
                Objects.requireNonNullElse(restore.options.replicationFactor(), (short) -1),
                dryRun,
                retentionMs,
                retentionBytes,
                supersededMs(),
                restore.cutMs(),
                withSettings);
        RescueTopicResponse rescued =
                LongRequests.call(client, request, RescueTopicResponse::progress, restore::showDetail, response -> {
                    String message = response.errorMessage();
                    boolean breaksRule = response.errorCode() == ErrorCode.POLICY_VIOLATION.code()
                            && String.valueOf(message).contains(RefusalPhrases.BREAKS_RULE);
                    RestoreErrors.check(
                            client,
                            response.errorCode(),
                            "restoring topic " + source.name() + " as " + newName,
                            breaksRule && !withSettings
                                    ? message + ". Set a retention with --config, or ask an administrator"
                                    : message);
                });
        for (int number = 0; number < rescued.partitions().size(); number++) {
            String name = newName + "-" + number + ": ";
            rescued.partitions()
                    .get(number)
                    .problems()
                    .forEach(problem -> restore.problems().add(name + problem));
            rescued.partitions()
                    .get(number)
                    .warnings()
                    .forEach(warning -> restore.warnings().add(name + warning));
        }
        return rescued;
    }
}
