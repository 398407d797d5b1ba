package io.flotilla.broker.replica;

import org.jspecify.annotations.NullMarked;

/** Restores to a time that break one rule each, for the simulator to catch. Only this package can override the rules. */
@NullMarked
public enum WrongRestore {
    PLAIN_PARTITIONS_KEEP_EVERYTHING,
    NO_FORGOTTEN_TIME,
    THE_FIRST_CUT_STAYS;

    public RestoreRules rules() {
        return new RestoreRules() {
            @Override
            public boolean plainPartitionsEndAtCut() {
                return WrongRestore.this != PLAIN_PARTITIONS_KEEP_EVERYTHING;
            }

            @Override
            public boolean refusesForgottenRecords() {
                return WrongRestore.this != NO_FORGOTTEN_TIME;
            }

            @Override
            public boolean refusesSecondCut() {
                return WrongRestore.this != THE_FIRST_CUT_STAYS;
            }
        };
    }
}
