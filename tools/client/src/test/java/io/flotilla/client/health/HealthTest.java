package io.flotilla.client.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.admin.ClusterState.Disk;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.admin.ClusterState.Presence;
import io.flotilla.client.admin.DiskForecast;
import io.flotilla.client.admin.Reachability;
import io.flotilla.client.admin.Takeover;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.client.mirror.MirrorAnswers;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeBackupResponse.Alert;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.RegistryLimit;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.StrayLogs;
import io.flotilla.wire.message.DescribeMemoryResponse.Problem;
import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Findings and stop checks for a cluster of four brokers, of which 1, 2 and 3 vote on the metadata. */
class HealthTest {
    private final List<Problem> memory = new ArrayList<>();
    private final List<Takeover> takeovers = new ArrayList<>();
    private final List<Disk> disks = new ArrayList<>();
    private final List<Replica> reports = new ArrayList<>();
    private final List<IcebergTable> tables = new ArrayList<>();
    private final List<Alert> backupAlerts = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();
    private final List<Integer> down = new ArrayList<>();
    private final Map<Integer, String> storeProblems = new HashMap<>();
    private final List<DescribeBrokerStatusResponse.Problem> unfit = new ArrayList<>();

    /** Connections that fail: 12 stands for the one from broker 1 to broker 2. */
    private final List<Integer> blocked = new ArrayList<>();

    private final List<StrayLogs> strays = new ArrayList<>();
    private final Map<Integer, List<RegistryLimit>> registryLimits = new HashMap<>();
    private String clockProblem = "";
    private int metadataDiffersFrom = -1;
    private Presence absence = Presence.DOWN;
    private Partition metadata = new Partition("metadata", 1, ids("123"), ids("123"), List.of(), List.of(), 1);

    private final List<Link> mirrors = new ArrayList<>();

    @Test
    void backupAlertsBecomeOneFindingPerKnownKind() {
        Stream.of("BACKUP_BEHIND", "BACKUP_BEHIND", "OF_A_LATER_RELEASE", "TIERED_RECORDS_LOST")
                .forEach(kind -> backupAlerts.add(new Alert(kind, "orders-0", "why", 0)));
        assertThat(kinds(partition(1, "123", "123", 1))).containsExactly(Kind.TIERED_RECORDS_LOST, Kind.BACKUP_BEHIND);
    }

    @Test
    void eachRestoreGetsAFindingForItsPartitionsAndAnHourOneForTheState() {
        for (long restoredMs : List.of(10_000L, 30_000L)) {
            backupAlerts.add(new Alert("HISTORY_SUPERSEDED", "orders-0", "why", restoredMs));
            backupAlerts.add(new Alert("HISTORY_SUPERSEDED", "orders-1", "why", restoredMs + 900));
            backupAlerts.add(new Alert("HISTORY_SUPERSEDED", "", "why", restoredMs));
        }
        assertThat(kinds(partition(1, "123", "123", 1))).hasSize(3).containsOnly(Kind.HISTORY_SUPERSEDED);
    }

    @Test
    void aTableIsReportedWhileDelayedAndForAWhileAfterAGapOrAnErrorRow() {
        tables.add(new IcebergTable("old", "lake.old", 5L, 1_000L, 3L, 90_000_000L, null, 2L, 4_000_000L, null));
        assertThat(kinds(partition(1, "123", "123", 1))).isEmpty();
        tables.add(new IcebergTable(
                "orders", "lake.orders", null, null, 3L, 1_000L, "Connection refused", 2L, 1_000L, "Forbidden"));
        assertThat(kinds(partition(1, "123", "123", 1)))
                .containsExactly(Kind.TABLE_DELAYED, Kind.TABLE_GAP, Kind.TABLE_ERROR_ROWS, Kind.TABLE_UPKEEP_DELAYED);
    }

    @Test
    void aMoveIsHealthyAtEveryStep() {
        for (String inSync : List.of("123", "1234", "234")) {
            Health health = Health.of(cluster(moving(inSync)));
            assertThat(health.findings()).extracting(Finding::kind).containsExactly(Kind.MOVING);
            assertThat(health.status()).isEqualTo(Health.Status.HEALTHY);
        }
    }

    @Test
    void theWorstFindingComesFirstAndDecides() {
        assertThat(Health.of(cluster(partition(1, "123", "12", 1))).status()).isEqualTo(Health.Status.DEGRADED);
        assertThat(kinds(partition(1, "123", "12", 3))).containsExactly(Kind.BELOW_MIN_IN_SYNC, Kind.UNDER_REPLICATED);
        assertThat(kinds(partition(-1, "123", "", 1))).containsExactly(Kind.LEADERLESS);
        assertThat(Health.of(cluster(partition(-1, "123", "", 1))).status()).isEqualTo(Health.Status.CRITICAL);
    }

    @Test
    void theMetadataIsNotCountedAsAPartition() {
        metadata = new Partition("metadata", 1, ids("123"), ids("12"), List.of(), List.of(), 1);
        assertThat(Health.of(cluster(partition(1, "123", "12", 1)))
                        .findings()
                        .get(0)
                        .message())
                .isEqualTo("Under-replicated: 1 partition and the cluster metadata");
        assertThat(Health.of(cluster()).findings().get(0).message())
                .isEqualTo("Under-replicated: the cluster metadata");
    }

    @Test
    void aDecommissionIsAdvisedOnlyWhereEnoughBrokersRemain() {
        down.add(4);
        assertThat(Health.of(cluster(partition(1, "123", "123", 1)))
                        .findings()
                        .get(0)
                        .advice())
                .isEqualTo("Start it, or remove it with `flotilla broker decommission 4`.");
        assertThat(Health.of(cluster(partition(1, "1234", "123", 1)))
                        .findings()
                        .get(0)
                        .advice())
                .contains("add a broker first");
        down.add(3);
        assertThat(Health.of(cluster()).findings())
                .allMatch(finding -> finding.advice().contains("add a broker first"));
    }

    @Test
    void aStoreThatIsAwayIsNamedWithItsReason() {
        storeProblems.put(1, "connection refused");
        Health health = Health.of(cluster());
        assertThat(health.findings())
                .extracting(Finding::message)
                .containsExactly("Broker 1 cannot use the object store: connection refused");
        assertThat(health.status()).isEqualTo(Health.Status.DEGRADED);
    }

    @Test
    void aStoreOutageIsOneFindingForAllBrokers() {
        storeProblems.putAll(Map.of(2, "refused", 4, "refused"));
        assertThat(Health.of(cluster()).findings())
                .extracting(Finding::message)
                .containsExactly("Brokers 2, 4 cannot use the object store: refused");
        storeProblems.put(3, "timed out");
        assertThat(Health.of(cluster()).findings())
                .extracting(Finding::message)
                .containsExactly("Brokers 2, 3, 4 cannot use the object store; broker 2 reports: refused");
    }

    @Test
    void aSlowDiskHidesNoOtherFinding() {
        disks.add(new Disk("/slow", false, true, false, 100, 9, DiskForecast.UNKNOWN, 0, ""));
        assertThat(kinds()).containsExactly(Kind.DISK_FILLING, Kind.DISK_SLOW);
    }

    @Test
    void onlyFullStoredStateIsCriticalAmongMemoryProblems() {
        memory.add(new Problem("groups", true, true, "", "", List.of()));
        memory.add(new Problem("fetches", true, false, "", "", List.of()));
        memory.add(new Problem("transactional_ids", false, true, "", "", List.of()));
        memory.add(new Problem("metadata", false, false, "", "", List.of()));
        assertThat(kinds())
                .containsExactly(
                        Kind.COORDINATOR_FULL, Kind.MEMORY_FULL, Kind.MEMORY_FILLING, Kind.COORDINATOR_FILLING);
    }

    @Test
    void coordinatorsThatWaitForHeapAreCritical() {
        memory.add(new Problem("groups", true, true, "", "", List.of("__consumer_offsets-7")));
        assertThat(kinds()).containsExactly(Kind.COORDINATOR_WAITING);
    }

    @Test
    void aBrokerMayNotStopIfAnotherCouldNotLoadItsCoordinators() {
        takeovers.addAll(List.of(new Takeover(1, 2, 100, 100), new Takeover(2, 3, 101, 100)));
        assertThat(StopCheck.of(cluster(), 1).safe()).isTrue();
        assertThat(StopCheck.of(cluster(), 2).safe()).isFalse();
        assertThat(StopCheck.of(cluster(), 2).shortfalls())
                .singleElement()
                .asString()
                .startsWith("Broker 3 would load");
    }

    @Test
    void aCordonIsShown() {
        disks.add(new Disk("/old", false, false, true, 100, 90, DiskForecast.UNKNOWN, 0, ""));

        assertThat(kinds()).containsExactly(Kind.DISK_CORDONED);
        assertThat(Health.of(cluster()).findings().get(0).message()).contains("/old");
    }

    @Test
    void failingMovesAreReportedWithTheirCause() {
        disks.add(new Disk("/added", false, false, false, 100, 90, DiskForecast.UNKNOWN, 3, "No space left on device"));

        assertThat(kinds()).containsExactly(Kind.DISK_MOVE_FAILING);
        assertThat(Health.of(cluster()).findings().get(0).message()).contains("/added", "3 moves", "No space left");
    }

    @Test
    void disksAreFullWhenTheBrokerSaysSo() {
        disks.addAll(List.of(
                new Disk("/fine", false, false, false, 100, 10, DiskForecast.UNKNOWN, 0, ""),
                new Disk("/unknown", false, false, false, -1, -1, DiskForecast.UNKNOWN, 0, ""),
                new Disk("/filling", false, false, false, 100, 9, DiskForecast.UNKNOWN, 0, ""),
                new Disk("/full", false, false, false, 100, 50, DiskForecast.UNKNOWN, 0, ""),
                new Disk("/failed", true, false, false, -1, -1, DiskForecast.UNKNOWN, 0, "")));
        reports.add(open().problem(ReplicaCodes.shortOfSpace("/full")).build());

        assertThat(Health.of(cluster()).findings())
                .extracting(Finding::message)
                .containsExactly(
                        "Log directory /full of broker 1 has 50 B of 100 B free and refuses new records",
                        "Log directory /failed of broker 1 has failed",
                        "Log directory /filling of broker 1 has 9 B of 100 B free");
    }

    @Test
    void aReplicaOnAFullDiskCannotStandInForAStoppedBroker() {
        disks.add(new Disk("/full", false, false, false, 1 << 30, 100 << 20, DiskForecast.UNKNOWN, 0, ""));
        reports.add(open().problem(ReplicaCodes.shortOfSpace("/full")).build());
        assertThat(stoppable(partition(2, "123", "123", 1))).containsExactly(1, 4);

        disks.set(0, new Disk("/full", false, false, false, 1 << 30, 0, DiskForecast.UNKNOWN, 0, ""));
        assertThat(StopCheck.of(cluster(), 1).safe())
                .as("without space to restart")
                .isFalse();
    }

    @Test
    void aForecastIsAdviceAndReachesOnlySoFarAhead() {
        var growing = List.of(new DescribeBrokerStatusResponse.TopicGrowth("logs", 60 << 20));
        for (long spareBytes : List.of(600L << 20, 600L << 30)) {
            var trend = new DescribeBrokerStatusResponse.DiskTrend("/data", 60_000, 60 << 20, spareBytes, growing, 0);
            disks.add(new Disk("/data", false, false, false, spareBytes, spareBytes, new DiskForecast(trend), 0, ""));
        }

        Health health = Health.of(cluster());
        assertThat(health.status()).isEqualTo(Health.Status.HEALTHY);
        assertThat(health.findings()).hasSize(1);
        assertThat(health.findings().get(0).message()).contains("which lasts about 10", "growing: logs (1", "MiB/s)");
    }

    @Test
    void aForecastBlamesTopicsOnlyIfTheyExplainTheGrowth() {
        var growing = List.of(new DescribeBrokerStatusResponse.TopicGrowth("logs", 6 << 20));
        for (long otherBytes : List.of(594L << 20, 60L << 20)) {
            var trend = new DescribeBrokerStatusResponse.DiskTrend(
                    "/data", 60_000, 600 << 20, 1L << 30, growing, otherBytes);
            disks.add(new Disk("/data", false, false, false, 2L << 30, 1L << 30, new DiskForecast(trend), 0, ""));
        }

        assertThat(Health.of(cluster()).findings())
                .extracting(finding -> finding.message() + " " + finding.advice())
                .satisfiesExactlyInAnyOrder(
                        others -> assertThat(others)
                                .contains(
                                        "other files (9.9 MiB/s)",
                                        "topics do not explain the growth",
                                        "what else writes")
                                .doesNotContain("logs", "retention"),
                        topics -> assertThat(topics)
                                .contains("growing: logs", "retention")
                                .doesNotContain("other files"));
    }

    @Test
    void replicasReportOldTransactionsCorruptionAndStops() {
        reports.add(open().leading(true).txnAgeMs(60_000).build());
        assertThat(kinds()).isEmpty();

        reports.add(open().leading(true).txnAgeMs(16 * 60_000).build());
        reports.add(open().loss("offsets 3 to 7").build());
        reports.add(open().state(ReplicaCodes.STOPPED).build());
        assertThat(kinds()).containsExactly(Kind.RECORDS_CORRUPT, Kind.REPLICAS_STOPPED, Kind.TRANSACTION_STUCK);
    }

    @Test
    void aReplicaThatRefusesItsLeaderIsReported() {
        reports.add(open().forgetful(true).rolledBack(true).build());
        assertThat(kinds()).isEmpty();

        reports.add(open().forgetful(true).rolledBack(true).diverged(true).build());
        assertThat(kinds()).containsExactly(Kind.REPLICAS_DIVERGED);
    }

    @Test
    void aBrokerCanStopIfEveryPartitionStaysWritable() {
        assertThat(stoppable(partition(1, "123", "123", 2))).containsExactly(1, 2, 3, 4);
        assertThat(stoppable(partition(1, "123", "12", 1))).containsExactly(3, 4);
        assertThat(stoppable(partition(1, "123", "123", 3))).containsExactly(4);
        assertThat(stoppable(partition(1, "12", "12", 1))).containsExactly(3, 4);
        assertThat(stoppable(partition(-1, "234", "", 1))).containsExactly(1);
    }

    @Test
    void aMoveNeedsBothMajoritiesOnceItsNewReplicaHasCaughtUp() {
        assertThat(stoppable(moving("123"))).containsExactly(1, 2, 3, 4);
        assertThat(stoppable(moving("124"))).containsExactly(3);
    }

    @Test
    void theMetadataCountsAndSoDoesWhatCouldNotBeRead() {
        metadata = new Partition("metadata", 1, ids("123"), ids("13"), List.of(), List.of(), 1);
        assertThat(stoppable()).containsExactly(2, 4);

        unread.add("broker 3");
        assertThat(stoppable()).isEmpty();
    }

    @Test
    void namesWhatKeepsAMirrorFromCopying() {
        mirrors.add(MirrorAnswers.link(MirrorAnswers.orders(
                        0,
                        3,
                        MirrorAnswers.copying(0, 5, 5),
                        MirrorAnswers.copying(1, 5, 5).state((byte) 3),
                        MirrorAnswers.copying(2, 5, 5).state((byte) 4)))
                .coordinating(true)
                .problem("the password is wrong")
                .build());

        Health health = Health.of(cluster());

        assertThat(health.status()).isEqualTo(Health.Status.DEGRADED);
        assertThat(health.findings())
                .containsExactly(
                        new Finding(
                                Kind.MIRROR_STOPPED,
                                "Mirror link old has stopped copying: 1 partition",
                                List.of("orders-2")),
                        new Finding(
                                Kind.MIRROR_SOURCE_UNAVAILABLE,
                                "Mirror link old cannot read from its source: 1 partition",
                                List.of("orders-1")),
                        new Finding(Kind.MIRROR_LINK_FAILING, "Mirror link old is failing: the password is wrong"));
        assertThat(stoppable()).isNotEmpty();
    }

    @Test
    void aPausedOrDeletedLinkIsNoFault() {
        mirrors.add(MirrorAnswers.link().paused(true).problem("earlier").build());
        mirrors.add(MirrorAnswers.link()
                .name("gone")
                .deleted(true)
                .problem("earlier")
                .build());

        assertThat(kinds()).containsExactly(Kind.MIRROR_PAUSED);
    }

    @Test
    void aBrokenLinkIsNamedOnceAndWithItsDirection() {
        blocked.add(21);
        assertThat(messages())
                .containsExactly("Broken link: broker 2 cannot reach broker 1, but the opposite direction works");
        blocked.add(12);
        assertThat(messages())
                .containsExactly("Broken link: broker 1 and broker 2 are running, but cannot reach each other");
        blocked.addAll(List.of(23, 32, 24, 42));
        assertThat(messages()).containsExactly("Broker 2 is running, but cut off from brokers 1, 3 and 4");
    }

    @Test
    void theBrokerBetweenTheEndsOfABrokenLinkCannotStop() {
        blocked.add(23);
        assertThat(stoppable(partition(1, "123", "123", 1))).containsExactly(2, 3, 4);
    }

    @Test
    void aSilentMajorityMayBeRunningAndLeading() {
        down.addAll(ids("23"));
        absence = Presence.SILENT;
        metadata = new Partition("metadata", -1, ids("123"), List.of(), List.of(), List.of(), 1);
        assertThat(Health.of(cluster(partition(-1, "123", "", 1))).findings())
                .hasSize(4)
                .allSatisfy(finding ->
                        assertThat(finding.message()).containsAnyOf("that this check can reach", "down or unreachable"))
                .noneMatch(finding -> finding.advice().startsWith("Start"));
    }

    @Test
    void anUnfitBrokerDegradesTheClusterOnlyWhileTheCauseLasts() {
        unfit.add(new DescribeBrokerStatusResponse.Problem("disk_hanging", "/data hangs", false));
        assertThat(messages()).containsExactly("Broker 1 is unfit to lead: /data hangs");
        assertThat(Health.of(cluster()).status()).isEqualTo(Health.Status.DEGRADED);
        unfit.set(0, new DescribeBrokerStatusResponse.Problem("disk_hanging", "/data hangs", true));
        assertThat(kinds()).containsExactly(Kind.BROKER_RECOVERING);
        assertThat(Health.of(cluster()).status()).isEqualTo(Health.Status.HEALTHY);
    }

    @Test
    void aWrongClockIsReportedOnceWhetherOrNotItsBrokerLeads() {
        clockProblem = "the clock of broker 1 is 15 s ahead";
        assertThat(kinds()).containsExactly(Kind.CLOCK_SKEW);
        unfit.add(new DescribeBrokerStatusResponse.Problem("clock_skew", clockProblem, false));
        assertThat(messages()).containsExactly("Broker 1 is unfit to lead: " + clockProblem);
    }

    @Test
    void metadataThatDiffersDegradesTheCluster() {
        metadataDiffersFrom = 0;

        assertThat(messages()).containsExactly("The cluster metadata of broker 1 differs from that of broker 0");
        assertThat(Health.of(cluster()).status()).isEqualTo(Health.Status.DEGRADED);
    }

    @Test
    void strayLogsAreAdviceWithTheirSizeAndACommand() {
        strays.add(new StrayLogs("/data", 1, 2_048, List.of("a-0.x-stray")));
        strays.add(new StrayLogs("/it's data", 9, 4_096, List.of("b-0.x-stray", "b-1.x-stray")));
        Health health = Health.of(cluster());

        assertThat(health.status()).isEqualTo(Health.Status.HEALTHY);
        assertThat(messages())
                .containsExactly(
                        "Log directory /data of broker 1 holds 2.0 KiB in 1 stray log: a-0.x-stray",
                        "Log directory /it's data of broker 1 holds 4.0 KiB in 9 stray logs: b-0.x-stray, b-1.x-stray and smaller ones");
        assertThat(health.findings().get(0).advice()).contains("may be the only copy", "`rm -r /data/*-stray`");
        assertThat(health.findings().get(1).advice()).contains("`rm -r '/it'\\''s data'/*-stray`");
    }

    @Test
    void eachLimitOfTheRegistryIsOneFindingFromTheFullestBroker() {
        registryLimits.put(1, List.of(new RegistryLimit("max", "versions", 40, 50, "a-value", 38)));
        registryLimits.put(
                2,
                List.of(
                        new RegistryLimit("max", "versions", 40, 40, "a-value", 38),
                        new RegistryLimit("max", "settings", 32, 40, "", 0),
                        new RegistryLimit("bytes", "bytes of text", 900, 999, "", 700)));

        assertThat(Health.of(cluster()).status()).isEqualTo(Health.Status.DEGRADED);
        assertThat(messages())
                .containsExactly(
                        "The schema registry is nearly full: it holds 900 of at most 999 bytes of text; the largest subject, which you may not read, has 700",
                        "The schema registry is nearly full: it holds 32 of at most 40 settings",
                        "The schema registry is full: it holds 40 of at most 40 versions; the largest subject, a-value, has 38");
    }

    private List<String> messages() {
        return Health.of(cluster()).findings().stream().map(Finding::message).toList();
    }

    private Reachability links() {
        Reachability links = new Reachability(new TreeMap<>());
        for (int from : ids("1234")) {
            links.reports()
                    .put(
                            from,
                            ids("1234").stream()
                                    .filter(to -> to != from)
                                    .map(to -> new DescribeBrokerStatusResponse.Link(
                                            to, connects(from, to) && connects(to, from), connects(from, to)))
                                    .toList());
        }
        links.reports().keySet().removeAll(down);
        return links;
    }

    private boolean connects(int from, int to) {
        return !down.contains(to) && !blocked.contains(10 * from + to);
    }

    private List<Kind> kinds(Partition... partitions) {
        return Health.of(cluster(partitions)).findings().stream()
                .map(Finding::kind)
                .toList();
    }

    private List<Integer> stoppable(Partition... partitions) {
        return Stream.of(1, 2, 3, 4)
                .filter(id -> StopCheck.of(cluster(partitions), id).safe())
                .toList();
    }

    private ClusterState cluster(Partition... partitions) {
        List<Broker> brokers = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> new Broker(
                        id,
                        new HostPort("broker", id),
                        down.contains(id) ? absence : Presence.ANSWERS,
                        DescribeBrokerStatusResponse.builder()
                                .problems(id == 1 ? unfit : List.of())
                                .clockProblem(id == 1 ? clockProblem : "")
                                .metadataDiffersFrom(id == 1 ? metadataDiffersFrom : -1)
                                .strayLogs(id == 1 ? strays : List.of())
                                .registryLimits(registryLimits.getOrDefault(id, List.of()))
                                .build(),
                        id == 1 ? disks : List.of(),
                        id == 1 ? reports : List.of(),
                        id == 1 ? backupAlerts : List.of(),
                        storeProblems.get(id)))
                .toList();
        return new ClusterState(
                "id",
                Optional.empty(),
                brokers,
                links(),
                metadata,
                List.of(partitions),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                memory,
                takeovers,
                mirrors,
                tables,
                List.of(),
                unread);
    }

    private static Replica.Builder open() {
        return Replica.builder().topic("orders").state(ReplicaCodes.OPEN);
    }

    private static Partition partition(int leader, String replicas, String inSync, int minInSync) {
        return new Partition("orders-0", leader, ids(replicas), ids(inSync), List.of(), List.of(), minInSync);
    }

    /** A partition that moves from broker 1 to broker 4. */
    private static Partition moving(String inSync) {
        return new Partition("orders-0", 2, ids("1234"), ids(inSync), ids("4"), ids("1"), 1);
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }
}
