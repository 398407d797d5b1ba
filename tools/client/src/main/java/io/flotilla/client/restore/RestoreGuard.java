package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.FinishRestoreRequest;
import io.flotilla.wire.message.FinishRestoreResponse;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.names.StateTopics;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Looks for each {@link RestoreRisk} before a restore, and records the restore's end. Methods throw {@link ClientException}. */
public final class RestoreGuard {
    /** How much of a backup a command restores. Naming a topic always means that it should return. */
    public enum Scope {
        ONE_TOPIC,
        ALL_TOPICS,
        CLUSTER
    }

    /** A topic at its retention expires records during any outage. Up to this share of them stops no restore. */
    private static final double ROUTINE_EXPIRY = 0.1;

    private final Restore restore;
    private final KafkaClient client;
    private final Scope scope;
    private final Map<Source, List<Topic>> topics;
    private final Map<RestoreRisk, List<String>> findings = new EnumMap<>(RestoreRisk.class);

    public RestoreGuard(Restore restore, Scope scope, Map<Source, List<Topic>> topics) {
        this.restore = restore;
        this.client = restore.client;
        this.scope = scope;
        this.topics = topics;
    }

    /** Throws if there is a risk that the operator has not accepted. A dry run only warns. */
    public void check() {
        topics.forEach(this::inspect);
        refuseFindings();
    }

    /** Like {@link #check}, for a topic that returns under another name, and so with all saved records. */
    static void checkWithoutCut(Restore restore, Topic topic) {
        RestoreGuard guard = new RestoreGuard(restore, Scope.ONE_TOPIC, Map.of());
        guard.inspectCut(guard.describe(topic, /* withoutCut= */ true));
        guard.refuseFindings();
    }

    private void refuseFindings() {
        List<String> stops = findings.entrySet().stream()
                .map(risk -> risk.getKey().describe(risk.getValue()))
                .toList();
        if (!stops.isEmpty() && !restore.options.dryRun()) {
            throw ClientException.fatal(String.join("\n", stops) + "\nNothing was restored.");
        }
        restore.warnings().addAll(stops);
    }

    private void inspect(Source source, List<Topic> chosen) {
        CheckRestoreResponse found = ask(source, chosen);
        if (found.finished()
                && scope != Scope.ONE_TOPIC
                && !restore.options.accepted().contains(RestoreRisk.REPEATED)) {
            found.absent().forEach(topic -> add(RestoreRisk.REPEATED, "topic " + topic));
            restore.changeNothing();
            restore.warnings().add("this restore finished earlier, so it changes nothing unless you add --again");
        }
        found.withoutAcls().forEach(finding -> add(RestoreRisk.NO_ACLS, finding));
        found.withoutState().forEach(finding -> add(RestoreRisk.NO_STATE, finding));
        restore.warnings().addAll(found.skippedWork());
        Set<String> absent = Set.copyOf(found.absent());
        List<String> ofConnect =
                StateTopics.ofConnect(Stream.concat(restore.saved.topicsOf(source).stream(), chosen.stream())
                        .map(Topic::name)
                        .distinct()
                        .toList());
        for (int i = 0; i < chosen.size(); i++) {
            Topic topic = chosen.get(i);
            if (absent.contains(topic.name())) {
                restore.showStep((double) i / chosen.size(), "checking topic " + topic.name());
                DescribeSavedTopicResponse records =
                        describe(topic, restore.options.beforeRecovery() || restore.options.supersededMs() != 0);
                inspectRetention(topic, records);
                inspectCut(records);
                // Sink connectors leave the topic empty. A topic that this cluster deleted is not ahead of its other
                // topics.
                if (ofConnect.contains(topic.name())
                        && topic.name().contains("offset")
                        && records.saved() > 0
                        && !topic.own()) {
                    add(RestoreRisk.SKIPPED_INPUT, "topic " + topic.name() + " has their offsets");
                }
            }
        }
    }

    private void inspectCut(DescribeSavedTopicResponse records) {
        if (records.cutProblem().isEmpty()) {
            return;
        }
        if (restore.cutMs() != 0) {
            add(records.acceptable() ? RestoreRisk.DELAYED_UPLOADS : RestoreRisk.LOST_HISTORY, records.cutProblem());
        } else {
            add(records.hasCut() ? RestoreRisk.UNFIT_CUT : RestoreRisk.NO_CUT, records.cutProblem());
        }
    }

    private DescribeSavedTopicResponse describe(Topic topic, boolean withoutCut) {
        var request = DescribeSavedTopicRequest.builder()
                .checkCut(!restore.options.newestRecords())
                .withoutCut(withoutCut)
                .cutMs(restore.cutMs());
        return BackupSummary.describe(client, topic, request, restore::showDetail);
    }

    private void inspectRetention(Topic topic, DescribeSavedTopicResponse records) {
        if (records.expired() == 0) {
            return;
        }
        String finding = "topic %s: %d of %d offsets are past retention.ms"
                .formatted(topic.name(), records.expired(), records.saved());
        if (restore.options.keepExpired()) {
            restore.keepForever(topic);
        } else if (records.expired() - records.overdue() > ROUTINE_EXPIRY * (records.saved() - records.overdue())) {
            add(RestoreRisk.EXPIRED, finding);
        } else {
            restore.warnings().add(finding + ", and expire as usual");
        }
    }

    private void add(RestoreRisk risk, String finding) {
        if (!restore.options.accepted().contains(risk)) {
            findings.computeIfAbsent(risk, first -> new ArrayList<>()).add(finding.replaceAll("\\R", "?"));
        }
    }

    private CheckRestoreResponse ask(Source source, List<Topic> chosen) {
        CheckRestoreRequest request = new CheckRestoreRequest(
                source.clusterId(),
                source.backupId(),
                scope == Scope.CLUSTER,
                chosen.stream()
                        .filter(topic -> !SavedTopics.isSchemas(topic))
                        .map(topic -> new CheckRestoreRequest.Topic(topic.name(), topic.topicId()))
                        .toList(),
                restore.cutMs());
        restore.showStep(0, "checking the restore");
        return LongRequests.call(
                client,
                request,
                CheckRestoreResponse::progress,
                restore::showDetail,
                response -> client.check(
                        response.errorCode(),
                        "checking the restore",
                        response.errorMessage(),
                        Operation.ALTER.onCluster()));
    }

    /** Records the restore as finished, unless a step failed that repeating it can complete. */
    public void finish() {
        if (scope == Scope.ONE_TOPIC || !restore.isFinished()) {
            return;
        }
        for (Source source : topics.keySet()) {
            FinishRestoreRequest request =
                    new FinishRestoreRequest(source.clusterId(), source.backupId(), scope == Scope.CLUSTER);
            restore.attempt(() -> client.retry(() -> {
                FinishRestoreResponse response = client.call(request);
                client.check(
                        response.errorCode(),
                        "finishing the restore",
                        response.errorMessage(),
                        Operation.ALTER.onCluster());
            }));
        }
    }
}
