package io.flotilla.broker.balance;

import io.flotilla.broker.controller.BalanceChanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Moves metadata votes out of a rack that holds a majority of them. Any other choice of voters stays as it is. */
@NullMarked
final class VoterSpread {
    private VoterSpread() {}

    /**
     * Returns equally many voters, in ascending order. Lower ids win ties, so votes tend to return to the first voters.
     *
     * @param candidates the brokers that may gain a vote
     * @param rackOf empty for a broker without a rack, which neither gains nor loses a vote
     */
    static List<Integer> of(List<Integer> current, List<Integer> candidates, Function<Integer, String> rackOf) {
        List<Integer> voters = new ArrayList<>(current);
        Function<Integer, Integer> votesInRack = broker -> rackOf.apply(broker).isEmpty()
                ? 0
                : Collections.frequency(voters.stream().map(rackOf).toList(), rackOf.apply(broker));
        Comparator<Integer> byCrowding = Comparator.comparing(votesInRack).thenComparing(Comparator.naturalOrder());
        while (voters.size() >= BalanceChanges.MIN_VOTERS) {
            Integer from = Collections.max(voters, byCrowding);
            Integer to = candidates.stream()
                    .filter(broker ->
                            !voters.contains(broker) && !rackOf.apply(broker).isEmpty())
                    .min(byCrowding)
                    .orElse(from);
            int crowd = votesInRack.apply(from);
            if (crowd <= voters.size() / 2 || votesInRack.apply(to) + 1 >= crowd) {
                break;
            }
            voters.set(voters.indexOf(from), to);
        }
        return voters.stream().sorted().toList();
    }
}
