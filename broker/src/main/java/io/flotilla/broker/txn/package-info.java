/**
 * The transaction coordinator: two-phase commit across partitions (KIP-98, KIP-890), with its state in {@code __transaction_state}. A
 * transaction is decided when its prepare record is committed; markers then carry the decision to each partition.
 */
@NullMarked
package io.flotilla.broker.txn;

import org.jspecify.annotations.NullMarked;
