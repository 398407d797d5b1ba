/** What a partition's leader does for transactions: verifies writes with the coordinator, appends markers, and ends hanging transactions. */
@NullMarked
package io.flotilla.broker.txnpartition;

import org.jspecify.annotations.NullMarked;
