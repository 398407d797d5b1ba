package io.flotilla.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keeps the README and the pages under {@code docs} short and their links intact. */
class ManualTest {
    private static final int MAX_WORDS = 4_000;
    private static final Path README = Path.of("..", "README.md");
    private static final Path DOCS = Path.of("..", "docs");
    private static final Path INDEX = DOCS.resolve("README.md");
    private static final Path ASSEMBLY = Path.of("../sim/src/main/assembly/distribution.xml");
    private static final List<Path> GENERATED_REFERENCES =
            List.of(DOCS.resolve("reference/configuration.md"), DOCS.resolve("reference/commands.md"));

    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern TEST_METHOD = Pattern.compile("`(\\w+Test\\.\\w+)`");
    private static final Pattern LAST_CELL = Pattern.compile("(?m)\\| ([^|\\n]*) \\|$");
    private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(DOCS)) {
            Stream<Path> docs = files.filter(file -> file.toString().endsWith(".md"));
            return Stream.concat(Stream.of(README), docs.sorted()).toList();
        }
    }

    static Stream<Path> writtenPages() throws IOException {
        return pages().stream().filter(page -> !GENERATED_REFERENCES.contains(page));
    }

    @ParameterizedTest
    @MethodSource("writtenPages")
    void pageIsShort(Path page) throws IOException {
        assertThat(WORD.matcher(Files.readString(page)).results().count())
                .as("words in %s; shorten the page or split it by topic", page)
                .isLessThanOrEqualTo(MAX_WORDS);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksResolve(Path page) throws IOException {
        for (String link : find(LOCAL_LINK, page)) {
            String[] fileAndAnchor = link.split("#", 2);
            Path target = fileAndAnchor[0].isEmpty() ? page : page.resolveSibling(fileAndAnchor[0]);
            assertThat(target).as("%s links to %s", page, link).exists();
            if (fileAndAnchor.length == 2) {
                assertThat(find(HEADING, target).stream().map(ManualTest::anchor))
                        .as("%s links to %s", page, link)
                        .contains(fileAndAnchor[1]);
            }
        }
    }

    @Test
    void everyGuaranteeNamesTestsThatExist() throws IOException {
        List<Path> sources = testSources();
        List<String> lastCells = find(LAST_CELL, DOCS.resolve("start/guarantees.md"));
        assertThat(lastCells)
                .filteredOn(cell -> !cell.equals("Test"))
                .isNotEmpty()
                .allSatisfy(cell -> {
                    for (String test : cell.replace("`", "").split(", ", -1)) {
                        assertThat(sources.stream().anyMatch(file -> file.endsWith(test + ".java")))
                                .as("a test named %s exists", test)
                                .isTrue();
                    }
                });
    }

    @Test
    void everyGuardNamesTwoTestsThatExist() throws IOException {
        Path page = DOCS.resolve("internals/guards.md");
        assertThat(Files.readAllLines(page))
                .filteredOn(line -> line.startsWith("| ") && !line.startsWith("| Fault |"))
                .isNotEmpty()
                .allMatch(row -> row.matches("(\\| [^|]+ \\| `\\w+Test\\.[^|]+ ){2}\\|"));

        List<Path> sources = testSources();
        for (String test : find(TEST_METHOD, page)) {
            String[] parts = test.split("\\.", 2);
            assertThat(sources)
                    .filteredOn(file -> file.endsWith(parts[0] + ".java"))
                    .as("a test named %s exists", test)
                    .anySatisfy(file -> assertThat(file).content(UTF_8).contains("void " + parts[1] + "("));
        }
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(Path.of(".."), 2)) {
            for (Path root : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.forEach(sources::add);
                }
            }
        }
        return sources;
    }

    @Test
    void readmeLinksToTheIndex() throws IOException {
        assertThat(linkedFiles(README)).contains(INDEX);
    }

    @Test
    void indexLinksToEveryPage() throws IOException {
        assertThat(pages())
                .filteredOn(page -> !page.equals(README) && !page.equals(INDEX))
                .as("pages that %s must link to", INDEX)
                .isSubsetOf(linkedFiles(INDEX));
    }

    /** The distribution has the README and the manual, but not the sources. */
    @ParameterizedTest
    @MethodSource("pages")
    void linksStayInsideTheDistribution(Path page) throws IOException {
        String assembly = Files.readString(ASSEMBLY);
        for (Path target : linkedFiles(page)) {
            Path top = target.getName(1);
            assertThat(assembly.contains("<outputDirectory>" + top + "<") || assembly.contains("<include>" + top + "<"))
                    .as("%s links to %s, which the distribution must include", page, target)
                    .isTrue();
        }
    }

    private static List<Path> linkedFiles(Path page) throws IOException {
        return find(LOCAL_LINK, page).stream()
                .filter(link -> !link.startsWith("#"))
                .map(link -> page.resolveSibling(link.split("#", 2)[0]).normalize())
                .toList();
    }

    /** Returns the first group of each match outside code blocks. */
    private static List<String> find(Pattern pattern, Path page) throws IOException {
        String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }

    /** Returns the anchor that GitHub gives a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }
}
