package io.flotilla.client.explain;

import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.client.explain.Explanation.Finding;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.List;

/** Replicas that take no part, and why. */
final class ReplicaFindings {
    private final Situation now;
    private final List<Finding> findings;

    ReplicaFindings(Situation now, List<Finding> findings) {
        this.now = now;
        this.findings = findings;
    }

    void all() {
        for (int broker : now.hosts()) {
            Replica replica = now.replicas().get(broker);
            if (replica == null) {
                silent(broker);
            } else {
                idle(broker, replica);
            }
        }
    }

    /** Only the leader uploads, and as a rule it serves the reads. */
    void objectStore() {
        Replica authority = now.authority();
        if (authority != null && now.leader() != Situation.NOBODY && authority.storeProblem() != null) {
            findings.add(
                    new Finding(
                            "Broker %d cannot use the object store, so reads of tiered records and uploads wait: %s"
                                    .formatted(now.leader(), authority.storeProblem()),
                            "bring the store back, or correct the broker's remote.storage settings; the broker retries by itself"));
        }
    }

    private static Finding notOpened(int broker, Replica replica) {
        if (String.valueOf(replica.problem()).startsWith(ReplicaCodes.RESTORING)) {
            return new Finding("Broker %d is %s.".formatted(broker, replica.problem()), null);
        }
        String text = "Broker %d cannot open its replica and keeps the files as they are: %s"
                .formatted(broker, replica.problem());
        if (!Situation.isDamaged(replica)) {
            return new Finding(text, "fix the cause, then restart broker " + broker);
        }
        long start = replica.logStartOffset();
        long end = replica.highWatermark();
        return new Finding(
                text + (end > start ? ". Offsets %d to %d come before that".formatted(start, end - 1) : ""),
                "restore the corrupt files, if you have a copy, and restart broker " + broker);
    }

    /** Brokers that did not answer at all. */
    void silentBrokers() {
        now.reports().forEach((broker, report) -> {
            if (report instanceof Report.Unreachable) {
                silent(broker);
            }
        });
    }

    private void silent(int broker) {
        String text = "Broker %d does not answer: %s.".formatted(broker, now.silence(broker));
        String advice = "start broker " + broker;
        if (now.runsOutOfReach(broker)) {
            text += " It is running, and linked to %s."
                    .formatted(Words.brokers(now.links().witnesses(broker)));
            advice = "check its advertised.listeners, and the network between this client and it";
        } else if (now.mayRun(broker)) {
            advice = "if its process runs, check its network and its log; if not, " + advice;
        }
        findings.add(new Finding(text, advice));
    }

    private void idle(int broker, Replica replica) {
        String problem = replica.problem();
        switch (replica.state()) {
            case ReplicaCodes.STOPPED ->
                findings.add(new Finding(
                        "Broker %d has stopped its replica and keeps the files as they are: %s"
                                .formatted(broker, problem),
                        "fix the cause, then restart broker " + broker));
            case ReplicaCodes.NOT_OPENED ->
                findings.add(
                        problem == null
                                ? new Finding("Broker %d has not opened its replica yet.".formatted(broker), null)
                                : notOpened(broker, replica));
            case ReplicaCodes.NONE, ReplicaCodes.UNKNOWN ->
                findings.add(new Finding(
                        "Broker %d does not know that it is assigned a replica: the cluster metadata it has ends at offset %d."
                                .formatted(broker, now.metadataOffset(broker)),
                        "flotilla partition explain __cluster_metadata-0 tells whether metadata reaches it"));
            default -> {
                if (now.isNothingLeft()) {
                    findings.add(new Finding(
                            "Broker %d has an empty replica: the disk that it had was replaced or emptied, or it has never had"
                                            .formatted(broker)
                                    + " the partition.",
                            null));
                } else if (replica.diverged()) {
                    findings.add(new Finding(
                            "Broker %d may have records that the leader lacks, as on an original volume after a restore. It waits."
                                    .formatted(broker),
                            "flotilla partition recover --all shows both histories, and lets you choose"));
                } else if (replica.forgetful()) {
                    findings.add(new Finding(
                            "Broker %d has lost records that its replica acknowledged, so it does not vote until the leader"
                                            .formatted(broker)
                                    + " readmits it.",
                            now.halves().stream().allMatch(now::hasMajority)
                                    ? null
                                    : "if the disk that it used last is still there, start it on that"));
                }
                if (replica.incomplete()) {
                    findings.add(new Finding(
                            "Broker %d may lack the newest records that its replica acknowledged, after a power loss,"
                                            .formatted(broker)
                                    + " a disk failure or a truncated file. Until it has caught up with a"
                                    + " leader, its vote counts only if all voters take part, or for a candidate that has those records.",
                            null));
                }
                if (replica.loss() != null) {
                    findings.add(new Finding(
                            "Broker %d has corrupt records that no other replica has: %s"
                                    .formatted(broker, replica.loss()),
                            "consumers that fail there can continue by seeking to a later offset"));
                }
                if (problem != null) {
                    findings.add(new Finding(
                            "Broker %d refuses new records when it leads: %s".formatted(broker, problem),
                            "delete topics or records, or enlarge that disk"));
                }
            }
        }
    }
}
