package io.flotilla.itests.soak;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.chaos.DiskFaults;
import io.flotilla.itests.chaos.SlowMachines;
import io.flotilla.itests.chaos.Switch;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.BrokerProcess;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.soak.load.ConsoleLoad;
import io.flotilla.itests.soak.load.Load;
import io.flotilla.itests.soak.load.Login;
import io.flotilla.itests.soak.load.MirrorLoad;
import io.flotilla.itests.soak.load.TokenIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Five secured brokers with small disks, a spare one, their object store and a standby cluster, each on a host of its own. One disk is slow.
 * The store is also the Iceberg catalog.
 */
final class Deployment {
    static final int SPARE_BROKER = 6;

    /** Only this broker's clock can jump, because libfaketime slows every reading of a clock. */
    static final int CLOCK_BROKER = 4;

    private static final int VOTERS = 3;

    /** A voter that stays in the cluster, and that every kind of fault may strike. */
    private static final int SLOW_BROKER = 3;

    private static final long SLOW_BYTES_PER_SECOND = 2_000_000;
    private static final Duration SLOW_SYNC = Duration.ofMillis(10);

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final int DISK_MB = 128;
    private static final String SEGMENT_BYTES = Integer.toString(128 << 10);

    /** Small files and short intervals, so that an hour sees hundreds of what production sees a few of. */
    private static final Map<String, String> QUICK = Map.ofEntries(
            Map.entry("log.segment.bytes", SEGMENT_BYTES),
            Map.entry("offsets.topic.segment.bytes", SEGMENT_BYTES),
            Map.entry("transaction.state.log.segment.bytes", SEGMENT_BYTES),
            Map.entry("transaction.state.log.num.partitions", "3"),
            Map.entry("share.coordinator.state.topic.segment.bytes", SEGMENT_BYTES),
            Map.entry("share.coordinator.state.topic.num.partitions", "3"),
            Map.entry("log.redo.journal.bytes", Integer.toString(4 << 20)),
            Map.entry("log.segment.delete.delay.ms", "1000"),
            Map.entry("log.retention.minutes", "10"),
            Map.entry("log.retention.check.interval.ms", "5000"),
            Map.entry("log.cleaner.backoff.ms", "5000"),
            Map.entry("log.cleaner.delete.retention.ms", "600000"),
            Map.entry("log.scrub.interval.ms", "60000"),
            // A flipped bit is in the page cache at once.
            Map.entry("log.recheck.interval.ms", "0"),
            Map.entry("log.dir.min.free.bytes", "8000000"),
            Map.entry("metadata.log.max.snapshot.interval.ms", "120000"),
            Map.entry("remote.storage.upload.interval.ms", "15000"),
            Map.entry("remote.storage.sweep.interval.ms", "120000"));

    /** Each commit adds a snapshot, which takes heap during every later commit. But every fault also waits for a commit. */
    private static final Map<String, String> ICEBERG =
            Map.of("iceberg.commit.interval.ms", "15000", "iceberg.threads", "1");

    private final Path directory;
    private final Switch network = new Switch(SPARE_BROKER + 1);
    private final Site standbySite = network.sites().get(SPARE_BROKER);
    private final Certificates certificates;
    private final TokenIssuer issuer;
    private final ProcessClock clock;
    private final SeaweedFs store;
    private final ProcessCluster primary;
    private final ProcessCluster standby;
    private final Login admin;
    private final Login app;
    private final Login mirror;
    private final Login standbyAdmin;
    private final Map<Integer, Release> releases = new HashMap<>();

    Deployment(Path directory) throws IOException {
        this.directory = directory;
        certificates = new Certificates(
                directory, network.sites().stream().map(Site::host).toList());
        issuer = new TokenIssuer(directory);
        clock = new ProcessClock(directory.resolve("clock"));
        store = SeaweedFs.start(Files.createDirectory(directory.resolve("store")), Switch.address(0));
        store.createWarehouse();
        primary = ProcessCluster.stopped(withSlowDiskAndClock(SeaweedFs.withCredentials(sites())), VOTERS, directory);
        standby = ProcessCluster.stopped(List.of(standbySite), 1, directory.resolve("standby"));
        for (ProcessCluster cluster : List.of(primary, standby)) {
            cluster.allowForStart(Load.PATIENCE);
            cluster.setJvmOptions("-XX:NativeMemoryTracking=summary");
        }
        admin = login("admin", primary);
        app = login("app", primary);
        mirror = login("mirror", primary);
        standbyAdmin = login("standby-admin", standby);
    }

    private List<Site> withSlowDiskAndClock(List<Site> sites) throws IOException {
        List<Site> all = new ArrayList<>(sites);
        Site slow = SlowMachines.withSlowDisk(
                sites.get(SLOW_BROKER - 1), SLOW_BROKER, directory, SLOW_BYTES_PER_SECOND, SLOW_SYNC);
        all.set(SLOW_BROKER - 1, slow);
        all.set(CLOCK_BROKER - 1, clock.installAt(sites.get(CLOCK_BROKER - 1)));
        return all;
    }

    private Login login(String user, ProcessCluster cluster) throws IOException {
        return Login.create(user, cluster.bootstrap(), certificates.authorityFile(), directory);
    }

    /** Starts the primary cluster on this release and the standby on the present one, and creates users, rights and quotas. */
    void start(Release release) throws IOException {
        for (int id = 1; id <= SPARE_BROKER; id++) {
            DiskFaults.mount(primary.data(id), DISK_MB);
        }
        for (int id = 1; id < SPARE_BROKER; id++) {
            startBroker(id, release);
        }
        Map<String, String> properties = secured(standbySite, standbyAdmin);
        properties.put("metrics.token", BrokerProcess.METRICS_TOKEN);
        mirror.settings()
                .forEach((name, value) -> properties.put("mirror.link." + MirrorLoad.LINK + "." + name, value));
        standby.startBroker(1, Release.PRESENT, properties);
        primary.awaitReady();
        standby.awaitReady();

        admin.retry(
                "acl create --user app --operation all --prefixed --topic app- --group app- --transactional-id app-");
        admin.retry("acl create --user mirror --operation read,describe_configs --prefixed --topic app- --group app-");
        admin.retry("acl create --user mirror --operation describe --cluster --topic __consumer_offsets");
        admin.retry("quota create --default-user producer_byte_rate=1048576 consumer_byte_rate=4194304");
        for (Login user : List.of(app, mirror)) {
            admin.retry("user create --replace --connections keep " + user.name(), user.password() + "\n");
            for (int id : primary.running()) {
                Cli cli = user.cli(sites().get(id - 1).address());
                Await.untilAsserted(() -> cli.out("topic list"));
            }
        }
    }

    void startBroker(int id, Release release) throws IOException {
        Site site = sites().get(id - 1);
        Map<String, String> properties = secured(site, admin);
        properties.putAll(store.brokerProperties("primary"));
        properties.put("console.listener", site.host() + ":" + ConsoleLoad.PORT);
        properties.put("schema.registry.listener", site.host() + ":8081");
        properties.put("sasl.enabled.mechanisms", Login.MECHANISM + "," + TokenIssuer.MECHANISM);
        properties.putAll(issuer.brokerProperties());
        properties.putAll(store.catalogProperties());
        properties.putAll(ICEBERG);
        releases.put(id, release);
        if (!runsPreviousRelease(id)) {
            properties.put("metrics.token", BrokerProcess.METRICS_TOKEN);
        }
        primary.startBroker(id, release, properties);
    }

    boolean runsPreviousRelease(int id) {
        return !releases.getOrDefault(id, Release.PRESENT).equals(Release.PRESENT);
    }

    private Map<String, String> secured(Site site, Login superUser) {
        Map<String, String> all = new HashMap<>(QUICK);
        all.put("listeners", "SASL_SSL://" + site.address());
        all.put("inter.broker.secret", "the secret of the cluster of " + superUser.name());
        all.put("ssl.keystore.location", certificates.brokerFile().toString());
        all.put("ssl.truststore.location", certificates.authorityFile().toString());
        all.put("sasl.enabled.mechanisms", Login.MECHANISM);
        all.put("sasl.scram.initial.users", superUser.name() + "=" + superUser.password());
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        all.put("super.users", "User:" + superUser.name());
        return all;
    }

    /** Waits until all replicas are equal, and the cluster is healthy. */
    void awaitRepaired() {
        admin.retry("partition verify --all");
        awaitHealth(findings -> findings.allMatch(Deployment::isTolerated));
    }

    /** Waits until {@code cluster health} has a finding of this kind about a broker. */
    void awaitFinding(String kind, int broker) {
        awaitHealth(findings -> findings.anyMatch(finding -> isAbout(finding, kind, broker)));
    }

    private void awaitHealth(Predicate<Stream<JsonNode>> condition) {
        admin.retryUntil("cluster health --json", health -> {
            try {
                JsonNode findings = JSON.readTree(health.output()).path("findings");
                return findings.isArray() && condition.test(StreamSupport.stream(findings.spliterator(), false));
            } catch (JsonProcessingException e) {
                throw new AssertionError(health.output(), e);
            }
        });
    }

    /**
     * Two warnings outlast the patience. Copying replicas can saturate the slow disk, which then counts as slow for up to 16 minutes. An
     * upkeep that has met two outages of the store retries after 5 minutes.
     */
    private static boolean isTolerated(JsonNode finding) {
        return finding.get("severity").asText().equals("info")
                || isAbout(finding, "disk_slow", SLOW_BROKER)
                || finding.get("kind").asText().equals("table_upkeep_delayed");
    }

    private static boolean isAbout(JsonNode finding, String kind, int broker) {
        return finding.get("kind").asText().equals(kind)
                && finding.get("message").asText().toLowerCase(Locale.ROOT).contains("broker " + broker + " ");
    }

    /** The hosts of the primary cluster's brokers, the spare one included. */
    List<Site> sites() {
        return network.sites().subList(0, SPARE_BROKER);
    }

    Path directory() {
        return directory;
    }

    Switch network() {
        return network;
    }

    Certificates certificates() {
        return certificates;
    }

    ProcessClock clock() {
        return clock;
    }

    TokenIssuer issuer() {
        return issuer;
    }

    SeaweedFs store() {
        return store;
    }

    ProcessCluster primary() {
        return primary;
    }

    ProcessCluster standby() {
        return standby;
    }

    Login admin() {
        return admin;
    }

    /** Has all rights on the names that start with {@code app-}, and no others. */
    Login app() {
        return app;
    }

    Login standbyAdmin() {
        return standbyAdmin;
    }
}
