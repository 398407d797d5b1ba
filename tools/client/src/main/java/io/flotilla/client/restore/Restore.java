package io.flotilla.client.restore;

import static io.flotilla.wire.message.Message.ZERO_UUID;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RestoreSchemasRequest;
import io.flotilla.wire.message.RestoreSchemasResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores saved topics with their schemas and their groups' offsets. Every step can be repeated. What fails for one topic or group
 * becomes a {@linkplain #problems problem}, and the rest goes on. For one thread.
 */
public final class Restore {
    private static final String NO_SCHEMAS =
            "cluster %s saved no schemas, because it had the format of Flotilla 0.3.0 or older."
                    + " If its records have schema ids, bring the schemas back with their old ids before clients start:"
                    + " use `flotilla schema import` from a registry that has them, or register each with its id in mode IMPORT";

    final KafkaClient client;
    final SavedTopics saved;
    final Options options;
    final Progress progress;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<Topic> keptForever = new HashSet<>();
    private final Set<Topic> incomplete = new HashSet<>();
    private boolean dryRun;
    private boolean hasFailedStep;
    private double stepFraction;
    private String step = "";
    private @Nullable ChosenCut chosenCut;

    /**
     * The operator's choices.
     *
     * @param replicationFactor null for that of the saved topics
     * @param supersededMs prefer the history that was superseded at about this time, in milliseconds since the epoch; 0 for none
     * @param until restore the last cut before this time; null for the newest state
     * @param newestOffsets do not rewind groups to the saved records
     * @param newestRecords ignore the cut, which can split transactions
     * @param keepExpired lift the retention of topics with expired records
     */
    public record Options(
            @Nullable Short replicationFactor,
            boolean dryRun,
            boolean skipSchemas,
            boolean beforeRecovery,
            long supersededMs,
            @Nullable Instant until,
            boolean newestOffsets,
            boolean newestRecords,
            boolean keepExpired,
            Set<RestoreRisk> accepted) {}

    /**
     * A topic as it was restored, or would be.
     *
     * @param existed whether an earlier run had created it
     * @param groups those with saved offsets in it
     * @param cut null if none applies to the topic
     */
    public record Result(
            Topic topic,
            boolean existed,
            List<Partition> partitions,
            List<String> groups,
            @Nullable Cut cut) {}

    /**
     * What ending at a cut costs a topic. Times are in milliseconds since the epoch.
     *
     * @param givenUp how many saved records do not return
     * @param estimated whether that number is an estimate
     * @param givenUpUntilMs when the last of them was saved; 0 if there are none
     */
    public record Cut(long takenMs, long givenUp, boolean estimated, long givenUpUntilMs) {
        /** How much older the cut is than the last save that it gives up. */
        public Duration age() {
            return Duration.ofMillis(Math.max(0, givenUpUntilMs - takenMs));
        }
    }

    /** The cut that a restore to a time has chosen, and that time. */
    public record ChosenCut(Instant taken, Instant until) {}

    /** How many items of a kind the backup has, and how many of them the restore adds. */
    public record Count(String kind, int saved, int added) {}

    public Restore(KafkaClient client, SavedTopics saved, Options options, Progress progress) {
        this.client = client;
        this.saved = saved;
        this.options = options;
        this.progress = progress;
        this.dryRun = options.dryRun();
    }

    /**
     * Prepares a restore from this cluster's own cuts, which needs no listing of the store.
     *
     * @param atCut accept a cut that is much older than the time
     */
    public static Restore ofOwnCluster(
            KafkaClient client, Instant until, boolean atCut, boolean dryRun, Progress progress) {
        client.retry(() -> ClusterFormat.require(client));
        Set<RestoreRisk> accepted = atCut ? Set.of(RestoreRisk.UNFIT_CUT) : Set.of();
        return new Restore(
                client,
                new SavedTopics(client, List.of(), List.of(), List.of(), false),
                new Options(null, dryRun, true, false, 0, until, false, false, false, accepted),
                progress);
    }

    /** Chooses the cut for the options' time, at which all further steps end. It describes the offsets of these groups. */
    DescribeCutResponse chooseCut(Source source, List<String> groups) {
        Instant until = Objects.requireNonNull(options.until());
        showStep(0, "choosing the cut");
        DescribeCutResponse cut = Cuts.before(
                client, source, until, options.accepted().contains(RestoreRisk.UNFIT_CUT), groups, this::showDetail);
        chosenCut = new ChosenCut(Instant.ofEpochMilli(cut.cutMs()), until);
        warnings.addAll(cut.warnings());
        return cut;
    }

    /** Empty unless this is a restore to a time. */
    public Optional<ChosenCut> chosenCut() {
        return Optional.ofNullable(chosenCut);
    }

    /** The chosen cut as requests name it; 0 for none. */
    long cutMs() {
        return chosenCut == null ? 0 : chosenCut.taken().toEpochMilli();
    }

    /** Whether it changes nothing: by the operator's choice, or because it finished earlier. */
    public boolean isDryRun() {
        return dryRun;
    }

    void changeNothing() {
        dryRun = true;
    }

    void keepForever(Topic topic) {
        keptForever.add(topic);
        warnings.add("topic " + topic.name() + " gets retention.ms=-1; set its retention when the old records may go");
    }

    boolean isFinished() {
        return !dryRun && !hasFailedStep;
    }

    /** The topics that lack saved records. */
    Set<Topic> incomplete() {
        return incomplete;
    }

    /** Notes a problem that repeating the restore may solve. */
    void fail(@Nullable String problem) {
        problems.add(problem);
        hasFailedStep = true;
    }

    /** What the operator should know, although nothing failed. */
    public Set<String> warnings() {
        return warnings;
    }

    /** What could not be restored. */
    public Set<String> problems() {
        return problems;
    }

    /**
     * Restores a cluster's schemas, and counts them if a registry took them.
     *
     * @throws ClientException if records of that cluster could decode wrongly
     */
    public Optional<Count> schemas(Source source) {
        if (options.skipSchemas()) {
            return Optional.empty();
        }
        if (!source.hasState()) {
            warnings.add(NO_SCHEMAS.formatted(source.clusterId()));
        }
        Optional<Topic> topic =
                saved.topicsOf(source).stream().filter(SavedTopics::isSchemas).findFirst();
        try {
            RestoreSchemasRequest request = new RestoreSchemasRequest(
                    source.clusterId(),
                    source.backupId(),
                    topic.map(Topic::topicId).orElse(ZERO_UUID),
                    dryRun,
                    options.beforeRecovery(),
                    options.supersededMs());
            RestoreSchemasResponse response = client.retrying(() -> askRegistry(request));
            if (!response.served() && topic.isPresent()) {
                showStep(0, "restoring the schemas");
                awaitLeaders(List.of(restore(topic.get())));
                warnings.add(
                        "No broker serves the schema registry, so _schemas returns as a plain topic. An outside registry may reuse"
                                + " the ids of schemas that the backup lacks, and their records would then decode wrongly");
            }
            warnings.addAll(response.warnings());
            problems.addAll(response.problems());
            return response.served()
                    ? Optional.of(new Count("schema versions", response.saved(), response.added()))
                    : Optional.empty();
        } catch (ClientException e) {
            throw ClientException.fatal(e.getMessage()
                    + "\nno topic was restored; if their records have no schema ids, add --skip-schemas");
        }
    }

    private RestoreSchemasResponse askRegistry(RestoreSchemasRequest request) {
        RestoreSchemasResponse response = client.call(request);
        if (!response.servingBrokers().isEmpty()) {
            int serving = client.metadata(List.of(), false).brokers().stream()
                    .map(MetadataResponse.Broker::nodeId)
                    .filter(response.servingBrokers()::contains)
                    .findFirst()
                    .orElseThrow(() -> ClientException.network("the brokers that serve the schema registry are down"));
            response = client.call(serving, request);
        }
        client.check(
                response.errorCode(), "restoring the schemas", response.errorMessage(), Operation.ALTER.onCluster());
        return response;
    }

    /** Creates the topics, and gives groups the offsets that they lack. Restore the {@link #schemas} first. */
    public List<Result> topics(List<Topic> topics) {
        List<Result> results = new ArrayList<>();
        Set<String> lacking = topics.stream().map(Topic::name).collect(Collectors.toCollection(HashSet::new));
        // Dead letters wait for their source, or they could join another topic of its name.
        Comparator<Topic> sourcesFirst = Comparator.comparing(topic -> BuiltInDeadLetterTopic.includes(topic.name()));
        for (Topic topic : topics.stream().sorted(sourcesFirst).toList()) {
            String source = BuiltInDeadLetterTopic.sourceOrSelf(topic.name());
            if (!SavedTopics.isSchemas(topic) && (source.equals(topic.name()) || !lacking.contains(source))) {
                showStep(
                        (double) results.size() / topics.size(),
                        (dryRun ? "reading topic " : "restoring topic ") + topic.name());
                attempt(() -> {
                    results.add(restore(topic));
                    lacking.remove(topic.name());
                });
            }
        }
        return results;
    }

    /** Waits until the brokers have downloaded what they need to serve the topics. */
    public void awaitLeaders(List<Result> results) {
        if (!dryRun) {
            attempt(() -> new LeaderWait(client, progress)
                    .await(results.stream().map(result -> result.topic().name()).toList())
                    .forEach(this::fail));
            // Only a download finds corrupt objects.
            for (Result result : results) {
                showStep(1, "checking topic " + result.topic().name());
                attempt(() -> ask(result.topic(), true));
            }
        }
    }

    void showStep(double fraction, String text) {
        stepFraction = fraction;
        step = text;
        progress.show(fraction, text);
    }

    /** Adds a broker's report to the last step. */
    void showDetail(String detail) {
        progress.show(stepFraction, step + ": " + detail);
    }

    /** Runs a step, and notes its failure as a problem. */
    void attempt(Runnable step) {
        try {
            step.run();
        } catch (ClientException e) {
            fail(e.getMessage());
        }
    }

    private RestoreTopicResponse ask(Topic topic, boolean onlyDescribe) {
        RestoreTopicRequest request = new RestoreTopicRequest(
                topic.name(),
                topic.clusterId(),
                topic.topicId(),
                Objects.requireNonNullElse(options.replicationFactor(), (short) -1),
                onlyDescribe,
                true,
                options.beforeRecovery(),
                // A cluster that deleted the topic still has its groups' output.
                options.newestOffsets() || topic.own(),
                keptForever.contains(topic),
                options.supersededMs(),
                // A preview has warned of the records that delayed uploads cost.
                chosenCut == null
                        ? !options.newestRecords()
                        : onlyDescribe || options.accepted().contains(RestoreRisk.DELAYED_UPLOADS),
                cutMs());
        RestoreTopicResponse restored =
                LongRequests.call(client, request, RestoreTopicResponse::progress, this::showDetail, response -> {
                    boolean breaksRule = saved.limited() && response.errorCode() == ErrorCode.POLICY_VIOLATION.code();
                    RestoreErrors.check(
                            client,
                            response.errorCode(),
                            "restoring topic " + topic.name(),
                            breaksRule
                                    ? response.errorMessage()
                                            + ". Restore it under another name with --as, or ask an administrator"
                                    : response.errorMessage());
                });
        if (restored.omitsGroups()) {
            warnings.add("groups that you may not read had offsets in " + topic.name()
                    + "; they get them back if an administrator repeats this command before they commit again");
        }
        problems.addAll(restored.offsetProblems());
        for (int number = 0; number < restored.partitions().size(); number++) {
            noteLosses(topic, number, restored.partitions().get(number));
        }
        return restored;
    }

    private void noteLosses(Topic topic, int number, Partition partition) {
        if (partition.abortsPassedOutput()) {
            warnings.add(topic.name() + "-" + number
                    + " ends inside transactions, which the restore aborts. The offsets of an earlier release may have passed"
                    + " their input; move the groups that write to it back with `flotilla group seek`");
        }
        List<String> losses = new ArrayList<>(partition.problems());
        losses.addAll(partition.warnings());
        if (partition.missingObjects() > 0 && losses.isEmpty()) {
            losses.add("it lacks objects; once it is restored, `flotilla topic verify-remote " + topic.name()
                    + "` names the offsets");
        }
        for (String loss : losses) {
            problems.add(topic.name() + "-" + number + ": " + loss);
            incomplete.add(topic);
        }
    }

    private void noteRewind(Topic topic, String group, List<Offset> offsets) {
        long repeated = offsets.stream().mapToLong(Offset::repeated).sum();
        long skipped = offsets.stream().mapToLong(Offset::skipped).sum();
        if (repeated > 0) {
            warnings.add("group %s repeats %s of %s, because %s"
                    .formatted(
                            group,
                            Amounts.count(repeated, "offset"),
                            topic.name(),
                            chosenCut == null
                                    ? "the backup may lack their output"
                                    : "it had not committed them at the cut"));
        }
        if (skipped > 0) {
            warnings.add("group %s cannot repeat %s of %s, and the backup may lack their output"
                    .formatted(group, Amounts.count(skipped, "deleted offset"), topic.name()));
        }
    }

    private Result restore(Topic topic) {
        RestoreTopicResponse restored = ask(topic, dryRun);
        Map<String, List<Offset>> groups = restored.offsets().stream()
                .collect(Collectors.groupingBy(Offset::group, TreeMap::new, Collectors.toList()));
        if (!restored.existed()) {
            groups.forEach((group, own) -> noteRewind(topic, group, own));
            for (String group : restored.groupsWithoutOffsets()) {
                warnings.add(
                        "group %s lacked offsets in %s at the cut, so its reset policy decides where it begins; start it before the producers"
                                .formatted(group, topic.name()));
            }
        }
        if (!dryRun) {
            OffsetRestore offsets = new OffsetRestore(client, new Topics(client).describe(topic.name()));
            groups.forEach((group, own) -> restoreGroup(offsets, group, own));
        }
        Cut cut = restored.cutMs() == 0
                ? null
                : new Cut(restored.cutMs(), restored.givenUp(), restored.givenUpEstimated(), restored.givenUpUntilMs());
        return new Result(topic, restored.existed(), restored.partitions(), List.copyOf(groups.keySet()), cut);
    }

    private void restoreGroup(OffsetRestore offsets, String group, List<Offset> own) {
        try {
            client.retry(() -> offsets.restore(group, own));
        } catch (ClientException e) {
            boolean active = e.error() == ErrorCode.UNKNOWN_MEMBER_ID || e.error() == ErrorCode.NON_EMPTY_GROUP;
            fail(
                    active
                            ? "group %s has members, so its offsets in %s were not restored; stop them and repeat this command"
                                    .formatted(group, offsets.topic().name())
                            : e.getMessage());
        }
    }
}
