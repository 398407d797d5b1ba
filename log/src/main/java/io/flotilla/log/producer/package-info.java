/** The state of idempotent producers in one partition: epochs, sequence numbers, recent batches and transactions. */
package io.flotilla.log.producer;
