/** What added partitions do to the keys of a topic. */
@NullMarked
package io.flotilla.client.growth;

import org.jspecify.annotations.NullMarked;
