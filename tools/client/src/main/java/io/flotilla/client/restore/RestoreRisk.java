package io.flotilla.client.restore;

import java.util.List;
import java.util.stream.Collectors;

/** What stops a restore before it changes anything, unless the operator accepts it. */
public enum RestoreRisk {
    NO_ACLS(
            "topics would return without their ACLs",
            "Fix that, or protect the topics yourself and add --without-acls."),
    NO_STATE(
            "applications would resume without their state, and compute wrong results",
            "To go on, add --without-state, and reset them before they start."),
    SKIPPED_INPUT(
            "source connectors could skip input, because their saved offsets can be ahead of their saved records",
            "To go on, add --allow-skipped-input. Then move their offsets back in Kafka Connect. A source that cannot rewind,"
                    + " such as a PostgreSQL slot, needs a new snapshot instead. See docs/operate/backups.md#source-connectors."),
    NO_CUT(
            "transactions could return in some partitions and not in others, because the restore has no cut to end at",
            "To go on, add --newest-records, and check the last transactions before applications start."),
    UNFIT_CUT(
            "the cut at which transactions are whole does not fit the backup",
            "Add --at-cut to end at the cut wherever possible, or --newest-records to take all saved records, which can split any of the last transactions."),
    LOST_HISTORY("some partitions cannot return as they were at the cut", "Choose another time."),
    DELAYED_UPLOADS(
            "some partitions would end before the cut, and so could lack parts of its transactions",
            "Add --at-cut to restore what the store has of them, or choose an earlier time."),
    EXPIRED(
            "retention would delete restored records at once",
            "Add --keep-expired to set retention.ms=-1 on these topics, or --drop-expired to let the records go."),
    REPEATED("this restore finished earlier, and would bring back what was deleted since", "To go on, add --again.");

    private static final int MAX_FINDINGS = 20;

    private final String consequence;
    private final String advice;

    RestoreRisk(String consequence, String advice) {
        this.consequence = consequence;
        this.advice = advice;
    }

    String describe(List<String> findings) {
        return consequence + ":\n  "
                + findings.stream().limit(MAX_FINDINGS).collect(Collectors.joining("\n  "))
                + (findings.size() > MAX_FINDINGS ? "\n  and " + (findings.size() - MAX_FINDINGS) + " more" : "")
                + "\n  " + advice;
    }
}
