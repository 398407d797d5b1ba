/** Keeps a copy of the state in step with {@code _schemas}, and commits changes through the leader of that topic. */
@NullMarked
package io.flotilla.registry.log;

import org.jspecify.annotations.NullMarked;
