/** Manages mirror links, and merges what the brokers report of them. */
@NullMarked
package io.flotilla.client.mirror;

import org.jspecify.annotations.NullMarked;
