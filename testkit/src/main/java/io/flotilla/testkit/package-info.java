/**
 * The test kit: real brokers in a test's JVM, and faults on request. Start with {@link io.flotilla.testkit.EmbeddedFlotilla} in a JUnit
 * test, with {@link io.flotilla.testkit.FlotillaCluster} anywhere else, or with {@link io.flotilla.testkit.FlotillaContainer} for Docker.
 *
 * <p>The public types of this package are Flotilla's only Java API. Every other class in the jar may change in any release.
 */
@NullMarked
package io.flotilla.testkit;

import org.jspecify.annotations.NullMarked;
