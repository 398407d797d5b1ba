package io.flotilla.broker.lag;

/**
 * A group's progress in a partition that exists: its committed offset, or a share group's start offset.
 *
 * @param finished offsets after the position that a share group has finished already; 0 for other groups
 */
record Commit(String group, String topic, Position position, long finished) {}
