/** Which topics, settings and ACLs of a source a mirror link copies. Pure functions, shared by the link and {@code flotilla mirror check}. */
@NullMarked
package io.flotilla.broker.mirror.rules;

import org.jspecify.annotations.NullMarked;
