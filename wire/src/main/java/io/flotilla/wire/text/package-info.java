/** How brokers and tools write ids, amounts and names for people. */
@NullMarked
package io.flotilla.wire.text;

import org.jspecify.annotations.NullMarked;
