package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the table of features in {@code CONTRIBUTING.md} against the tree. */
class FeatureTableTest {
    private static final Path ROOT = Path.of("..");

    private record Feature(List<String> packages, String page, List<String> testPackages, List<String> parts) {
        static Feature parse(String row) {
            String[] cells = row.split("\\|", -1);
            return new Feature(
                    find("`(.+?)`", cells[2]),
                    find("\\((.+?)\\)", cells[3]).get(0),
                    List.of(find("`bin/test (.+?)`", cells[4]).get(0).split(" ")),
                    find("`.ci/run --part (.+?)`", cells[4]));
        }

        boolean runs(String testPackage) {
            return Stream.of(testPackage.split("\\.")).anyMatch(testPackages::contains);
        }
    }

    private static List<Feature> features;
    private static Set<String> mainPackages;
    private static Set<String> testPackages;

    @BeforeAll
    static void read() throws IOException {
        features = Files.readAllLines(ROOT.resolve("CONTRIBUTING.md")).stream()
                .dropWhile(line -> !line.startsWith("| Feature | Packages |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(Feature::parse)
                .toList();
        mainPackages = packages("src/main/java/io/flotilla");
        testPackages = packages("src/test/java/io/flotilla");
    }

    @Test
    void everyPackageAndPageExists() {
        assertThat(features).isNotEmpty().allSatisfy(feature -> {
            assertThat(feature.packages()).isNotEmpty().isSubsetOf(mainPackages);
            assertThat(ROOT.resolve(feature.page())).isRegularFile();
        });
    }

    @Test
    void everyModuleAndEveryPackageOfTheBrokerHasARow() {
        List<String> listed = features.stream()
                .flatMap(feature -> feature.packages().stream())
                .toList();

        assertThat(mainPackages)
                .filteredOn(name -> name.matches("(broker\\.)?\\w+"))
                .filteredOn(name -> !Set.of("broker", "broker.cli", "check", "sim", "bench", "itests")
                        .contains(name))
                .isSubsetOf(listed);
    }

    @Test
    void everyCommandFindsTests() throws IOException {
        List<String> names = testPackages.stream()
                .flatMap(name -> Stream.of(name.split("\\.")))
                .toList();
        List<String> parts = find("(?m)^define_\\w+ (\\w+)", Files.readString(ROOT.resolve(".ci/parts")));

        assertThat(features).allSatisfy(feature -> {
            assertThat(feature.testPackages()).isSubsetOf(names);
            assertThat(feature.parts()).isSubsetOf(parts);
        });
    }

    @Test
    void aFeaturesCommandRunsTheTestsOfItsPackages() {
        features.forEach(feature -> assertThat(feature.packages())
                .filteredOn(testPackages::contains)
                .allMatch(feature::runs));
    }

    /** Returns the packages below {@code io.flotilla} in this folder of every module. */
    private static Set<String> packages(String folder) throws IOException {
        Set<String> names = new TreeSet<>();
        try (Stream<Path> modules = Files.find(ROOT, 2, (path, file) -> Files.isDirectory(path.resolve(folder)))) {
            for (Path root : modules.map(module -> module.resolve(folder)).toList()) {
                try (Stream<Path> files = Files.find(root, Integer.MAX_VALUE, (path, file) -> file.isRegularFile())) {
                    files.forEach(file -> {
                        for (Path name = root.relativize(file).getParent(); name != null; name = name.getParent()) {
                            names.add(name.toString().replaceAll("[/\\\\]", "."));
                        }
                    });
                }
            }
        }
        return names;
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
