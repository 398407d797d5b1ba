/**
 * {@code flotilla cluster test}: writers and readers that work on any cluster with Kafka's protocol while its operator injects faults.
 * {@link io.flotilla.client.clustertest.TestRun} runs them, and {@link io.flotilla.check.live} judges what they see.
 */
@NullMarked
package io.flotilla.client.clustertest;

import org.jspecify.annotations.NullMarked;
