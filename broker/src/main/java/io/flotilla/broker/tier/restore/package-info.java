/**
 * Restoring tiered topics in another cluster: saves topics' settings and groups' offsets to the object store, creates topics from what
 * another cluster saved, and checks a partition's objects.
 */
@NullMarked
package io.flotilla.broker.tier.restore;

import org.jspecify.annotations.NullMarked;
