package io.flotilla.broker.balance;

import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.BalanceState;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The balancer's properties at one moment.
 *
 * @param automatic whether replicas move without a request
 * @param imbalancePercent 100 if leaders do not return automatically
 * @param reserveBytes the free space that each log directory keeps
 */
@NullMarked
public record BalanceSettings(
        boolean automatic, int imbalancePercent, long checkMs, long rebuildDelayMs, int maxMoves, long reserveBytes) {
    static final int NEVER = 100;

    public static BalanceSettings of(ConfigLayers layers, MetadataImage image) {
        boolean enabled = Objects.requireNonNullElse(
                layers.value(BalanceProperties.AUTO_REPLICA_REBALANCE), image.balancesByDefault());
        return new BalanceSettings(
                enabled && image.features().formatVersion() >= BalanceState.FORMAT_VERSION,
                layers.value(BalanceProperties.AUTO_LEADER_REBALANCE)
                        ? layers.value(BalanceProperties.LEADER_IMBALANCE_PERCENTAGE)
                        : NEVER,
                layers.value(BalanceProperties.LEADER_IMBALANCE_CHECK_SECONDS) * 1_000L,
                layers.value(BalanceProperties.REBUILD_DELAY_MS),
                layers.value(BalanceProperties.REBALANCE_MOVES),
                layers.value(StorageProperties.MIN_FREE_BYTES));
    }
}
