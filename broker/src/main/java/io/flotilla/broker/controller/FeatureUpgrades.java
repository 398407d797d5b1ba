package io.flotilla.broker.controller;

import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides which feature levels may rise: only those that every broker of the cluster supports. Used for one command. */
@NullMarked
final class FeatureUpgrades {
    // UpdateFeatures' upgrade types; 2 and 3 are downgrades.
    private static final byte UPGRADE = 1;
    private static final byte UNSAFE_DOWNGRADE = 3;

    private final FeatureLevels levels;
    private final SortedMap<Integer, FeatureSupport> registered = new TreeMap<>();

    /** Brokers that receive the metadata log although their present process has not registered; they may run any release. */
    private final SortedSet<Integer> unknown = new TreeSet<>();

    /** Takes the registered brokers from the state; {@code voters} of the metadata count whether they are registered or not. */
    FeatureUpgrades(MetadataState state, Collection<Integer> voters, Liveness liveness) {
        this.levels = state.features;
        registered.putAll(state.featureSupport);
        unknown.addAll(voters);
        state.incarnations.forEach((broker, incarnation) -> {
            if (liveness.isAlive(broker) && !liveness.isAlive(broker, incarnation)) {
                unknown.add(broker);
            } else {
                unknown.remove(broker);
            }
        });
    }

    /** Counts a registration that is in the same batch, and so not in the state yet. */
    FeatureUpgrades including(int broker, FeatureSupport support) {
        registered.put(broker, support);
        unknown.remove(broker);
        return this;
    }

    /**
     * Returns the record that raises each feature as far as all brokers support it, unless a broker holds the levels.
     *
     * <p>Nothing holds the format below the floor. The brokers write that format already, so the previous release must find it here after
     * a rollback.
     */
    List<MachineRecord> automatic() {
        Map<Feature, Integer> raised = new EnumMap<>(Feature.class);
        if (!levels.recordsFloor()) {
            raised.put(Feature.FORMAT, FormatGate.FLOOR);
        }
        if (registered.isEmpty() || registered.values().stream().anyMatch(FeatureSupport::holdsLevels)) {
            return records(raised);
        }
        for (Feature feature : Feature.values()) {
            for (int level = levels.level(feature) + 1; level <= feature.highest(); level++) {
                if (obstacle(feature, level) == null) {
                    raised.put(feature, level);
                }
            }
        }
        return records(raised);
    }

    /** Carries out all updates of the request or none, as Kafka does. */
    Outcome<UpdateFeaturesResponse> update(UpdateFeaturesRequest request) {
        Map<Feature, Integer> raised = new EnumMap<>(Feature.class);
        try {
            for (UpdateFeaturesRequest.Update update : request.featureUpdates()) {
                Feature feature = checked(update);
                if (update.maxVersionLevel() > levels.level(feature)) {
                    raised.put(feature, (int) update.maxVersionLevel());
                }
            }
        } catch (Refusal refusal) {
            return Outcome.read(UpdateFeaturesResponse.builder()
                    .errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build());
        }
        List<UpdateFeaturesResponse.Result> results = request.featureUpdates().stream()
                .map(update -> new UpdateFeaturesResponse.Result(update.feature(), ErrorCode.NONE.code(), null))
                .toList();
        return new Outcome<>(
                request.validateOnly() ? List.of() : records(raised),
                UpdateFeaturesResponse.builder()
                        .errorMessage(null)
                        .results(results)
                        .build());
    }

    private Feature checked(UpdateFeaturesRequest.Update update) {
        Feature feature = Feature.titled(update.feature());
        if (feature == null) {
            throw invalid(
                    update,
                    "Flotilla does not support this feature; it has "
                            + Arrays.stream(Feature.values())
                                    .map(Feature::title)
                                    .toList());
        }
        if (update.upgradeType() < UPGRADE || update.upgradeType() > UNSAFE_DOWNGRADE) {
            throw invalid(update, "Upgrade type " + update.upgradeType() + " is unknown; 1 is an upgrade");
        }
        int level = update.maxVersionLevel();
        int current = levels.level(feature);
        if (level < current) {
            throw invalid(update, "The cluster is at level " + current + ", and Flotilla does not downgrade features");
        }
        if (level > feature.highest()) {
            throw invalid(update, "The metadata leader supports only levels up to " + feature.highest());
        }
        if (level > current) {
            if (update.allowDowngrade() || update.upgradeType() != UPGRADE) {
                throw invalid(
                        update, "The cluster is at level " + current + ", so this is an upgrade, not a downgrade");
            }
            String obstacle = obstacle(feature, level);
            if (obstacle != null) {
                throw invalid(update, obstacle);
            }
        }
        return feature;
    }

    /** Returns why the cluster cannot use a level yet, or null if it can. */
    private @Nullable String obstacle(Feature feature, int level) {
        for (Map.Entry<Integer, FeatureSupport> broker : registered.entrySet()) {
            int highest = broker.getValue().highest(feature);
            if (highest < level) {
                return "Broker %d supports only levels up to %d; upgrade it, or unregister it if it is gone for good"
                        .formatted(broker.getKey(), highest);
            }
        }
        return unknown.isEmpty()
                ? null
                : "Broker %d has not registered yet and may run an older release; try again when it is ready"
                        .formatted(unknown.first());
    }

    private List<MachineRecord> records(Map<Feature, Integer> raised) {
        return raised.isEmpty()
                ? List.of()
                : List.of(RecordType.encode(levels.with(raised).toRecord()));
    }

    private static Refusal invalid(UpdateFeaturesRequest.Update update, String reason) {
        return new Refusal(
                ErrorCode.INVALID_UPDATE_VERSION,
                "Invalid update version %d for feature %s. %s."
                        .formatted(update.maxVersionLevel(), update.feature(), reason));
    }
}
