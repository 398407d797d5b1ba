/** The old name of a class that Kafka 4.4 moved to {@code org.apache.kafka.tools}. Delete it when the test jars reach 4.4. */
package kafka.admin;
