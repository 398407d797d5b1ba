/** The command's logins with OAuth: a service's by Kafka's client properties, and a person's by the device flow. */
@NullMarked
package io.flotilla.cli.oauth;

import org.jspecify.annotations.NullMarked;
