/** The old names of two classes that Kafka 4.4 moved to {@code internals}. Delete them when the test jars reach 4.4. */
package org.apache.kafka.common.utils;
