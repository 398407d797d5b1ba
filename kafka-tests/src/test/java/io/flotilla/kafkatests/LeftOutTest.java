package io.flotilla.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientsTestUtils;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

class LeftOutTest {
    private final LeftOut leftOut = LeftOut.load();

    @Test
    void everyEntryLeavesOutATest() throws URISyntaxException {
        List<String> used =
                kafkasTests().flatMap(test -> leftOut.entry(test).stream()).toList();

        assertThat(leftOut.reasons().keySet().stream().filter(entry -> !used.contains(entry)))
                .as("entries of left-out.txt that match no test")
                .isEmpty();
    }

    @Test
    void theManualCountsTheTests() throws URISyntaxException, IOException {
        Map<String, Long> counts = kafkasTests()
                .map(test -> leftOut.reason(test).orElse("run").split(":", 2)[0])
                .collect(Collectors.groupingBy(kind -> kind, Collectors.counting()));
        List<String> rows = Files.readAllLines(Path.of("../docs/develop/compatibility.md"));

        counts.forEach((kind, count) -> assertThat(
                        rows.stream().anyMatch(row -> row.startsWith("| `" + kind + "` | " + count + " |")))
                .as("docs/develop/compatibility.md gives these counts: %s", counts)
                .isTrue());
    }

    @Test
    void refusesATestWithoutAReasonOrWithTwo() {
        assertThatThrownBy(() -> LeftOut.parse(List.of("  SomeTest"))).hasMessageContaining("expected a reason");
        assertThatThrownBy(() -> LeftOut.parse(List.of("flaky: at times", "  SomeTest")))
                .hasMessageContaining("expected a reason");
        assertThatThrownBy(() -> LeftOut.parse(List.of("feature: a", "  SomeTest", "feature: b", "  SomeTest")))
                .hasMessageContaining("SomeTest twice");
    }

    private static Stream<Method> kafkasTests() throws URISyntaxException {
        URI jar = ClientsTestUtils.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        return ReflectionSupport.streamAllClassesInClasspathRoot(
                        URI.create("jar:" + jar + "!/"), type -> true, name -> name.endsWith("Test"))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class));
    }
}
