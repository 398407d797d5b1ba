package io.flotilla.client.explain;

import io.flotilla.wire.text.Amounts;
import java.util.Collection;

/** The few turns of phrase that all findings share. */
final class Words {
    private Words() {}

    /** {@code broker 1}, {@code brokers 1 and 2}, {@code brokers 1, 2 and 3}. */
    static String brokers(Collection<Integer> ids) {
        return Amounts.brokers(ids);
    }

    /** {@code 1}, {@code 1 and 2}, {@code 1, 2 and 3}. */
    static String ids(Collection<Integer> ids) {
        return Amounts.ids(ids);
    }

    /** {@code 1 entry}, {@code 2 entries}. */
    static String entries(long count) {
        return count == 1 ? "1 entry" : count + " entries";
    }
}
