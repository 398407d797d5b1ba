package io.flotilla.client.explain;

import io.flotilla.client.explain.Explanation.Finding;
import io.flotilla.client.explain.Explanation.Verdict;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Whether enough voters are there to decide anything, and whether they agree on who leads. */
final class QuorumFindings {
    private final Situation now;
    private final Verdict verdict;
    private final List<Finding> findings;

    QuorumFindings(Situation now, Verdict verdict, List<Finding> findings) {
        this.now = now;
        this.verdict = verdict;
        this.findings = findings;
    }

    void all() {
        boolean majority = true;
        List<List<Integer>> halves = now.halves();
        for (int i = 0; i < halves.size(); i++) {
            String which = halves.size() == 1 ? "voters" : i == 0 ? "new voters" : "old voters";
            majority &= quorum(halves.get(i), which);
        }
        // Of the cluster's metadata only an open replica tells who votes.
        if (majority && !halves.isEmpty() && verdict == Verdict.NOT_LED) {
            if (halves.stream().allMatch(this::hasLinkedMajority)) {
                electionDue();
            } else {
                findings.add(
                        new Finding("No voter reaches a majority, so none can be elected.", "repair a link below"));
            }
        }
        formerLeaders();
        strayFollowers();
        brokenLinks();
    }

    /** The arithmetic of one majority; returns whether it is there. */
    private boolean quorum(List<Integer> voters, String which) {
        String text = now.quorum(voters, which);
        if (now.hasMajority(voters)) {
            findings.add(new Finding(text, null));
            return true;
        }
        List<Integer> missing =
                voters.stream().filter(voter -> !now.works(voter)).toList();
        if (missing.stream().anyMatch(now::runsOutOfReach)) {
            findings.add(new Finding(text, "run this from a host that reaches every running broker"));
            return false;
        }
        if (now.isNothingLeft()) {
            findings.add(new Finding(
                    text,
                    "start %s with a disk that has the partition. Only if that is impossible for good: flotilla partition recover"
                                    .formatted(Words.brokers(missing))
                            + " --unsafe %s, which re-creates it empty".formatted(now.name())));
            return false;
        }
        int more = now.lacking(voters);
        findings.add(new Finding(
                text,
                "%s %s. Only if that is impossible for good: flotilla partition recover --unsafe %s"
                        .formatted(
                                missing.stream().allMatch(now::isDamaged) ? "repair the log on" : "bring back",
                                missing.size() == more
                                        ? Words.brokers(missing)
                                        : "%s of brokers %s".formatted(more == 1 ? "one" : more, Words.ids(missing)),
                                now.name())));
        return false;
    }

    private boolean hasLinkedMajority(List<Integer> voters) {
        List<Integer> working = voters.stream().filter(now::works).toList();
        return working.stream()
                .anyMatch(voter -> now.links().reachedBy(voter, working).size() >= Situation.majority(voters.size()));
    }

    private void electionDue() {
        findings.add(
                new Finding(
                        "Enough voters are there, so a leader should be elected within seconds; terms seen: %s."
                                .formatted(now.replicas().entrySet().stream()
                                        .filter(entry -> now.works(entry.getKey()))
                                        .map(entry -> "broker %d in term %d"
                                                .formatted(
                                                        entry.getKey(),
                                                        entry.getValue().term()))
                                        .reduce((a, b) -> a + ", " + b)
                                        .orElse("none")),
                        "run this again; if nothing changes, look for broken links below and for warnings in the brokers' logs"));
    }

    private void formerLeaders() {
        for (int broker : now.claimants()) {
            if (broker != now.leader()) {
                findings.add(new Finding(
                        "Broker %d still considers itself the leader, in term %d, but term %d has begun since. It can commit"
                                        .formatted(
                                                broker,
                                                now.replicas().get(broker).term(),
                                                now.authority().term())
                                + " nothing, and steps down as soon as it hears of that, or hears from no majority.",
                        null));
            }
        }
    }

    private void strayFollowers() {
        if (now.leader() == Situation.NOBODY) {
            return;
        }
        for (Map.Entry<Integer, Replica> entry : now.replicas().entrySet()) {
            Replica replica = entry.getValue();
            boolean strays = now.works(entry.getKey())
                    && !Situation.isLeader(replica)
                    && (replica.leaderId() != now.leader()
                            || replica.term() != now.authority().term());
            if (strays) {
                findings.add(new Finding(
                        "Broker %d does not follow broker %d: it is in term %d and %s."
                                .formatted(
                                        entry.getKey(),
                                        now.leader(),
                                        replica.term(),
                                        replica.leaderId() < 0
                                                ? "knows no leader"
                                                : "follows broker " + replica.leaderId()),
                        null));
            }
        }
    }

    /** Brokers that answer this command but do not hear each other. */
    private void brokenLinks() {
        List<Integer> hosts = new ArrayList<>(now.hosts());
        hosts.removeIf(host -> !now.works(host));
        for (int i = 0; i < hosts.size(); i++) {
            for (int j = i + 1; j < hosts.size(); j++) {
                if (now.links().isBroken(hosts.get(i), hosts.get(j))) {
                    findings.add(new Finding(
                            "Brokers %d and %d do not hear each other, though both answer: the link between them is broken."
                                    .formatted(hosts.get(i), hosts.get(j)),
                            "check the network between the two, and their addresses in controller.quorum.voters and"
                                    + " advertised.listeners"));
                }
            }
        }
    }
}
