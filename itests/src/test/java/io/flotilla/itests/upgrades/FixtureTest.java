package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.LogFlags;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.inspect.Problem;
import io.flotilla.log.inspect.Verifier;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The present code opens a data directory of every format version and serves all of it. {@link FixtureWriter} wrote them. */
@Tag("ci")
final class FixtureTest {
    static IntStream formatVersions() {
        return IntStream.rangeClosed(1, Feature.FORMAT.highest());
    }

    @ParameterizedTest(name = "format version {0}")
    @MethodSource("formatVersions")
    void opensWholeAndTakesNewRecords(int formatVersion) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("fixture-" + formatVersion))) {
            unzip(formatVersion, cluster.data(1));
            Clients clients = new Clients(cluster.bootstrap());
            if (formatVersion >= 6) {
                assertFormat6Stored(clients, cluster.data(1));
            }
            if (formatVersion >= 8) {
                MergeFixture.assertStored(cluster.data(1));
                MirrorFixture.assertQueueStored(cluster.data(1));
            }
            if (formatVersion >= 9) {
                assertFormat9Stored(cluster.data(1));
            }
            if (formatVersion >= StartFixture.SINCE_FORMAT) {
                StartFixture.assertStored(cluster.data(1));
            }
            Map<String, String> properties = new HashMap<>(
                    formatVersion >= FeatureFixture.SINCE_FORMAT
                            ? FeatureFixture.properties(cluster.data(1))
                            : Fixture.PROPERTIES);
            if (formatVersion < FormatGate.FLOOR) {
                properties.put("offline.upgrade.format", String.valueOf(FormatGate.FLOOR));
            }
            // A week after a fixture was made, a snapshot would delete the old records that the last checks read.
            properties.put("metadata.log.max.snapshot.interval.ms", "0");
            SchemaFixture schemas = new SchemaFixture();
            if (formatVersion >= SchemaFixture.SINCE_FORMAT) {
                properties.putAll(schemas.properties());
            }
            cluster.startBroker(1, Release.PRESENT, properties);
            cluster.awaitReady();

            assertServed(formatVersion, clients);
            if (formatVersion >= SchemaFixture.SINCE_FORMAT) {
                schemas.assertWhole(formatVersion);
            }
            MirrorFixture mirrors = new MirrorFixture(clients);
            if (formatVersion >= MirrorFixture.SINCE_FORMAT) {
                mirrors.assertWhole();
            }
            if (formatVersion >= 6) {
                assertFormat6Served(formatVersion, clients, cluster.data(1));
            }
            if (formatVersion >= PositionFixture.SINCE_FORMAT) {
                new PositionFixture(clients).assertWhole();
            }
            if (formatVersion >= LetterFixture.SINCE_FORMAT) {
                LetterFixture.assertStored(cluster.data(1));
                new LetterFixture(clients).assertWhole();
            }
            if (formatVersion >= 8) {
                new MergeFixture(clients).assertWhole();
                new SettingsFixture(clients).assertSinceFormat8();
                mirrors.assertSafeOffset();
            }
            if (formatVersion >= 7) {
                mirrors.assertTrial();
                MirrorFixture.assertTrialStored(cluster.data(1));
            }
            assertThat(clients.formatVersion(1)).isEqualTo(Feature.FORMAT.highest());
            assertThat(clients.produce(new TopicPartition("codec-lz4", 0), "new")
                            .get(0)
                            .offset())
                    .isEqualTo(Fixture.RECORDS);

            assertThat(cluster.stop(1)).isZero();
            cluster.assertLogsClean();
            if (formatVersion >= MirrorFixture.SINCE_FORMAT) {
                mirrors.assertStored(cluster.data(1));
            }
            if (formatVersion >= 5) {
                MirrorFixture.assertSplitGroupsStored(cluster.data(1));
            }
            List<Problem> problems = new ArrayList<>();
            new Verifier(new JdkFileSystem(), problems::add).verify(cluster.data(1));
            assertThat(problems).isEmpty();
        }
    }

    private static void assertServed(int formatVersion, Clients clients) throws Exception {
        if (formatVersion >= StreamsFixture.SINCE_FORMAT) {
            new StreamsFixture(clients).assertWhole();
            new SubscriptionFixture(clients).assertWhole();
        }
        new Fixture(clients).assertWhole();
        if (formatVersion >= FeatureFixture.SINCE_FORMAT) {
            new FeatureFixture(clients).assertWhole();
        }
        if (formatVersion >= BackupFixture.SINCE_FORMAT) {
            new BackupFixture(clients.bootstrap()).assertWhole();
        }
        if (formatVersion >= SettingsFixture.SINCE_FORMAT) {
            new SettingsFixture(clients).assertWhole();
        }
        if (formatVersion >= StartFixture.SINCE_FORMAT) {
            new StartFixture(clients).assertWhole();
        }
    }

    /** Call it before the broker starts, which would write some of this itself. */
    private static void assertFormat6Stored(Clients clients, Path data) throws IOException {
        new RecoveryFixture(clients, data).assertStored();
        UndoFixture.assertStored(data);
        GroupFixture.assertStored(data);
        MirrorFixture.assertHoldStored(data);
    }

    private static void assertFormat9Stored(Path data) throws IOException {
        PositionFixture.assertStored(data);
        MirrorFixture.assertTopicToCloseStored(data);
        BackupFixture.assertMarkStored(data);
    }

    private static void assertFormat6Served(int formatVersion, Clients clients, Path data) throws Exception {
        new SettingsFixture(clients).assertSinceFormat6(formatVersion);
        new MirrorFixture(clients).assertHeld();
        new GroupFixture(clients).assertWhole();
        new UndoFixture(new Cli(clients)).assertWhole();
        new RecoveryFixture(clients, data).assertWhole();
    }

    @Test
    void aRestoreOfFormat9ContinuesAtItsAdoptedCut() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("fixture-restored"))) {
            CutFixture fixture = new CutFixture(cluster);
            fixture.unzip();
            fixture.assertStored();

            fixture.assertWhole();

            assertThat(cluster.stop(1)).isZero();
            cluster.assertLogsClean();
        }
    }

    /** A sole replica leads whatever the verdict is, so this opens the logs as if they had peers. */
    @ParameterizedTest(name = "format version {0}")
    @MethodSource("formatVersions")
    void noReplicaAbstains(int formatVersion) throws Exception {
        Path data = TestDirectory.empty("fixture-votes-" + formatVersion);
        unzip(formatVersion, data);
        JdkFileSystem files = new JdkFileSystem();
        MetaProperties owner = MetaProperties.read(files, data).orElseThrow();
        LogDirectory directory = LogDirectory.open(files, data, owner, task -> {});
        try {
            assertThat(directory.logs().list()).isNotEmpty().allSatisfy(id -> {
                OpenResult result = directory.logs().open(id, new byte[0], LogConfig.DEFAULT, 0, Losses.FETCHED);
                LogFlags flags = ((OpenResult.Opened) result).log().flags();
                assertThat(flags.isForgetful()).isFalse();
                assertThat(flags.isIncomplete()).isFalse();
            });
        } finally {
            directory.abandon();
        }
    }

    static void unzip(int formatVersion, Path directory) throws IOException {
        FixtureFolder.unzip("format-" + formatVersion, directory);
    }
}
