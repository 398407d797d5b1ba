package io.flotilla.broker.objectstore.restore;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore ends one partition. {@link #of} alone decides that, for the check, the dry run and the restore. {@code
 * PartitionPlanTest} generates its table in docs/internals/cuts.md.
 */
sealed interface PartitionPlan {
    /** The saved records that return. */
    enum Extent implements PartitionPlan {
        KEEP_ALL,
        /** An application whose results return to the cut needs its input again. */
        KEEP_ALL_WITH_TRIMMED,
        END_AT_CUT
    }

    /** Stops the restore, unless the operator accepts the risk. Without {@code ifAccepted}, nobody can. */
    record Refuse(Reason reason, @Nullable Extent ifAccepted) implements PartitionPlan {}

    enum Reason {
        NO_CUT,
        RESTORED,
        RECOVERED,
        FORGOTTEN,
        INCOMPLETE,
        NOT_UPLOADED,
        MISSING_OBJECTS,
        OLD_CUT
    }

    /** What can be true of a saved partition. The manual's table explains each. */
    enum Fact {
        TO_A_TIME,
        UNCOVERED,
        RESTORED_SINCE,
        RECOVERED_SINCE,
        FORGOTTEN_SINCE,
        HAD_TRANSACTIONS,
        ENDS_WITH_TRANSACTIONS,
        LOST_RECORDS,
        TRIMMED,
        TRANSACTIONS_FOLLOW,
        GAP_IN_TRIMMED,
        GAP_BELOW_CUT,
        UPLOADS_DELAYED,
        OBJECTS_MISSING,
        CUT_IS_OLD
    }

    /** Most answers read the object store, so {@link #of} asks only for those that it needs. */
    interface Facts {
        boolean holds(Fact fact) throws IOException;
    }

    /** Fails only if the facts do. */
    static PartitionPlan of(Facts facts) throws IOException {
        return facts.holds(Fact.TO_A_TIME) ? toATime(facts) : toNewest(facts);
    }

    /** The operator wants the state of that time, so any other is wrong. Only a topic that delays its uploads may end earlier. */
    private static PartitionPlan toATime(Facts facts) throws IOException {
        if (facts.holds(Fact.UNCOVERED)) {
            return new Refuse(Reason.NO_CUT, null);
        } else if (facts.holds(Fact.RECOVERED_SINCE)) {
            return new Refuse(Reason.RECOVERED, null);
        } else if (facts.holds(Fact.FORGOTTEN_SINCE)) {
            return new Refuse(Reason.FORGOTTEN, null);
        } else if (facts.holds(Fact.GAP_BELOW_CUT)) {
            return new Refuse(Reason.INCOMPLETE, null);
        } else if (facts.holds(Fact.OBJECTS_MISSING)) {
            return new Refuse(Reason.MISSING_OBJECTS, null);
        }
        return facts.holds(Fact.UPLOADS_DELAYED)
                ? new Refuse(Reason.NOT_UPLOADED, Extent.END_AT_CUT)
                : Extent.END_AT_CUT;
    }

    private static PartitionPlan toNewest(Facts facts) throws IOException {
        if (facts.holds(Fact.UNCOVERED)) {
            return facts.holds(Fact.ENDS_WITH_TRANSACTIONS)
                    ? new Refuse(Reason.NO_CUT, Extent.KEEP_ALL)
                    : Extent.KEEP_ALL;
        }
        if (facts.holds(Fact.RESTORED_SINCE)) {
            // The cut knows neither its records nor its groups' offsets.
            return new Refuse(Reason.RESTORED, Extent.KEEP_ALL);
        }
        if (facts.holds(Fact.RECOVERED_SINCE)) {
            return facts.holds(Fact.HAD_TRANSACTIONS) || facts.holds(Fact.ENDS_WITH_TRANSACTIONS)
                    ? new Refuse(Reason.RECOVERED, Extent.KEEP_ALL)
                    : Extent.KEEP_ALL;
        }
        // Trims and compaction can hide the transactions that followed the cut.
        if ((facts.holds(Fact.HAD_TRANSACTIONS) && facts.holds(Fact.LOST_RECORDS))
                || facts.holds(Fact.TRANSACTIONS_FOLLOW)) {
            return atCut(facts);
        }
        if (facts.holds(Fact.TRIMMED)) {
            return facts.holds(Fact.GAP_IN_TRIMMED)
                    ? new Refuse(Reason.INCOMPLETE, Extent.KEEP_ALL_WITH_TRIMMED)
                    : Extent.KEEP_ALL_WITH_TRIMMED;
        }
        return Extent.KEEP_ALL;
    }

    private static PartitionPlan atCut(Facts facts) throws IOException {
        if (facts.holds(Fact.GAP_BELOW_CUT)) {
            return new Refuse(Reason.INCOMPLETE, Extent.END_AT_CUT);
        }
        return facts.holds(Fact.CUT_IS_OLD) ? new Refuse(Reason.OLD_CUT, Extent.END_AT_CUT) : Extent.END_AT_CUT;
    }
}
