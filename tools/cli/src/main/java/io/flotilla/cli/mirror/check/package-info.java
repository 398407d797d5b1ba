/** Reads a Kafka cluster and finds what would differ in Flotilla, by the broker's own rules. */
@NullMarked
package io.flotilla.cli.mirror.check;

import org.jspecify.annotations.NullMarked;
