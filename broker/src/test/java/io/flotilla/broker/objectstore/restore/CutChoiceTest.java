package io.flotilla.broker.objectstore.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.PackedCut;
import io.flotilla.broker.objectstore.read.TestStore;
import io.flotilla.broker.replica.RestoreRules;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class CutChoiceTest {
    private static final UUID BACKUP = new UUID(9, 9);
    private static final UUID SALES = new UUID(1, 1);
    private static final UUID BILLING = new UUID(1, 2);
    private static final Principal ALICE = Principal.user("alice");
    private static final long FRESH_MS = 500;
    private static final long KEPT_MS = 10_000;

    private final TestMetadata metadata = new TestMetadata();
    private final ObjectStore store = new TestStore(new TestLoop());
    private Permissions permissions = Permissions.ALL;
    private String otherTopic = "billing";
    private long nowMs = 3_000;

    CutChoiceTest() {
        metadata.setFormatVersion(FormatGate.CUT_HISTORY.since());
    }

    private void keep(String clusterId, UUID backupId, long takenMs, boolean withMirror) throws IOException {
        var mark = new SavedCut.Partition(0, 5, 5, 1, false);
        SavedCut cut = SavedCut.builder()
                .takenMs(takenMs)
                .freshUntilMs(takenMs + FRESH_MS)
                .keptUntilMs(takenMs + KEPT_MS)
                .topics(List.of(
                        new SavedCut.Topic(SALES, true, List.of(mark)),
                        new SavedCut.Topic(BILLING, !withMirror, withMirror ? List.of() : List.of(mark))))
                .offsets(List.of(
                        new SavedCut.Offset("sales", SALES, 0, 1, "", false),
                        new SavedCut.Offset("sales-audit", BILLING, 0, 2, "", false),
                        new SavedCut.Offset("sales-audit", SALES, 0, 2, "", false),
                        new SavedCut.Offset("billing", SALES, 0, 3, "", false)))
                .build();
        new CutHistory(store, clusterId, backupId)
                .save(
                        new PackedCut(cut, List.of()),
                        Map.of(
                                SALES,
                                        SavedTopic.builder()
                                                .name("sales")
                                                .partitions(2)
                                                .build(),
                                BILLING,
                                        SavedTopic.builder()
                                                .name(otherTopic)
                                                .partitions(1)
                                                .mirror(withMirror)
                                                .build()));
    }

    private static DescribeCutRequest.Builder until(long untilMs) {
        return DescribeCutRequest.builder().clusterId("lost").backupId(BACKUP).untilMs(untilMs);
    }

    private DescribeCutResponse choose(DescribeCutRequest.Builder request) throws IOException {
        CutChoice choice = new CutChoice(metadata.image(), new RestoreRights(permissions), request.build(), nowMs);
        choice.check();
        return choice.read(store, RestoreRules.RESTORES);
    }

    @Test
    void theLastCutAtOrBeforeTheTimeCounts() throws IOException {
        assertThatThrownBy(() -> choose(until(1_000))).hasMessageContaining("no earlier cuts");
        keep("lost", BACKUP, 1_000, false);
        keep("lost", BACKUP, 1_200, false);

        assertThat(choose(until(1_199)).cutMs()).isEqualTo(1_000);
        assertThat(choose(until(1_200)).cutMs()).isEqualTo(1_200);
        assertThatThrownBy(() -> choose(until(999))).hasMessageContaining("oldest is from 1970-01-01T00:00:01Z");
    }

    @Test
    void anOldCutNeedsConsent() throws IOException {
        keep("lost", BACKUP, 1_000, false);

        assertThat(choose(until(1_000 + FRESH_MS)).old()).isFalse();
        assertThatThrownBy(() -> choose(until(1_001 + FRESH_MS))).hasMessageContaining("--at-cut");
        assertThat(choose(until(1_001 + FRESH_MS).acceptOld(true)).old()).isTrue();
    }

    @Test
    void aPartitionThatWasAddedAfterTheMarksDoesNotCount() throws IOException {
        keep("lost", BACKUP, 1_000, false);

        assertThat(choose(until(1_000)).topics().getFirst().partitions()).isOne();
    }

    @Test
    void aClusterThatMayHaveOlderBrokersNamesNoCut() throws IOException {
        keep("lost", BACKUP, 1_000, false);
        metadata.setFormatVersion(FormatGate.CUT_HISTORY.since() - 1);

        assertThatThrownBy(() -> choose(until(1_000))).hasMessageContaining("needs format version");
    }

    @Test
    void theEndOfTheDelayBringsAWarning() throws IOException {
        keep("lost", BACKUP, 1_000, false);

        assertThat(choose(until(1_000)).warnings()).noneMatch(warning -> warning.contains("still runs"));
        nowMs = KEPT_MS + 1;
        assertThat(choose(until(1_000)).warnings()).anyMatch(warning -> warning.contains("still runs"));
    }

    @Test
    void mirrorsStopTheRestoreOfAWholeCluster() throws IOException {
        keep("lost", BACKUP, 1_000, false);
        keep("lost", BACKUP, 1_200, true);

        ChosenCut.read(store, "lost", BACKUP, 1_000, RestoreRules.RESTORES).requireNoMirrors();
        assertThatThrownBy(ChosenCut.read(store, "lost", BACKUP, 1_200, RestoreRules.RESTORES)::requireNoMirrors)
                .hasMessageContaining("had these: billing.");
    }

    /** Alice may describe the topic sales, and the groups whose ids begin so. */
    private void keepForTeam() throws IOException {
        metadata.setClusterId("own");
        keep("own", metadata.image().backupId(), 1_000, false);
        Acls acls = Acls.NONE.plus(describe(ResourceType.TOPIC)).plus(describe(ResourceType.GROUP));
        permissions = new Permissions(
                new Authorizer(Set.of(), false, () -> acls),
                new Requester(ALICE, Groups.NONE, "127.0.0.1"),
                (operation, type, name, group) -> {});
    }

    @Test
    void aHiddenInputRefusesItsGroup() throws IOException {
        keepForTeam();

        assertThatThrownBy(() -> choose(until(1_000).clusterId("").groups(List.of("sales-audit"))))
                .hasMessageContaining("may not describe")
                .hasMessageNotContaining(otherTopic);
    }

    @Test
    void aHiddenStateTopicRefusesItsGroup() throws IOException {
        otherTopic = "sales-sums-changelog";
        keepForTeam();

        assertThatThrownBy(() -> choose(until(1_000).clusterId("").groups(List.of("sales"))))
                .hasMessageContaining("may not describe")
                .hasMessageNotContaining(otherTopic);
    }

    @Test
    void aTeamSeesOnlyItsOwnTopicsAndGroupsInThisCluster() throws IOException {
        otherTopic = "sales-audit-sums-changelog";
        keepForTeam();

        DescribeCutResponse own = choose(until(1_000).clusterId("").groups(List.of("sales")));

        assertThat(own.topics()).map(DescribeCutResponse.Topic::name).containsExactly("sales");
        assertThat(own.offsets()).map(DescribeCutResponse.Offset::offset).containsExactly(1L);
        assertThatThrownBy(() -> choose(until(1_000).clusterId("").groups(List.of("billing"))))
                .hasMessageContaining("DESCRIBE on group 'billing'");
        assertThatThrownBy(() -> choose(until(1_000))).hasMessage(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.message());
    }

    private static Acl describe(ResourceType type) {
        return new Acl(
                new ResourcePattern(type, type == ResourceType.GROUP, "sales"), ALICE, "*", Operation.DESCRIBE, true);
    }
}
