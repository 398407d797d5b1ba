package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The compatibility page claims no client that no test drives. */
class TestedClientsTest {
    private static final String BEGIN = "<!-- clients and their tests -->";
    private static final String END = "<!-- end of the clients -->";

    @Test
    void everyClientListedHasItsTests() throws Exception {
        String text = Files.readString(Path.of("..", "docs", "develop", "compatibility.md"));
        List<String> rows = text.substring(text.indexOf(BEGIN), text.indexOf(END))
                .lines()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| Client"))
                .toList();
        assertThat(rows).hasSizeGreaterThan(4);
        for (String row : rows) {
            for (String test : row.split("\\|", -1)[3].trim().split(", ", -1)) {
                assertThat(testClass(test).getDeclaredMethods())
                        .as(row)
                        .anyMatch(method -> method.isAnnotationPresent(Test.class));
            }
        }
    }

    private static Class<?> testClass(String name) throws Exception {
        try (Stream<Path> packages = Files.list(Path.of("src/test/java/io/flotilla/itests"))) {
            Path home = packages.filter(directory -> Files.exists(directory.resolve(name + ".java")))
                    .findAny()
                    .orElseThrow(() -> new AssertionError("no package has a test named " + name));
            return Class.forName("io.flotilla.itests." + home.getFileName() + "." + name);
        }
    }
}
