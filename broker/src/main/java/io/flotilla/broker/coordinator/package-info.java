/**
 * The runtime of replicated state machines, on which coordinators and the controller run. The leader of a partition
 * passes each command to its machine, appends the resulting records, and releases the response once they are committed.
 */
package io.flotilla.broker.coordinator;
