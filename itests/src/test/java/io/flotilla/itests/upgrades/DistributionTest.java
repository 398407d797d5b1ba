package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the distribution holds beside the program, and that its build is reproducible. */
@Tag("ci")
final class DistributionTest {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern LINKED_FILE = Pattern.compile("]\\((?!https?:)([^)#\\s]+)");

    /** {@code ManualTest} checks the anchors. */
    @Test
    void everyLinkOfTheManualLeadsToAFileOfTheDistribution() throws IOException {
        Path home = Distribution.directory();
        List<Path> pages;
        try (Stream<Path> files = Files.walk(home)) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
            for (MatchResult link : LINKED_FILE.matcher(prose).results().toList()) {
                Path target = page.resolveSibling(link.group(1)).normalize();
                if (!target.startsWith(home) || !Files.exists(target)) {
                    broken.add(home.relativize(page) + " links to " + link.group(1));
                }
            }
        }

        assertThat(pages).contains(home.resolve("README.md"), home.resolve("docs/reference/commands.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void theBillOfMaterialsNamesExactlyTheJars() throws IOException {
        Path file = Distribution.directory().resolve("licenses/bom.cdx.json");
        assumeTrue(Files.exists(file), "a build in offline mode leaves the list out");
        JsonNode bom = new ObjectMapper().readTree(file.toFile());
        List<String> named = new ArrayList<>(List.of(jarOf(bom.at("/metadata/component"))));
        bom.get("components").forEach(component -> named.add(jarOf(component)));

        assertThat(named).containsExactlyInAnyOrderElementsOf(jars());
    }

    /** Builds the last commit, not the working tree. */
    @Test
    @Tag("full")
    void twoBuildsOfOneCommitGiveTheSameRelease(@TempDir Path directory) throws IOException {
        assumeTrue(Files.exists(REPOSITORY.resolve(".git")), "the sources are not in a git repository");

        Path first = build(directory.resolve("first"), "022", "UTC");
        Path second = build(directory.resolve("another place/second"), "077", "Asia/Tokyo");

        assertThat(first)
                .hasSameTextualContentAs(second)
                .content()
                .contains(".tar.gz", ".cdx.json", ".tgz", "-javadoc.jar");
    }

    /** Returns the release's checksums. */
    private static Path build(Path out, String umask, String timeZone) {
        Command.of("bash", "-c", "umask $1 && TZ=$2 bin/release \"$0\"", out.toString(), umask, timeZone)
                .in(REPOSITORY)
                .within(Duration.ofMinutes(10))
                .run()
                .orFail();
        return out.resolve("SHA256SUMS");
    }

    private static List<String> jars() throws IOException {
        try (Stream<Path> files = Files.list(Distribution.directory().resolve("lib"))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static String jarOf(JsonNode component) {
        String url = component.get("purl").asText();
        String classifier = url.contains("classifier=") ? url.replaceAll(".*classifier=([^&]+).*", "-$1") : "";
        return "%s.%s-%s%s.jar"
                .formatted(
                        component.get("group").asText(),
                        component.get("name").asText(),
                        component.get("version").asText(),
                        classifier);
    }
}
