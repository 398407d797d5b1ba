/** Which topics a mirror link copies, and what it needs of their source. Pure functions, shared by the link and {@code flotilla mirror check}. */
@NullMarked
package io.flotilla.broker.mirror.rules;

import org.jspecify.annotations.NullMarked;
