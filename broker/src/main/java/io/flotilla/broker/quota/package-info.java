/**
 * Client quotas. {@link io.flotilla.broker.quota.QuotaTable} is what operators have set, as part of the cluster metadata.
 * {@link io.flotilla.broker.quota.Quotas} measures one broker's clients against it and says how long they must pause.
 */
@NullMarked
package io.flotilla.broker.quota;

import org.jspecify.annotations.NullMarked;
