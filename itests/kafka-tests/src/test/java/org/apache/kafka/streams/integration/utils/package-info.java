/** Replaces the class through which Kafka's Streams tests start their brokers. */
package org.apache.kafka.streams.integration.utils;
