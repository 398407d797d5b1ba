package io.flotilla.broker.replica;

import io.flotilla.broker.txn.TransactionRules;
import io.flotilla.log.LogRules;
import io.flotilla.raft.core.SafetyRules;

/**
 * The rules that replicas keep to. Nobody but a test that proves that wrong ones are noticed runs any but {@link #ALL}.
 *
 * @param maxUnsettledBytes what one partition takes while a majority of its replicas, or the leader's disk, does not keep up; tests and
 *     simulations lower it so that small batches reach the {@link Backlog}
 */
public record Rules(
        SafetyRules raft,
        LogRules log,
        ServingRules serving,
        TransactionRules transactions,
        RestoreRules restores,
        MirrorRules mirrors,
        long maxUnsettledBytes) {
    /** All of them as they must be. */
    public static final Rules ALL = new Rules(SafetyRules.RAFT, LogRules.LOG, ServingRules.SERVING);

    /** With the transaction rules and the limit that brokers run with. */
    public Rules(SafetyRules raft, LogRules log, ServingRules serving) {
        this(raft, log, serving, TransactionRules.TRANSACTIONS, RestoreRules.RESTORES, MirrorRules.MIRRORS, 64L << 20);
    }

    public Rules withLog(LogRules changed) {
        return new Rules(raft, changed, serving, transactions, restores, mirrors, maxUnsettledBytes);
    }

    public Rules withTransactions(TransactionRules changed) {
        return new Rules(raft, log, serving, changed, restores, mirrors, maxUnsettledBytes);
    }

    public Rules withRestores(RestoreRules changed) {
        return new Rules(raft, log, serving, transactions, changed, mirrors, maxUnsettledBytes);
    }

    public Rules withMirrors(MirrorRules changed) {
        return new Rules(raft, log, serving, transactions, restores, changed, maxUnsettledBytes);
    }

    public Rules withMaxUnsettledBytes(long bytes) {
        return new Rules(raft, log, serving, transactions, restores, mirrors, bytes);
    }
}
