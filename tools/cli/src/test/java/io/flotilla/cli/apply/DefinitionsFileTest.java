package io.flotilla.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading and writing files, and judging values, without a cluster. */
class DefinitionsFileTest {
    private static final String SAMPLE = """
            topics:
              "no":
                partitions: 3
                settings:
                  a: "no"
                  b: "010"
                  c: "1e3"
                  cleanup.policy: compact,delete
                  retention.ms: 7d

            acls:
              - principal: "User:CN=Zoë, O=x #1\\n"
                topic: "*"
                host: "10.0.0.0/8"
                allow: [read, describe-configs]
                deny: [write]

            quotas:
              - user: "null"
                default-client-id: true
                producer_byte_rate: 1MiB
                request_percentage: 12.5
            """;

    @TempDir
    Path dir;

    private Definitions read(byte[] bytes) throws IOException {
        return DefinitionsReader.read(
                List.of(Files.write(dir.resolve("f.yaml"), bytes)), InputStream.nullInputStream());
    }

    private Definitions read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aFileSurvivesReadingAndWriting() throws IOException {
        Definitions file = read(SAMPLE);
        assertThat(DefinitionsWriter.yaml(file)).isEqualTo(SAMPLE);
        assertThat(read(DefinitionsWriter.json(file))).isEqualTo(file);
        assertThat(read(DefinitionsWriter.json(file).replace("  ", "\t"))).isEqualTo(file);
    }

    @Test
    void valuesStayWhatTheUserWrote() throws IOException {
        Definitions file =
                read(SAMPLE.replaceAll("\"(no|010|1e3|null)\"", "$1").replace("compact,delete", "[compact, delete]"));
        assertThat(file).isEqualTo(read(SAMPLE));
        assertThat(file.topics().get("no").settings())
                .isEqualTo(Map.of(
                        "a",
                        "no",
                        "b",
                        "010",
                        "c",
                        "1e3",
                        "cleanup.policy",
                        "compact,delete",
                        "retention.ms",
                        "604800000"));
    }

    @Test
    void filesWorkAsEditorsSaveThem() throws IOException {
        Definitions file = read(SAMPLE);
        assertThat(read("\ufeff" + SAMPLE.replace("\n", "\r\n"))).isEqualTo(file);
        assertThat(read(("\ufeff" + SAMPLE).getBytes(StandardCharsets.UTF_16LE)))
                .isEqualTo(file);
        assertThat(read(SAMPLE.replace("true", "True"))).isEqualTo(file);
        assertThat(read("---\n" + SAMPLE.replace("\n", "  \n").strip())).isEqualTo(file);
        assertThatThrownBy(() -> read(SAMPLE.getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("not UTF-8");
    }

    @Test
    void mistakesNameTheirLine() {
        refused("topics:\n  a:\n    partitons: 1", ":3: unknown key 'partitons'; did you mean partitions?");
        refused("topics:\n  a:\n  b:\n  a:", ":4: duplicate key 'a'");
        refused("topics:\n  a: {partitions: 010}", ":2: '010' must be a plain number");
        refused("topics:\n  a: {settings: {retention.ms: 7GiB}}", ":2: retention.ms=7GiB: the unit must be");
        refused("topics:\n  a: !!java.io.File x", ":2: tags are not supported");
        refused("topics:\n\ta:", ":2: invalid YAML");
        refused("topics: {a: {}}\n---\ntopics:\n  a:\n    partitions: 1", ":4: duplicate topic a, also at ");
        refused("topic-rules: []\n---\ntopic-rules: []", ":3: duplicate topic-rules");
        refused("topics:\n  a: {<<: 3}", ":2: expected lines");
        refused("topics: " + "[".repeat(10_000), ":1: values are nested");
        refused(
                "acls:\n- {principal: 'User:a', topic: t, allow: raed}",
                ":2: unknown operation 'raed'; did you mean read?");
        refused(
                "acls:\n- {principal: 'User:a', topic: t, group: g, allow: read}",
                ":2: an ACL needs exactly one resource");
        refused("acls:\n- {principal: 'User:a', topic: \u201ct\u201d, deny: read}", "typographic quotes");
        refused(
                "quotas:\n- {ip: '::1', connection_creation_rate: 1}\n- {ip: '0::1', connection_creation_rate: 2}",
                ":3: duplicate quotas");
        refused("scope: []", ":1: an empty scope");
        refused("# nothing", "is empty");
    }

    @Test
    void ownKeysWinOverMergedOnesAndEarlierMergesOverLaterOnes() throws IOException {
        assertThat(read("""
                x-small: &small {partitions: 1, replication-factor: 1}
                x-week: &week {retention.ms: 1w, cleanup.policy: delete}
                topics:
                  a: &a {partitions: 3, <<: *small}
                  b:
                    <<: [*a, *small]
                    settings: {<<: *week, cleanup.policy: compact}
                """)).isEqualTo(read("""
                topics:
                  a: {partitions: 3, replication-factor: 1}
                  b: {partitions: 3, replication-factor: 1, settings: {retention.ms: 7d, cleanup.policy: compact}}
                """));
        refused("x-a: &a {partitons: 1}\ntopics: {a: {<<: *a}}", ":1: unknown key 'partitons'");
    }

    @Test
    void mergesCannotMultiplyWithoutBound() {
        refused("topics: &a {<<: *a}", "merges itself");
        StringBuilder doubling = new StringBuilder("x-0: &m0 {}\n");
        for (int i = 1; i <= 60; i++) {
            doubling.append("x-%d: &m%1$d {<<: [*m%d, *m%2$d]}\n".formatted(i, i - 1));
        }
        refused(doubling + "topics: *m60", "more than 32 mappings");
    }

    private void refused(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aBrokersSpellingIsNoDifference() {
        assertThat(SettingValues.same("0.50", "0.5")).isTrue();
        assertThat(SettingValues.same("compact, delete", "delete,compact")).isTrue();
        assertThat(SettingValues.same("TRUE", "true")).isTrue();
        assertThat(SettingValues.same("9223372036854775807", "9223372036854775806"))
                .isFalse();
    }
}
