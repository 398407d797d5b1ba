package io.flotilla.itests.libraries;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The distribution has every class that its jars use, but for listed exceptions. Other tests run with more libraries
 * than a broker, which hides a missing one. This test does not see classes that code loads by name.
 */
@Tag("ci")
final class MissingClassesTest {
    private static final Path EXCEPTIONS = Path.of("src/test/resources/missing-classes.txt");
    private static final Set<String> JDK_PACKAGES = ModuleFinder.ofSystem().findAll().stream()
            .flatMap(module -> module.descriptor().packages().stream())
            .map(name -> name.replace('.', '/') + "/")
            .collect(toSet());

    @Test
    void onlyTheListedClassesAreMissing() throws IOException {
        List<Jar> jars = Jar.ofDistribution();
        List<String> missing = missing(jars, jars);

        assertThat(unexplained(missing))
                .as("ship the library, or give the reason in %s", EXCEPTIONS)
                .isEmpty();
        assertThat(exceptions())
                .filteredOn(exception -> missing.stream().noneMatch(exception.asMatchPredicate()))
                .as("obsolete lines in %s", EXCEPTIONS)
                .isEmpty();
    }

    @Test
    void findsThatSigV4NeedsCommonsIo() throws IOException {
        List<Jar> jars = Jar.ofDistribution().stream()
                .filter(jar -> !jar.name().startsWith("commons-io."))
                .toList();
        List<Jar> users =
                jars.stream().filter(jar -> jar.name().contains("iceberg-aws")).toList();

        assertThat(unexplained(missing(users, jars)))
                .contains("org/apache/iceberg/aws/RESTSigV4AuthSession -> org/apache/commons/io/IOUtils");
    }

    /** Returns {@code user -> used} for each use of a class that is neither in the JDK nor on the class path. */
    private static List<String> missing(List<Jar> users, List<Jar> classPath) throws IOException {
        Set<String> present = new HashSet<>();
        for (Jar jar : classPath) {
            present.addAll(jar.entryNames());
        }
        List<String> missing = new ArrayList<>();
        for (Jar jar : users) {
            jar.read(name -> name.endsWith(".class") && !name.startsWith("META-INF/") && !name.endsWith("-info.class"))
                    .forEach((user, bytes) -> {
                        for (String used : ConstantPool.classes(bytes)) {
                            if (!present.contains(used + ".class") && !isInJdk(used)) {
                                missing.add(user.replace(".class", " -> ") + used);
                            }
                        }
                    });
        }
        return missing;
    }

    /** Includes the {@code java} packages of newer JDKs, which Netty uses where it finds them. */
    private static boolean isInJdk(String name) {
        return name.startsWith("java/") || JDK_PACKAGES.contains(name.substring(0, name.lastIndexOf('/') + 1));
    }

    private static List<String> unexplained(List<String> missing) throws IOException {
        List<Pattern> exceptions = exceptions();
        return missing.stream()
                .filter(use -> exceptions.stream()
                        .noneMatch(exception -> exception.matcher(use).matches()))
                .toList();
    }

    private static List<Pattern> exceptions() throws IOException {
        return Files.readAllLines(EXCEPTIONS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> Pattern.compile(line.replace(" -> ", "\\S* -> ") + "\\S*"))
                .toList();
    }
}
