/** The state of idempotent producers in one partition: epochs, sequence numbers and recent batches. */
package io.flotilla.log.producer;
