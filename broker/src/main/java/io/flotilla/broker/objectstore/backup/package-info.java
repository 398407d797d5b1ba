/**
 * What a cluster saves in the object store besides records, so that another cluster can restore its tiered topics: settings, manifests
 * and committed offsets. {@code docs/internals/tiered-formats.md} has the keys and layouts.
 */
@NullMarked
package io.flotilla.broker.objectstore.backup;

import org.jspecify.annotations.NullMarked;
