/** Restores topics and whole clusters from the object store: chooses a backup, orders the steps, and collects what went wrong. */
@NullMarked
package io.flotilla.client.restore;

import org.jspecify.annotations.NullMarked;
