/** The {@code flotilla} command and Kafka's command-line tools, against real brokers. */
package io.flotilla.itests.commands;
