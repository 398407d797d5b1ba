package io.flotilla.console.partition;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.ReplicaReports;
import io.flotilla.client.explain.Explainer;
import io.flotilla.client.explain.Explanation;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.SortedMap;

/** The page of one partition: its Raft group as a picture, and what {@code partition explain} says. */
public final class PartitionPage {
    private PartitionPage() {}

    /** What the page shows. {@code storeAbsent} says that the partition is tiered and its leader cannot use the object store. */
    public record Model(
            String topic, int partition, Explanation explanation, RaftPicture picture, boolean storeAbsent) {
        public String verdict() {
            return switch (explanation.verdict()) {
                case COMMITTING -> "committing";
                case STARTING -> "new leader";
                case NOT_COMMITTING -> "not committing";
                case LEADER_UNREACHABLE -> "leader unreachable";
                case NOT_LED -> "no leader";
                case UNKNOWN -> "unknown";
            };
        }

        public String tone() {
            return switch (explanation.verdict()) {
                case COMMITTING -> "ok";
                case STARTING, LEADER_UNREACHABLE, UNKNOWN -> "warn";
                case NOT_COMMITTING, NOT_LED -> "bad";
            };
        }

        /** Whether this is the Raft group of the cluster metadata, which no topic page shows. */
        public boolean isMetadata() {
            return topic.equals("__cluster_metadata");
        }
    }

    public static void addTo(Router router) {
        router.get("/topics/{topic}/partitions/{partition}", PartitionPage::show);
    }

    private static Response show(Visit visit) {
        visit.may().requireOnCluster(Operation.DESCRIBE);
        String topic = visit.text("topic");
        int partition = (int) visit.number("partition", 0, Integer.MAX_VALUE)
                .orElseThrow(() -> Refusal.notFound("The address lacks the number of the partition."));
        SortedMap<Integer, ReplicaReports.Report> now = new ReplicaReports(visit.client()).ask(topic, partition);
        SortedMap<Integer, ReplicaReports.Report> before = visit.memory()
                .keep("reports of " + topic + "-" + partition, EarlierReports.class, EarlierReports::new)
                .exchange(System.nanoTime(), now);
        Explanation explanation = Explainer.explain(topic, partition, before, now);
        if (explanation.verdict() == Explanation.Verdict.UNKNOWN) {
            throw Refusal.notFound(explanation.headline());
        }
        boolean storeAbsent = now.get(explanation.leader()) instanceof ReplicaReports.Report.Answered leader
                && leader.response().replicas().stream().anyMatch(replica -> replica.storeProblem() != null);
        return visit.page(
                "partition/partition",
                new Model(topic, partition, explanation, RaftPicture.of(explanation), storeAbsent));
    }
}
