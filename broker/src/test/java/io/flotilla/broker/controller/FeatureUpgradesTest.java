package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterFeaturesRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesRequest.Update;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** When feature levels rise, and who may join afterwards. Brokers 0 to 2 vote; broker 0 leads. */
class FeatureUpgradesTest {
    private static final FeatureSupport OLD =
            new FeatureSupport(TreePMap.singleton("flotilla.version", FormatGate.FLOOR), false);
    private static final FeatureSupport NEW = FeatureSupport.ofThisRelease(false);
    private static final FeatureSupport HOLDING = FeatureSupport.ofThisRelease(true);
    private static final int HIGHEST = Feature.FORMAT.highest();
    private static final FeatureLevels AT_FLOOR = FeatureLevels.INITIAL.with(Map.of(Feature.FORMAT, FormatGate.FLOOR));
    private static final Update RAISE = update("flotilla.version", HIGHEST, 1);

    private final Controllers controller =
            new Controllers(Map.of("controller.quorum.voters", "0@127.0.0.1:9092,1@b:1,2@c:1"));
    private long incarnation;

    @Test
    void aNewClusterRisesWithTheRegistrationOfItsLastVoter() {
        start(NEW, NEW);
        assertThat(levels()).as("broker 2 may be old").isEqualTo(AT_FLOOR);
        assertThat(refusal(RAISE)).contains("Broker 2 has not registered yet");

        register(2, NEW);
        assertThat(levels().areHighest()).isTrue();
        assertThat(levels().epoch()).isEqualTo(2);

        register(2, NEW);
        assertThat(levelsAfterAutomaticUpgrade().epoch()).isEqualTo(2);
    }

    @Test
    void anOldBrokerKeepsTheLevelsDownUntilItIsUpgraded() {
        start(NEW, OLD, NEW);
        assertThat(levelsAfterAutomaticUpgrade()).isEqualTo(AT_FLOOR);
        assertThat(refusal(RAISE)).contains("Broker 1 supports only levels up to " + FormatGate.FLOOR);

        register(1, NEW);
        assertThat(levels().formatVersion()).isEqualTo(HIGHEST);
    }

    @Test
    void anOldBrokerThatIsDownCountsUntilItIsUnregistered() {
        register(3, OLD);
        controller.live.disconnected(3);
        start(NEW, NEW, NEW);
        assertThat(levelsAfterAutomaticUpgrade()).isEqualTo(AT_FLOOR);

        controller.run(machine -> machine.unregisterBroker(new UnregisterBrokerRequest(3)));
        assertThat(levelsAfterAutomaticUpgrade().formatVersion()).isEqualTo(HIGHEST);
    }

    @Test
    void oneBrokerHoldsTheLevelsOfAllUntilAnOperatorRaisesThem() {
        start(NEW, HOLDING, NEW);
        assertThat(levelsAfterAutomaticUpgrade()).isEqualTo(AT_FLOOR);

        assertThat(ask(true, RAISE).errorCode()).isZero();
        assertThat(levels()).as("after a dry run").isEqualTo(AT_FLOOR);

        assertThat(ask(false, RAISE).results())
                .containsExactly(new UpdateFeaturesResponse.Result("flotilla.version", (short) 0, null));
        assertThat(levels().formatVersion()).isEqualTo(HIGHEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void theLeaderOfAnOldClusterRecordsTheFloorDespiteHoldsAndOldRegistrations(int stored) {
        List<Message> history = new ArrayList<>();
        history.add(ClusterIdRecord.builder().clusterId("old").build());
        history.add(ClusterBrokerRecord.builder()
                .brokerId(1)
                .host("b")
                .port(1)
                .holdsLevels(true)
                .build());
        if (stored > 1) {
            history.add(
                    FeatureLevels.INITIAL.with(Map.of(Feature.FORMAT, stored)).toRecord());
        }
        controller.run(machine ->
                new Outcome<>(history.stream().map(RecordType::encode).toList(), ""));
        assertThat(levels().formatVersion()).isEqualTo(FormatGate.FLOOR);

        controller.machine.loaded();
        controller.runTimer();

        assertThat(levels().finalized()).isEqualTo(AT_FLOOR.finalized());
    }

    @Test
    void aBrokerBelowTheFloorCannotFoundACluster() {
        assertThat(register(0, FeatureSupport.NONE).errorMessage())
                .contains("Broker 0 is too old", "flotilla.version=" + FormatGate.FLOOR, "only levels up to 1");
    }

    @Test
    void anUpdateToThePresentLevelsWritesNothingThatAnOldBrokerCannotRead() {
        start(NEW, OLD, NEW);
        int records = controller.log.size();
        UpdateFeaturesResponse response =
                ask(false, update("flotilla.version", FormatGate.FLOOR, 1), update("metadata.version", 30, 1));
        assertThat(response.errorCode()).isZero();
        assertThat(controller.log).hasSize(records);
    }

    @Test
    void aBrokerThatRollsBackCountsAsOldFromTheMomentItIsHeard() {
        start(HOLDING, HOLDING, HOLDING);
        controller.live.connected(1, ++incarnation);
        assertThat(refusal(RAISE)).contains("Broker 1 has not registered yet");

        register(1, OLD);
        assertThat(refusal(RAISE)).contains("Broker 1 supports only levels up to " + FormatGate.FLOOR);
    }

    @Test
    void aBrokerThatAnOldLeaderRecordedAddsItsLevelsWithoutARestart() {
        start(NEW, NEW, OLD);
        controller.run(machine -> machine.registerBroker(registration(2, NEW)));
        assertThat(levels().formatVersion()).isEqualTo(HIGHEST);
    }

    @Test
    void aBrokerThatIsTooOldIsRefusedWithTheReason() {
        start(NEW, NEW, NEW);
        RegisterBrokerResponse response = register(3, OLD);
        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(response.errorMessage())
                .contains(
                        "Broker 3 is too old", "flotilla.version=" + HIGHEST, "only levels up to " + FormatGate.FLOOR);
        assertThat(controller.image().brokers()).doesNotContainKey(3);
    }

    @ParameterizedTest
    @CsvSource({
        "flotilla.version, 1, 1, does not downgrade",
        "flotilla.version, 1, 3, does not downgrade",
        "flotilla.version, -1, 2, does not downgrade",
        "flotilla.version, 99, 1, only levels up to",
        "flotilla.version, 2, 7, Upgrade type 7 is unknown",
        "metadata.version, 29, 2, does not downgrade",
        "no.such.version, 1, 1, does not support this feature"
    })
    void badUpdatesAreRefused(String feature, int level, int type, String reason) {
        start(NEW, NEW, NEW);
        FeatureLevels before = levels();
        assertThat(refusal(update(feature, level, type))).contains(feature, reason);
        assertThat(levels()).isEqualTo(before);
    }

    @Test
    void oneBadUpdateFailsTheWholeRequest() {
        start(HOLDING, HOLDING, HOLDING);
        assertThat(refusal(RAISE, update("no.such.version", 1, 1))).contains("no.such.version");
        assertThat(refusal(update("flotilla.version", HIGHEST, 2))).contains("not a downgrade");
        assertThat(levels()).isEqualTo(AT_FLOOR);
    }

    @ParameterizedTest
    @CsvSource({"flotilla.version, 99", "no.such.version, 1"})
    void thisReleaseStopsReadingAtALevelThatItDoesNotKnow(String feature, short level) {
        ClusterFeaturesRecord newer =
                new ClusterFeaturesRecord(5, List.of(new ClusterFeaturesRecord.Level(feature, level)));
        assertThatThrownBy(() -> controller.run(machine -> new Outcome<>(List.of(RecordType.encode(newer)), "")))
                .hasMessageContainingAll("too old", feature + "=" + level, "install a newer release");
    }

    private void start(FeatureSupport... brokers) {
        for (int id = 0; id < brokers.length; id++) {
            register(id, brokers[id]);
        }
    }

    /** Starts a new process of a broker. */
    private RegisterBrokerResponse register(int id, FeatureSupport support) {
        controller.live.connected(id, ++incarnation);
        return controller.run(machine -> machine.registerBroker(registration(id, support)));
    }

    private RegisterBrokerRequest registration(int id, FeatureSupport support) {
        return RegisterBrokerRequest.builder()
                .brokerId(id)
                .incarnation(incarnation)
                .host("host-" + id)
                .port(9092)
                .features(support.toList(RegisterBrokerRequest.Feature::new))
                .holdsLevels(support.holdsLevels())
                .build();
    }

    private FeatureLevels levels() {
        return controller.image().features();
    }

    private FeatureLevels levelsAfterAutomaticUpgrade() {
        controller.run(ClusterController::upgradeFeatures);
        return levels();
    }

    private static Update update(String feature, int level, int type) {
        return new Update(feature, (short) level, false, (byte) type);
    }

    private UpdateFeaturesResponse ask(boolean dryRun, Update... updates) {
        return controller.run(
                machine -> machine.updateFeatures(new UpdateFeaturesRequest(1000, List.of(updates), dryRun)));
    }

    private String refusal(Update... updates) {
        UpdateFeaturesResponse response = ask(false, updates);
        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        return response.errorMessage();
    }
}
