package io.flotilla.broker.replica;

import org.jspecify.annotations.NullMarked;

/**
 * The safety rules of a restore to a time. Not a setting: brokers run {@link #RESTORES}. Tests in this package override one rule at a time
 * to prove that the simulation notices.
 */
@NullMarked
public class RestoreRules {
    /** The correct rules. */
    public static final RestoreRules RESTORES = new RestoreRules();

    RestoreRules() {}

    /** A partition without transactions ends at the cut too, because its later records may be the mistake. */
    public boolean plainPartitionsEndAtCut() {
        return true;
    }

    /** Otherwise a later generation fills in, and a key that was overwritten after the cut has no value. */
    public boolean refusesForgottenRecords() {
        return true;
    }

    /** Otherwise the topics of an earlier run stay at their cut, beside those of another. */
    public boolean refusesSecondCut() {
        return true;
    }
}
