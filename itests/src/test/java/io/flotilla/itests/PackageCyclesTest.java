package io.flotilla.itests;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lives in the module that Maven builds last, so that it sees the classes of all others. */
class PackageCyclesTest {
    @Test
    void noPackageOfAnyModuleIsInACycle() throws IOException {
        List<Path> classDirectories;
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            classDirectories = modules.map(module -> module.resolve("target/classes"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        JavaClasses classes = new ClassFileImporter().importPaths(classDirectories);

        assertThat(classes.containPackage("io.flotilla.broker")).isTrue();
        // (**) makes each package a slice of its own, root packages included.
        slices().matching("io.flotilla.(**)").should().beFreeOfCycles().check(classes);
    }
}
