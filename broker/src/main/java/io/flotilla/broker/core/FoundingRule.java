package io.flotilla.broker.core;

import io.flotilla.broker.replica.ServingRules;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.MetadataBegunResponse;
import io.flotilla.wire.text.Amounts;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a broker without a metadata log does, from one round of the voters' answers. A voter that has lost its disk looks like a
 * new one, and any voter that has not answered may hold a cluster. So only the lowest voter founds a cluster, and only after all voters have
 * said that they are empty.
 *
 * @param voters those in {@code controller.quorum.voters}
 * @param configuredId this broker's {@code cluster.id}
 */
@NullMarked
record FoundingRule(
        int nodeId, Set<Integer> voters, @Nullable String configuredId, ServingRules rules) {
    /** What the broker does next. */
    sealed interface Step {}

    /** It draws a founding id, and is a first voter. */
    record Found() implements Step {}

    /**
     * It enters a cluster that has been founded.
     *
     * @param foundingId null if the voter that answered knows none
     * @param votes whether it is a first voter that cannot have voted or acknowledged before; otherwise a leader must admit it
     */
    record Join(@Nullable String foundingId, boolean votes) implements Step {}

    /** It asks again. */
    record Wait(String reason) implements Step {}

    /** It stops. */
    record Refuse(String reason) implements Step {}

    /**
     * @param known what this broker's disks and callers had said of a cluster before it asked
     * @param answers by node id, from those other voters that have answered
     */
    Step decide(ClusterIdentity known, SortedMap<Integer, MetadataBegunResponse> answers) {
        return find(answers, MetadataBegunResponse::counted)
                .map(founder -> join(founder, true))
                .or(() -> find(answers, MetadataBegunResponse::begun).map(member -> join(member, false)))
                .orElseGet(() -> beforeFirstElection(known, answers));
    }

    private Step join(MetadataBegunResponse member, boolean votes) {
        if (configuredId != null && member.clusterId() != null && !configuredId.equals(member.clusterId())) {
            return new Refuse(
                    "Broker %d has cluster.id (CLUSTER_ID in a container) %s, but this is cluster %s; correct or remove the setting"
                            .formatted(nodeId, configuredId, member.clusterId()));
        }
        return new Join(member.foundingId() != null ? member.foundingId() : member.clusterId(), votes);
    }

    private Step beforeFirstElection(ClusterIdentity known, SortedMap<Integer, MetadataBegunResponse> answers) {
        if (!voters.contains(nodeId)) {
            return new Wait("waiting for a metadata voter that has a cluster: " + Amounts.brokers(voters));
        }
        List<Integer> silent = voters.stream()
                .filter(voter -> voter != nodeId && !answers.containsKey(voter))
                .toList();
        if (!rules.mayFound(voters.size() - silent.size(), voters.size())) {
            return new Wait("waiting for " + Amounts.brokers(silent)
                    + ": a new cluster needs every voter in controller.quorum.voters to start once");
        }
        Optional<String> cluster = Optional.ofNullable(known.id())
                .or(() -> find(answers, answer -> answer.clusterId() != null).map(MetadataBegunResponse::clusterId));
        if (cluster.isPresent()) {
            return known.id() == null
                    ? new Wait("waiting for the metadata of cluster " + cluster.get() + ", which no voter has")
                    : new Refuse("There is a cluster " + cluster.get()
                            + ", but no voter in controller.quorum.voters has its metadata. Put back the"
                            + " log directory that has it; or, if the cluster has other voters now, name them there. Then start"
                            + " this broker again");
        }
        List<Integer> disagreeing = answers.entrySet().stream()
                .filter(answer -> !Set.copyOf(answer.getValue().voters()).equals(voters))
                .map(answer -> answer.getKey())
                .toList();
        return disagreeing.isEmpty()
                ? amongEmptyVoters(known, answers)
                : new Wait("waiting for " + Amounts.brokers(disagreeing) + " to name the same voters, " + voters
                        + ": a new cluster needs the same controller.quorum.voters and release on all of them");
    }

    /** A founding that a restart has interrupted continues under its id. */
    private Step amongEmptyVoters(ClusterIdentity known, SortedMap<Integer, MetadataBegunResponse> answers) {
        String foundingId = firstFoundingId(answers.values()).orElse(known.foundingId());
        if (foundingId != null) {
            return new Join(foundingId, true);
        }
        return answers.isEmpty() || nodeId < answers.firstKey()
                ? new Found()
                : new Wait("waiting for broker " + answers.firstKey()
                        + " to found the cluster; if an earlier release first started it, empty its log directories");
    }

    private static Optional<String> firstFoundingId(Collection<MetadataBegunResponse> answers) {
        return answers.stream()
                .map(MetadataBegunResponse::foundingId)
                .filter(Objects::nonNull)
                .findFirst();
    }

    private static Optional<MetadataBegunResponse> find(
            SortedMap<Integer, MetadataBegunResponse> answers, Predicate<MetadataBegunResponse> wanted) {
        return answers.values().stream().filter(wanted).findFirst();
    }
}
