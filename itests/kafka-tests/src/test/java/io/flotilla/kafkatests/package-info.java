/**
 * Runs Kafka's client and Streams integration tests, unchanged, against brokers in this JVM.
 * {@link io.flotilla.kafkatests.FlotillaExtension} takes the place of Kafka's JUnit extension.
 */
package io.flotilla.kafkatests;
