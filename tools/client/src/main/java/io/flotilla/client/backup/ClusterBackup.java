package io.flotilla.client.backup;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.DescribeBackupResponse.Deletion;
import io.flotilla.wire.message.DescribeBackupResponse.Partition;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster has saved to its object store. A lag is the age of the oldest unsaved change in milliseconds, 0 if there is none, and
 * null if no broker could tell.
 *
 * @param limited whether it has only the topics that the user may describe
 * @param clusterLagMs of topics' definitions, ACLs, quotas and settings
 * @param groupsLagMs of groups' progress
 * @param cutLagMs the age of the cut at which a restore would end transactions; 0 if it has them all, and -1 if the cluster has none
 * @param cutObstacle what keeps the cluster from saving a newer cut, if anything
 * @param oldestCut the earliest time to which a restore can go back; null if the store keeps no cut
 * @param topics the worst first, then by name
 * @param undoable the deletions that a restore can still undo, by topic and cause
 * @param advice what an operator should know, although the backup works
 * @param stopped the partitions whose old backup stays in the store, but gets no new records
 */
public record ClusterBackup(
        boolean hasStore,
        boolean limited,
        @Nullable Long clusterLagMs,
        @Nullable Long groupsLagMs,
        long cutLagMs,
        @Nullable String cutObstacle,
        @Nullable Instant oldestCut,
        boolean savesUsers,
        List<TopicBackup> topics,
        List<Deletion> undoable,
        List<String> brokerProblems,
        List<String> advice,
        List<String> stopped) {
    public static final String NO_STORE =
            "Nothing is saved, because this cluster has no object store. Set remote.log.storage.system.enable=true and"
                    + " remote.storage.url on every broker.";

    /** Asks every broker. Throws {@link ClientException} if none answers, or one denies the request. */
    public static ClusterBackup read(KafkaClient client) {
        return read(client, true);
    }

    /** With a spot check, each broker first looks for a few of its objects, and starts repairs if one is missing. */
    public static ClusterBackup read(KafkaClient client, boolean spotCheck) {
        var request = DescribeBackupRequest.builder().spotCheck(spotCheck).build();
        BrokerSurvey<DescribeBackupResponse> survey = client.brokers().askAll(probe -> {
            DescribeBackupResponse answer = probe.ask(request);
            client.check(answer.errorCode(), "describing the backup", null, Operation.DESCRIBE.onCluster());
            return answer;
        });
        survey.throwIf(ClientException::isDenial);
        survey.warn("the backup's status");
        List<DescribeBackupResponse> answers = List.copyOf(survey.answers().values());
        List<String> problems = brokerProblems(survey);
        DescribeBackupResponse leader = answers.stream()
                .max(Comparator.comparing(DescribeBackupResponse::hasStore)
                        .thenComparingLong(DescribeBackupResponse::clusterLagMs))
                .orElseThrow(() -> ClientException.fatal(String.join("; ", problems)));
        long groupsLagMs = answers.stream()
                .mapToLong(DescribeBackupResponse::groupsLagMs)
                .max()
                .orElseThrow();
        return new ClusterBackup(
                leader.hasStore(),
                leader.limited(),
                leader.clusterLagMs() < 0 ? null : leader.clusterLagMs(),
                leader.hasStore() && survey.failures().isEmpty() ? groupsLagMs : null,
                answers.stream()
                        .mapToLong(DescribeBackupResponse::cutLagMs)
                        .max()
                        .orElseThrow(),
                leader.cutObstacle(),
                leader.oldestCutMs() == 0 ? null : Instant.ofEpochMilli(leader.oldestCutMs()),
                leader.savesUsers(),
                merge(leader.topics(), answers),
                mergeUndoable(answers),
                problems,
                advice(survey),
                answers.stream()
                        .flatMap(answer -> answer.alerts().stream())
                        .filter(alert -> alert.kind().equals("BACKUP_STOPPED"))
                        .map(DescribeBackupResponse.Alert::partition)
                        .toList());
    }

    /** One line for each broker, although each of its partitions may report. */
    private static List<String> advice(BrokerSurvey<DescribeBackupResponse> survey) {
        List<String> advice = new ArrayList<>();
        survey.answers()
                .forEach((id, answer) -> answer.alerts().stream()
                        .filter(ClusterBackup::isAdvice)
                        .min(Comparator.comparing(DescribeBackupResponse.Alert::partition))
                        .ifPresent(alert -> advice.add("broker " + id + ": " + alert.message())));
        return advice;
    }

    private static boolean isAdvice(DescribeBackupResponse.Alert alert) {
        return alert.kind().equals("STORE_REFUSES_DELETIONS");
    }

    private static List<String> brokerProblems(BrokerSurvey<DescribeBackupResponse> survey) {
        List<String> problems = new ArrayList<>();
        survey.answers().forEach((id, answer) -> {
            if (answer.problem() != null) {
                problems.add("broker " + id + " " + answer.problem());
            }
            answer.alerts().stream()
                    .filter(alert -> alert.partition().isEmpty() && !isAdvice(alert))
                    .forEach(alert -> problems.add("broker " + id + ": " + alert.message()));
        });
        survey.failures()
                .forEach((id, failure) -> problems.add(
                        "broker " + id + " is down, or its release has no backups: " + failure.getMessage()));
        return problems;
    }

    private static List<TopicBackup> merge(
            List<DescribeBackupResponse.Topic> topics, List<DescribeBackupResponse> answers) {
        Map<UUID, TopicBackup> byId = new HashMap<>();
        topics.forEach(topic -> byId.put(
                topic.topicId(),
                new TopicBackup(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions(),
                        topic.enabled(),
                        topic.overlooked(),
                        new TreeMap<>())));
        for (DescribeBackupResponse answer : answers) {
            for (Partition report : answer.partitions()) {
                TopicBackup topic = byId.get(report.topicId());
                if (topic != null && topic.enabled()) {
                    // A deposed leader may answer too.
                    topic.reports()
                            .merge(
                                    report.partition(),
                                    report,
                                    BinaryOperator.maxBy(Comparator.comparingLong(Partition::highWatermark)));
                }
            }
        }
        return byId.values().stream()
                .sorted(Comparator.comparing(TopicBackup::state).thenComparing(TopicBackup::name))
                .toList();
    }

    private static List<Deletion> mergeUndoable(List<DescribeBackupResponse> answers) {
        Map<String, Deletion> merged = new TreeMap<>();
        answers.stream()
                .flatMap(answer -> answer.undoable().stream())
                .forEach(each -> merged.merge(
                        each.topic() + " " + each.cause(),
                        each,
                        (a, b) -> new Deletion(
                                a.topic(),
                                a.cause(),
                                Math.min(a.untilMs(), b.untilMs()),
                                Math.max(a.lastUntilMs(), b.lastUntilMs()))));
        return List.copyOf(merged.values());
    }

    public List<TopicBackup> savedTopics() {
        return topics.stream().filter(TopicBackup::enabled).toList();
    }

    /** The topics whose records are not saved, although nobody chose that. */
    public List<TopicBackup> overlookedTopics() {
        return topics.stream().filter(TopicBackup::overlooked).toList();
    }

    /** The topics and partitions that are deleted or no longer saved, but still have objects in the store. */
    public List<String> unsavedWithObjects() {
        Set<String> saved = savedTopics().stream().map(TopicBackup::name).collect(Collectors.toSet());
        return Stream.concat(
                        undoable.stream().map(Deletion::topic).filter(topic -> !saved.contains(topic)),
                        stopped.stream())
                .distinct()
                .toList();
    }

    /** Whether the store has every change of what is saved at all. */
    public boolean isCaughtUp() {
        return Objects.equals(clusterLagMs, 0L)
                && Objects.equals(groupsLagMs, 0L)
                && cutLagMs <= 0
                && savedTopics().stream().allMatch(topic -> topic.state() == TopicBackup.State.CAUGHT_UP);
    }

    /** Those of brokers, then those of topics. */
    public List<String> problems() {
        return Stream.concat(brokerProblems.stream(), topics.stream().flatMap(topic -> topic.problem().stream()))
                .toList();
    }

    /** How far the cut is behind and why, in words; empty if the cluster has no transactions. */
    public Optional<String> describeCut() {
        return cutLagMs < 0
                ? Optional.empty()
                : Optional.of(describe(cutLagMs) + (cutLagMs == 0 || cutObstacle == null ? "" : ": " + cutObstacle));
    }

    /** A lag in words. */
    public static String describe(@Nullable Long lagMs) {
        if (lagMs == null) {
            return "unknown";
        }
        return lagMs == 0 ? "caught up" : Amounts.duration(Duration.ofMillis(lagMs)) + " behind";
    }
}
