package io.flotilla.sim.workloads;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Raises held feature levels in mid-run, the format one version at a time or at once. It checks what every broker reports in ApiVersions:
 * held levels stay down, an epoch has one format version, no broker's epoch falls, and in the end all brokers are at the highest version.
 */
@NullMarked
public final class FeatureWorkload implements Workload {
    private static final int TIMEOUT_MS = 2_000;
    private static final int POLL_MS = 150;

    private static final ApiVersionsRequest API_VERSIONS = new ApiVersionsRequest("simulator", "1", null, -1);

    private final SimClient client;
    private final int brokers;
    private final int seconds;
    private final RandomGenerator random;
    private final SortedMap<Integer, Long> epochsByBroker = new TreeMap<>();
    private final Map<Long, Integer> versionsByEpoch = new TreeMap<>();

    /** The highest format version that the cluster may have. */
    private int allowed;

    /** If the cluster holds its levels, this raises them within {@code seconds} of its start. */
    public FeatureWorkload(SimClient client, SimCluster cluster, int seconds) {
        this.client = client;
        this.brokers = cluster.size();
        this.allowed = cluster.holdsLevels() ? Feature.FORMAT.lowest() : Feature.FORMAT.highest();
        this.seconds = seconds;
        this.random = client.world().newRandom();
    }

    @Override
    public void start() {
        for (int id = 1; id <= brokers; id++) {
            int broker = id;
            client.after(0, () -> poll(broker));
        }
        raiseLater(seconds * 1_000L);
    }

    private void raiseLater(long withinMs) {
        if (allowed < Feature.FORMAT.highest()) {
            long delayMs = random.nextLong(withinMs + 1);
            client.after(delayMs, () -> {
                allowed = random.nextInt(4) == 0 ? Feature.FORMAT.highest() : allowed + 1;
                raise(() -> raiseLater(withinMs - delayMs));
            });
        }
    }

    private void raise(Runnable raised) {
        UpdateFeaturesRequest request = UpdateFeaturesRequest.builder()
                .featureUpdates(Stream.of(Feature.values())
                        .map(feature -> UpdateFeaturesRequest.Update.builder()
                                .feature(feature.title())
                                .maxVersionLevel((short) (feature == Feature.FORMAT ? allowed : feature.highest()))
                                .build())
                        .toList())
                .build();
        client.call(1 + random.nextInt(brokers), request, UpdateFeaturesResponse.class, TIMEOUT_MS, response -> {
            if (response != null && response.errorCode() == ErrorCode.NONE.code()) {
                client.world().note("the format version is raised to " + allowed);
                raised.run();
            } else {
                client.after(POLL_MS, () -> raise(raised));
            }
        });
    }

    private void poll(int broker) {
        client.call(broker, API_VERSIONS, ApiVersionsResponse.class, TIMEOUT_MS, response -> {
            if (response != null && response.finalizedFeaturesEpoch() >= 0) {
                check(broker, response.finalizedFeaturesEpoch(), formatVersion(response));
            }
            client.after(POLL_MS, () -> poll(broker));
        });
    }

    private static int formatVersion(ApiVersionsResponse response) {
        return response.finalizedFeatures().stream()
                .filter(feature -> feature.name().equals(Feature.FORMAT.title()))
                .findFirst()
                .orElseThrow()
                .maxVersionLevel();
    }

    private void check(int broker, long epoch, int version) {
        String reports = "broker " + broker + " reports format version " + version + " in feature epoch " + epoch;
        Long epochBefore = epochsByBroker.put(broker, epoch);
        Integer versionBefore = versionsByEpoch.put(epoch, version);
        if (version > allowed) {
            client.world().fail(reports + ", although it is held at " + allowed, null);
        } else if (epochBefore != null && epochBefore > epoch) {
            client.world().fail(reports + " after epoch " + epochBefore, null);
        } else if (versionBefore != null && versionBefore != version) {
            client.world().fail(reports + ", which had version " + versionBefore, null);
        }
    }

    @Override
    public void conclude() {}

    @Override
    public @Nullable String unfinished() {
        boolean risen = epochsByBroker.size() == brokers
                && versionsByEpoch.getOrDefault(Collections.min(epochsByBroker.values()), 0)
                        == Feature.FORMAT.highest();
        return risen ? null : "not all brokers report the highest format version; their epochs are " + epochsByBroker;
    }
}
