/**
 * The group coordinator: consumer groups and their offsets as a state machine on the partitions of {@code __consumer_offsets}.
 *
 * <p>{@link io.flotilla.broker.group.GroupCoordinators} finds the machine of a group; {@link
 * io.flotilla.broker.group.GroupMachine} is one partition's groups. Each group protocol has a subpackage.
 * Requests and responses here are the coordinator's own small records; {@code broker.api} translates them from and to the wire.
 */
package io.flotilla.broker.group;
