package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client files that commands read and write, against a secured broker. */
@Tag("ci")
class ClientFilesTest {
    @TempDir
    static Path dir;

    private static TeamCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TeamCluster(dir);
        cluster.admin("topic create shared.news");
        cluster.admin("produce shared.news");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void aCommandTakesItsPasswordFromAProvider() throws IOException {
        Files.writeString(
                dir.resolve("indirect.properties"),
                Files.readString(dir.resolve("alice.properties")).replace("wonder", "${dir:" + dir + ":password}")
                        + """
                        config.providers=dir
                        config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
                        """);
        assertThat(cluster.run("indirect", "topic list").text()).contains("sasl.jaas.config", "does not exist");

        Files.writeString(dir.resolve("password"), "wonder\n");
        assertThat(cluster.run("indirect", "topic list").text()).contains("shared.news");
    }

    @Test
    void kcatAndTheCommandsReadTheFileForLibrdkafka() throws Exception {
        Files.writeString(dir.resolve("odd"), "a \"quoted\" #1=\\x: secret\n");
        cluster.admin("user create bob --password-file DIR/odd --out DIR/bob.properties --format librdkafka");

        assertThat(cluster.run("bob", "topic list").text())
                .contains("shared.news")
                .doesNotContain("warning");
        assertThat(kcat(dir.resolve("bob.properties")).lines()).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aByteOrderMarkChangesNoPassword() throws IOException {
        Files.writeString(dir.resolve("marked"), "\ufeffpässwörd à\r\n");
        cluster.admin("user create dora --password-file DIR/marked --out DIR/dora.properties --format librdkafka");
        Path file = dir.resolve("dora.properties");
        assertThat(file).content(UTF_8).contains("sasl.password=pässwörd à\n");

        Files.writeString(file, "\ufeff" + Files.readString(file));
        assertThat(cluster.run("dora", "topic list").text()).contains("shared.news");
    }

    @Test
    void aPasswordFileInAnotherEncodingIsRefused() throws IOException {
        Files.writeString(dir.resolve("latin"), "pässword\n", ISO_8859_1);
        assertThat(cluster.run("admin", "user create erin --password-file DIR/latin")
                        .text())
                .contains("is not UTF-8");
    }

    @Test
    void createsNoUserWhosePasswordTheFileCannotHold() throws IOException {
        Files.writeString(dir.resolve("spaced"), "secret \n");
        String create = "user create carol --password-file DIR/spaced --out DIR/carol.properties";

        assertThat(cluster.run("admin", create + " --format librdkafka").text()).contains("cannot hold");
        assertThat(cluster.admin(create)).contains("Created user carol");
    }

    private static String kcat(Path file) throws IOException {
        Process kcat;
        try {
            kcat = new ProcessBuilder("timeout", "60", "kcat", "-F", file.toString(), "-Cqe", "-t", "shared.news")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return abort("timeout is not installed");
        }
        String output = new String(kcat.getInputStream().readAllBytes(), UTF_8);
        return kcat.onExit().join().exitValue() == 127
                ? abort("kcat is not installed")
                : output.replaceAll("(?m)^% Reading conf.*\n", "");
    }
}
