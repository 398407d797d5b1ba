/**
 * Runs the tests of {@code kafka-clients-integration-tests}, unchanged, against brokers in this JVM.
 * {@link io.flotilla.kafkatests.FlotillaExtension} takes the place of Kafka's JUnit extension.
 */
package io.flotilla.kafkatests;
