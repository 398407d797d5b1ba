package io.flotilla.itests.libraries;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Distribution;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every library ships with its project's licence notice. */
final class NoticesTest {
    private static final String ADVICE = "see licenses/README.md";
    private static final String HEADER = "Jars: org.example.*\n\n>>> LICENSE in its repository\n\n";
    private static final String COPYRIGHT = "Copyright 2020 Example Ltd\n";

    @TempDir
    Path directory;

    @Test
    @Tag("ci")
    void theDistributionHasTheNoticesOfItsJars() throws IOException {
        assertThat(Notice.problems(Distribution.directory().resolve("licenses"), libraries()))
                .as(ADVICE)
                .isEmpty();
    }

    @Test
    @Tag("ci")
    void theTestKitHasTheNoticesOfTheJarsThatItShades() throws IOException {
        List<Jar> libraries = libraries();
        Jar kit = new Jar(Path.of("../testkit/target", Distribution.name().replaceFirst("-", "-testkit-") + ".jar"));
        Set<String> classes = kit.entryNames().stream()
                .filter(name -> name.endsWith(".class"))
                .map(name -> name.replace("io/flotilla/shaded/", ""))
                .collect(toSet());
        List<Jar> shaded = new ArrayList<>();
        for (Jar library : libraries) {
            if (!Collections.disjoint(classes, library.entryNames())) {
                shaded.add(library);
            }
        }

        try (FileSystem files = FileSystems.newFileSystem(kit.path())) {
            assertThat(Notice.problems(files.getPath("META-INF/licenses"), shaded))
                    .as(ADVICE)
                    .isEmpty();
            for (String own : List.of("LICENSE", "NOTICE")) {
                assertThat(Files.readString(files.getPath("META-INF", own)))
                        .isEqualTo(Files.readString(Path.of("..", own)));
            }
        }
    }

    @Test
    void findsAJarWithoutANoticeAndANoticeWithoutAJar() throws IOException {
        assertThat(problems(HEADER + COPYRIGHT, "org.other.a-1.jar", ""))
                .containsExactly("example.txt covers no jar", "org.other.a-1.jar has no notice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Copyright (c) <year> <owner>", "Copyright 2020 [name of copyright owner]", "MIT License"})
    void findsATemplate(String text) throws IOException {
        assertThat(problems(HEADER + text, "org.example.a-1.jar", ""))
                .containsExactly("example.txt is a template: it must name the copyright holders");
    }

    @Test
    void findsATextWithoutAnOrigin() throws IOException {
        assertThat(problems("Jars: org.example.*\n" + COPYRIGHT, "org.example.a-1.jar", ""))
                .containsExactly("example.txt does not say where its text came from");
    }

    @Test
    void findsANoticeThatAnUpgradeOutdated() throws IOException {
        String licence = Files.readString(Path.of("../LICENSE")) + COPYRIGHT;

        assertThat(problems(HEADER + COPYRIGHT, "org.example.a-1.jar", licence)).isEmpty();
        assertThat(problems(HEADER + COPYRIGHT, "org.example.a-2.jar", licence + "Includes code of Other Inc."))
                .containsExactly("example.txt lacks LICENSE of org.example.a-2.jar");
    }

    private List<String> problems(String notice, String jarName, String licenceInJar) throws IOException {
        Files.writeString(directory.resolve("example.txt"), notice);
        Path jar = directory.resolve(jarName);
        try (FileSystem files = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            Files.writeString(files.getPath("LICENSE"), licenceInJar);
        }
        return Notice.problems(directory, List.of(new Jar(jar)));
    }

    private static List<Jar> libraries() throws IOException {
        return Jar.ofDistribution().stream()
                .filter(jar -> !jar.name().startsWith("io.flotilla."))
                .toList();
    }
}
