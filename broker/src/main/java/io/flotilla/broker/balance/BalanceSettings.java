package io.flotilla.broker.balance;

import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The balancer's properties at one moment.
 *
 * @param automatic whether replicas move without a request
 * @param imbalancePercent 100 if leaders do not return automatically
 * @param reserveBytes the free space that each log directory keeps
 * @param ceilingPercent no move fills a log directory beyond this share of its disk
 * @param leaders the preference of topics that have none of their own
 */
@NullMarked
public record BalanceSettings(
        boolean automatic,
        int imbalancePercent,
        long checkMs,
        long rebuildDelayMs,
        int maxMoves,
        long reserveBytes,
        int ceilingPercent,
        LeaderPreference leaders) {
    static final int NEVER = 100;

    public static BalanceSettings of(ConfigLayers layers, MetadataImage image) {
        boolean enabled = Objects.requireNonNullElse(
                layers.value(BalanceProperties.AUTO_REPLICA_REBALANCE), image.balancesByDefault());
        return new BalanceSettings(
                enabled,
                layers.value(BalanceProperties.AUTO_LEADER_REBALANCE)
                        ? layers.value(BalanceProperties.LEADER_IMBALANCE_PERCENTAGE)
                        : NEVER,
                layers.value(BalanceProperties.LEADER_IMBALANCE_CHECK_SECONDS) * 1_000L,
                layers.value(BalanceProperties.REBUILD_DELAY_MS),
                layers.explicitValue(BalanceProperties.REBALANCE_MOVES)
                        .orElse(BalanceProperties.defaultMoves(image.brokers().size())),
                layers.value(StorageProperties.MIN_FREE_BYTES),
                layers.value(BalanceProperties.DISK_CEILING_PERCENT),
                layers.value(BalanceProperties.LEADERS_PREFERENCE));
    }

    LeaderPreference preferenceOf(TopicInfo topic) {
        String own = topic.configs().get(TopicProperties.LEADERS_PREFERENCE.name());
        return own == null ? leaders : LeaderPreference.parse(own);
    }

    /** Whether any topic may have a leader preference. */
    boolean hasPreferences(MetadataImage image) {
        return !leaders.isNone()
                || image.topics().stream()
                        .anyMatch(topic -> topic.configs().containsKey(TopicProperties.LEADERS_PREFERENCE.name()));
    }
}
