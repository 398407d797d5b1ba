/** The cluster and the load of {@code flotilla warm-up}, from which the JVM learns what a broker runs. */
package io.flotilla.cli.warmup;
