/**
 * The leader's side of the schema registry's topic: confirmed reads and conditional appends. It knows nothing of the records, so any
 * broker can lead the topic, whether or not it serves the registry.
 */
@NullMarked
package io.flotilla.broker.statelog;

import org.jspecify.annotations.NullMarked;
