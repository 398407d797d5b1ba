/** Restores topics and schemas from what a cluster saved in the object store, and checks a partition's objects. */
@NullMarked
package io.flotilla.broker.objectstore.restore;

import org.jspecify.annotations.NullMarked;
