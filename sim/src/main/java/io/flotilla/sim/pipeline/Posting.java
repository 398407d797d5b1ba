package io.flotilla.sim.pipeline;

import io.flotilla.sim.workloads.transactions.Copier;

/**
 * One half of a transfer. The simulator's readers see only keys, so a record carries it there.
 *
 * @param transfer the name of the transaction that wrote it
 * @param amount negative for a debit
 */
record Posting(String transfer, String account, long amount) {
    /** Returns the posting in the key of an input, or of any record that was made from one. */
    static Posting in(String key) {
        String[] parts = Copier.inputOf(key).split("/", -1);
        return new Posting(parts[0], parts[1], Long.parseLong(parts[2]));
    }

    String key() {
        return transfer + "/" + account + "/" + amount;
    }
}
