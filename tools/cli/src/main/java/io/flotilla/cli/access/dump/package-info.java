/** Reads SCRAM credentials from the output of Kafka's tools, for {@code user import}. No message quotes a line, since lines hold keys. */
package io.flotilla.cli.access.dump;
