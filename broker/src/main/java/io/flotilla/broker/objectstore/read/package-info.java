/**
 * Reads the records that only the object store has. A read never waits for the store: it is served from memory, or starts a download
 * and says when to try again. Downloads have threads and memory of their own, so a slow store delays nothing else.
 */
@NullMarked
package io.flotilla.broker.objectstore.read;

import org.jspecify.annotations.NullMarked;
