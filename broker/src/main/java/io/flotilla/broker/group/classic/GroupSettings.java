package io.flotilla.broker.group.classic;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.GroupProperties;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * What an administrator decides about groups. Each field is the property of the same meaning.
 *
 * @param minSessionTimeoutMs {@code group.min.session.timeout.ms}
 * @param maxSessionTimeoutMs {@code group.max.session.timeout.ms}
 * @param maxSize {@code group.max.size}
 * @param initialRebalanceDelayMs {@code group.initial.rebalance.delay.ms}
 * @param offsetsRetentionMs {@code offsets.retention.minutes}, in milliseconds
 * @param keepsUnread whether offsets outlast that time while their records do, as they do unless an operator has set it
 * @param offsetsCheckIntervalMs {@code offsets.retention.check.interval.ms}
 * @param offsetMetadataMaxBytes {@code offset.metadata.max.bytes}
 */
public record GroupSettings(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int maxSize,
        int initialRebalanceDelayMs,
        LongSupplier offsetsRetentionMs,
        BooleanSupplier keepsUnread,
        long offsetsCheckIntervalMs,
        int offsetMetadataMaxBytes) {
    /** The settings of a broker's configuration. */
    public static GroupSettings of(BrokerConfig config, LongSupplier offsetsRetentionMs, BooleanSupplier keepsUnread) {
        return new GroupSettings(
                config.get(GroupProperties.MIN_SESSION_TIMEOUT_MS),
                config.get(GroupProperties.MAX_SESSION_TIMEOUT_MS),
                config.get(GroupProperties.MAX_SIZE),
                config.get(GroupProperties.INITIAL_REBALANCE_DELAY_MS),
                offsetsRetentionMs,
                keepsUnread,
                config.get(GroupProperties.OFFSETS_RETENTION_CHECK_MS),
                config.get(GroupProperties.OFFSET_METADATA_MAX_BYTES));
    }
}
