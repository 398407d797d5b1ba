package io.flotilla.broker.group.assignor;

import io.flotilla.broker.model.PartitionId;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member as an assignor sees it.
 *
 * @param instanceId null unless the member is static
 * @param topics the existing topics that it subscribes to; may be empty
 * @param previous its last target, which may overlap with those of others and name partitions that are gone
 */
public record Subscriber(String memberId, @Nullable String instanceId, Set<UUID> topics, Set<PartitionId> previous) {}
