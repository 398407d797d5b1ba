/** Moves replicas between the log directories of one broker. */
package io.flotilla.broker.logdir;
