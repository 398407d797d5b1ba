/** Keeps deleted records in the object store for {@code remote.storage.delete.delay.ms}, and finds them again for a rescue. */
@NullMarked
package io.flotilla.broker.objectstore.undo;

import org.jspecify.annotations.NullMarked;
