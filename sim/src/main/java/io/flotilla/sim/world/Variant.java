package io.flotilla.sim.world;

import io.flotilla.broker.Broker;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.txn.TransactionRules;
import io.flotilla.log.LogRules;
import io.flotilla.log.fs.FileSystem;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * What brokers a simulation runs: the right ones, or in tests of the simulator itself wrong ones, by their rules or by what they
 * make of their disk.
 *
 * @param mostDrift how much faster or slower than true time clocks run at most
 * @param disk stands between a broker and its disk: a call that it swallows is one that the broker forgets to make
 * @param onWindows see {@link SimDisk#imitateWindows}
 * @param extraStep runs after each of a broker's events: what it does there, a right broker does not
 */
public record Variant(
        Rules rules, UnaryOperator<FileSystem> disk, double mostDrift, boolean onWindows, Consumer<Broker> extraStep) {
    /** Between two clocks that is less than the tenth that leases allow for. */
    public static final double SAFE_DRIFT = 0.04;

    public static final Variant RIGHT = new Variant(Rules.ALL, UnaryOperator.identity(), SAFE_DRIFT);
    public static final Variant WINDOWS =
            new Variant(Rules.ALL, UnaryOperator.identity(), SAFE_DRIFT, true, broker -> {});

    public Variant(Rules rules, UnaryOperator<FileSystem> disk, double mostDrift) {
        this(rules, disk, mostDrift, false, broker -> {});
    }

    /** The same brokers with {@link LogRules#SWITCHING}, unless their log is what is wrong. */
    public Variant switchingJournal() {
        return rules.log().equals(LogRules.LOG)
                ? new Variant(rules.withLog(LogRules.SWITCHING), disk, mostDrift, onWindows, extraStep)
                : this;
    }

    /** The same brokers with another first epoch for transactional ids, unless their coordinator is what is wrong. */
    public Variant startingAtEpoch(int epoch) {
        return rules.transactions() == TransactionRules.TRANSACTIONS
                ? new Variant(
                        rules.withTransactions(TransactionRules.startingAtEpoch(epoch)),
                        disk,
                        mostDrift,
                        onWindows,
                        extraStep)
                : this;
    }
}
