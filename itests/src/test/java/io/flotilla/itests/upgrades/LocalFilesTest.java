package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Today's command line uses the files that an earlier one left on the user's machine. {@link ReleaseFixtureWriter} wrote them. */
@Tag("full")
final class LocalFilesTest {
    private static final String PASSWORD = "grüß-€ =:#secret";
    private static final TopicPartition NOTES = new TopicPartition("notes", 0);
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:\\d+");

    private final Path folder = TestDirectory.empty("local-files");

    static void writeNotes(Clients clients) throws Exception {
        clients.createTopic(NOTES.topic(), 1, Map.of("retention.ms", "-1"));
        clients.produce(NOTES, "first", "second");
    }

    /** The client properties in the profile. */
    static Map<String, Object> login() {
        return FeatureFixture.login(PASSWORD);
    }

    @AfterEach
    void stop() throws InterruptedException {
        LocalCluster.open(folder).stop(Await.SOON.toMillis(), broker -> {});
    }

    @ParameterizedTest(name = "moved: {0}")
    @ValueSource(booleans = {false, true})
    void aLocalClusterOfTheFirstReleaseStartsWithoutAConfirmation(boolean isMoved) throws Exception {
        FixtureFolder.unzip("format-1-local-cluster", folder);
        Map<String, String> freeAddresses = new HashMap<>();
        for (int id : ClusterFixture.BROKERS) {
            Path properties = folder.resolve("broker-" + id + "/server.properties");
            edit(
                    properties,
                    text -> ADDRESS.matcher(text)
                            .replaceAll(old -> freeAddresses.computeIfAbsent(old.group(), key -> FreePorts.address())));
            if (!isMoved) {
                edit(properties, text -> text.replace(ReleaseFixtureWriter.FOLDER.toString(), folder.toString()));
            }
        }

        flotilla("cluster start --dir . --heap 256m");
        new Clients(LocalCluster.open(folder).bootstrap()).produce(NOTES, "third");
        flotilla("cluster stop --dir .");
        flotilla("cluster start --dir . --heap 256m");

        assertThat(flotilla("consume notes --from-beginning --until-end --dir ."))
                .containsExactly("first", "second", "third");
    }

    @Test
    void theSelectedProfileLogsInWithItsPassword() throws Exception {
        String address = FreePorts.address();
        FixtureFolder.unzip("format-4-profile", folder);
        edit(folder.resolve("flotilla/profiles/prod.properties"), text -> text.replace("127.0.0.1:9092", address));
        try (ProcessCluster cluster = ProcessCluster.stopped(1, folder.resolve("cluster"))) {
            cluster.startBroker(1, Release.PRESENT, FeatureFixture.listeners(cluster.port(1), address));
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            try (Admin admin = clients.admin()) {
                var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
                get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, PASSWORD)))
                        .all());
            }
            clients.produce(NOTES, "first");

            assertThat(flotilla("consume notes --from-beginning --until-end")).containsExactly("first");
        }
    }

    /** Changes only ASCII text, and keeps all other bytes. */
    private static void edit(Path file, UnaryOperator<String> change) throws IOException {
        Files.writeString(file, change.apply(Files.readString(file, ISO_8859_1)), ISO_8859_1);
    }

    private List<String> flotilla(String arguments) {
        String launcher = Path.of("..", "bin", "flotilla").toAbsolutePath().toString();
        return Command.of("env", "FLOTILLA_NO_BUILD=1", "XDG_CONFIG_HOME=" + folder, launcher)
                .and(Command.split(arguments))
                .in(folder)
                .run()
                .orFail()
                .lines();
    }
}
