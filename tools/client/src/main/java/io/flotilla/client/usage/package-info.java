/** Explains how a topic is used: by whom, how evenly, and with which keys. */
@NullMarked
package io.flotilla.client.usage;

import org.jspecify.annotations.NullMarked;
