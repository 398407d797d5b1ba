/** A class that Kafka 4.4 removed. Delete it when the test jars reach 4.4. */
package kafka.utils;
