/** What brokers and clients both conclude from a topic's name. */
@NullMarked
package io.flotilla.wire.names;

import org.jspecify.annotations.NullMarked;
