/** Mirroring of another cluster with the same offsets: what the copying leaders and the link's coordinator report together. */
@NullMarked
package io.flotilla.broker.mirror;

import org.jspecify.annotations.NullMarked;
