package io.flotilla.broker.replica;

import io.flotilla.broker.txn.TransactionRules;
import io.flotilla.log.LogRules;
import io.flotilla.raft.core.SafetyRules;

/** The rules that replicas keep to. Nobody but a test that proves that wrong ones are noticed runs any but {@link #ALL}. */
public record Rules(SafetyRules raft, LogRules log, ServingRules serving, TransactionRules transactions) {
    /** All of them as they must be. */
    public static final Rules ALL = new Rules(SafetyRules.RAFT, LogRules.LOG, ServingRules.SERVING);

    /** With the transaction coordinator's correct rules. */
    public Rules(SafetyRules raft, LogRules log, ServingRules serving) {
        this(raft, log, serving, TransactionRules.TRANSACTIONS);
    }

    public Rules withTransactions(TransactionRules changed) {
        return new Rules(raft, log, serving, changed);
    }
}
