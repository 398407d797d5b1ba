package io.flotilla.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.CommandFixture;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.message.MetadataRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply} with several files, folders and standard input. */
class SeveralSourcesTest extends CommandFixture {
    private static final Path STDIN = Source.STANDARD_INPUT;

    @TempDir
    Path dir;

    @Test
    void filesFoldersDocumentsAndStandardInputAddUp() throws IOException {
        write("teams/a.yaml", "\ufeff---\r\ntopics: {a: {}}\r\n---\r\n# nothing\r\n---\r\ntopics: {b: {}}\r\n---\r\n");
        write("teams/deep/er/C.YML", "topics: {c: {}}");
        write("teams/d.json", "{\"topics\": {\"d\": {}}}");
        write("teams/README.md", "not YAML: [");
        write("teams/.github/ci.yml", "on: push");

        Definitions all = read("topics: {f: {}}", dir.resolve("teams"), write("e.txt", "topics: {e: {}}"), STDIN);

        assertThat(all.topics()).containsOnlyKeys("a", "b", "c", "d", "e", "f");
    }

    @Test
    void aResourceDefinedTwiceNamesBothPlaces() throws IOException {
        Path first = write(
                "a.yaml",
                "topics:\n  t:\n    partitions: 1\ngroups: {g: {}}\nquotas:\n- {user: u, request_percentage: 1}");

        assertThatThrownBy(() -> read("\n\ntopics: {t: {}}", first, STDIN))
                .hasMessageStartingWith("standard input:3: duplicate topic t, also at " + first + ":2;");
        assertThatThrownBy(() -> read("groups: {g: {}}", first, STDIN)).hasMessageContaining(first + ":4");
        assertThatThrownBy(() -> read("quotas: [{user: u, request_percentage: 2}]", first, STDIN))
                .hasMessageContaining(first + ":6");
    }

    @Test
    void aFileWithoutAScopeDoesNotWidenTheOthers() throws IOException {
        write("a.yaml", "scope: a-");
        write("b.yaml", "scope: b-\nincomplete: acls");
        write("rules.yaml", "topic-rules: []");

        Definitions all = read("", dir);

        assertThat(all.scope().prefixes()).containsExactly("a-", "b-");
        assertThat(all.incomplete()).containsExactly(Kind.ACLS);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aMountedConfigMapIsReadOnceAndABrokenLinkIsAnError() throws IOException {
        write("..2026_03_01/a.yaml", "topics: {a: {}}");
        write("..2026_03_01/team/b.yaml", "topics: {b: {}}");
        Files.createSymbolicLink(dir.resolve("..data"), Path.of("..2026_03_01"));
        Files.createSymbolicLink(dir.resolve("a.yaml"), Path.of("..data/a.yaml"));
        Files.createSymbolicLink(dir.resolve("team"), Path.of("..data/team"));
        assertThat(read("", dir).topics()).containsOnlyKeys("a", "b");
        assertThat(read("", dir.resolve("..data")).topics()).containsOnlyKeys("a", "b");

        Files.createSymbolicLink(dir.resolve("gone"), Path.of("..data/gone"));
        assertThatThrownBy(() -> read("", dir)).hasMessageContaining("gone does not exist");
    }

    @Test
    void anEmptyOrMissingSourceStopsAPruneBeforeAnyRequest() throws IOException {
        Path good = write("good.yaml", "topics: {a: {}}");
        Path folder = Files.createDirectory(dir.resolve("folder"));
        try (FakeKafka kafka = new FakeKafka().topic("orders", 1)) {
            for (Path bad : List.of(STDIN, folder, write("empty.yaml", ""), dir.resolve("missing.yaml"))) {
                err.reset();
                String[] prune = {
                    "apply", good.toString(), bad.toString(), "--yes", "--prune", "topics", "-b", kafka.bootstrap()
                };
                assertThat(Flotilla.run(new ByteArrayInputStream(new byte[0]), out, err, prune))
                        .isEqualTo(1);
                assertThat(err()).contains(bad.equals(STDIN) ? "standard input is empty" : bad.toString());
            }
            assertThat(kafka.requests(MetadataRequest.class)).isEmpty();
        }
    }

    private Path write(String name, String text) throws IOException {
        Path file = dir.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private static Definitions read(String input, Path... arguments) throws IOException {
        return DefinitionsReader.read(List.of(arguments), new ByteArrayInputStream(input.getBytes(UTF_8)));
    }
}
