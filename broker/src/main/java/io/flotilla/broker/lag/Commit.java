package io.flotilla.broker.lag;

/**
 * A group's progress in a partition that exists: its committed offset, a share group's start offset, or the lack of a commit.
 *
 * @param finished offsets after the position that a share group has finished already; 0 for other groups
 */
record Commit(String group, String topic, Position position, long finished) {}
