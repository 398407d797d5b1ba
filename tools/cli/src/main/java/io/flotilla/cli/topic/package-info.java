/** The commands for topics. */
package io.flotilla.cli.topic;
