package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.metadata.MetadataLoader;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.log.dir.KafkaData;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.inspect.SegmentRecords;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogDirectoryException;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a rolling restart of a cluster below the {@linkplain FormatGate#FLOOR floor} at its first broker. That broker would migrate its log
 * directories, find no peer to talk to, and have no way back. Only reads.
 */
@NullMarked
public final class OfflineUpgradeGuard {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineUpgradeGuard.class);

    private static final String REFUSAL = """
            Log directory %1$s has format version %2$d, and this release cannot run beside brokers below %3$d. \
            The broker has changed nothing, so its old release still starts. Choose a route: \
            (1) Without downtime: upgrade every broker to 0.8.0, wait until `kafka-features.sh describe` shows \
            flotilla.version=%3$d or raise it, and then upgrade to this release. \
            (2) With downtime and no rollback: stop all brokers, then start each with %4$s=%3$d. \
            Also set that if the cluster reached %3$d while this broker was down. See docs/operate/upgrades.md""";

    private OfflineUpgradeGuard() {}

    /**
     * Call it before the log directories open. Blocks.
     *
     * @throws LogDirectoryException if old brokers may still run; the message says how to go on
     */
    public static void check(BrokerConfig config, FileSystem files) throws LogDirectoryException {
        if (Objects.equals(config.get(BrokerProperties.OFFLINE_UPGRADE_FORMAT), FormatGate.FLOOR)) {
            return;
        }
        Map<Path, MetaProperties> joined = joinedDirectories(config.logDirs(), files);
        for (Map.Entry<Path, MetaProperties> directory : joined.entrySet()) {
            MetaProperties identity = directory.getValue();
            if (!hasReachedFloor(identity.clusterId(), joined.values()) && !isOnlyBroker(config, files)) {
                // Kafka's meta.properties reads like ours of format version 1.
                KafkaData.refuse(files, directory.getKey());
                throw new LogDirectoryException(REFUSAL.formatted(
                        directory.getKey(),
                        identity.formatVersion(),
                        FormatGate.FLOOR,
                        BrokerProperties.OFFLINE_UPGRADE_FORMAT.name()));
            }
        }
    }

    private static Map<Path, MetaProperties> joinedDirectories(List<Path> paths, FileSystem files) {
        Map<Path, MetaProperties> joined = new LinkedHashMap<>();
        for (Path path : paths) {
            try {
                MetaProperties.read(files, path)
                        .filter(identity -> identity.clusterId() != null)
                        .ifPresent(identity -> joined.put(path, identity));
            } catch (IOException e) {
                LOG.debug("Cannot read the format version of {}; opening it will report why", path, e);
            }
        }
        return joined;
    }

    /** One directory proves it. Another may lag because its disk was away, or because a crash interrupted the migration. */
    private static boolean hasReachedFloor(String clusterId, Collection<MetaProperties> directories) {
        return directories.stream()
                .anyMatch(other -> clusterId.equals(other.clusterId()) && other.formatVersion() >= FormatGate.FLOOR);
    }

    /** Whether the cluster metadata knows no other broker. False in any doubt. */
    private static boolean isOnlyBroker(BrokerConfig config, FileSystem files) {
        if (!config.isOnlyVoter()) {
            return false;
        }
        try {
            for (Path path : config.logDirs()) {
                Path log = path.resolve(LogId.METADATA.directoryName());
                // After a power loss, only the redo journal may have the last registration.
                if (files.exists(log) && !LastStop.inspect(files, path).mayHaveLostSectors()) {
                    return knowsOnly(config.nodeId(), files, log);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot tell from the cluster metadata whether there are other brokers: {}", e.toString());
        }
        return false;
    }

    private static boolean knowsOnly(int nodeId, FileSystem files, Path log) throws IOException {
        MetadataLoader loader = new MetadataLoader();
        SegmentRecords.forEach(files, log, loader::replay);
        MetadataState state = loader.state();
        return loader.isComplete()
                && state.brokers.keySet().equals(Set.of(nodeId))
                && state.metadataVoters.stream().allMatch(voter -> voter == nodeId);
    }
}
