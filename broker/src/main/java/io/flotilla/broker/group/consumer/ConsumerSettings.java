package io.flotilla.broker.group.consumer;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.ConsumerGroupProperties;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.group.assignor.Assignor;
import io.flotilla.broker.metadata.GroupConfigs;
import java.util.List;
import java.util.Locale;

/**
 * The broker's properties for consumer groups. Thread-safe.
 *
 * @param assignors those on offer, the default first; never empty
 * @param classicMaxSize the most members with which a group can become classic
 */
public record ConsumerSettings(
        GroupConfigs configs,
        int maxSize,
        List<Assignor> assignors,
        Migration migration,
        int regexRefreshIntervalMs,
        int classicMaxSize) {
    /** The directions in which a group with members may change its type. */
    public enum Migration {
        BIDIRECTIONAL,
        UPGRADE,
        DOWNGRADE,
        DISABLED;

        boolean allows(Migration direction) {
            return this == BIDIRECTIONAL || this == direction;
        }
    }

    public static ConsumerSettings of(BrokerConfig config) {
        List<Assignor> assignors = config.get(ConsumerGroupProperties.ASSIGNORS).stream()
                .map(Assignor::titled)
                .toList();
        return new ConsumerSettings(
                new GroupConfigs(config),
                config.get(ConsumerGroupProperties.MAX_SIZE),
                assignors.isEmpty() ? List.of(Assignor.values()) : assignors,
                Migration.valueOf(
                        config.get(ConsumerGroupProperties.MIGRATION_POLICY).toUpperCase(Locale.ROOT)),
                config.get(ConsumerGroupProperties.REGEX_REFRESH_INTERVAL_MS),
                config.get(GroupProperties.MAX_SIZE));
    }
}
