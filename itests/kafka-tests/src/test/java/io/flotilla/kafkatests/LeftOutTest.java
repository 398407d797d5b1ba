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
import org.junit.platform.suite.api.SelectClasses;

class LeftOutTest {
    private final LeftOut leftOut = LeftOut.load();

    @Test
    void everyEntryLeavesOutATest() throws URISyntaxException {
        List<String> used = Stream.concat(clientTests(), streamsTests())
                .flatMap(test -> leftOut.entries(test).limit(1))
                .toList();

        assertThat(leftOut.reasons().keySet().stream().filter(entry -> !used.contains(entry)))
                .as("entries of left-out.txt that match no test")
                .isEmpty();
    }

    @Test
    void theManualCountsTheTests() throws URISyntaxException, IOException {
        Map<String, Long> clients = countByKind(clientTests());
        Map<String, Long> streams = countByKind(streamsTests());
        String page = Files.readString(Path.of("../../docs/develop/compatibility.md"));

        assertThat(Stream.concat(clients.keySet().stream(), streams.keySet().stream())
                        .map(kind -> "| `%s` | %d | %d |"
                                .formatted(kind, clients.getOrDefault(kind, 0L), streams.getOrDefault(kind, 0L)))
                        .filter(row -> !page.contains(row)))
                .as("rows that docs/develop/compatibility.md lacks")
                .isEmpty();
    }

    @Test
    void anEntryForOneCaseLeavesTheOthersIn() throws NoSuchMethodException {
        LeftOut one = LeftOut.parse(List.of("difference: a", "  Object#toString[1]"));
        Method test = Object.class.getMethod("toString");

        assertThat(one.reason(test, "[1] protocol=streams")).contains("difference: a");
        assertThat(one.reason(test, "[11] protocol=classic")).isEmpty();
        assertThat(one.reason(test, "toString(String)")).isEmpty();
    }

    @Test
    void refusesATestWithoutAReasonOrWithTwo() {
        assertThatThrownBy(() -> LeftOut.parse(List.of("  SomeTest"))).hasMessageContaining("expected a reason");
        assertThatThrownBy(() -> LeftOut.parse(List.of("flaky: at times", "  SomeTest")))
                .hasMessageContaining("expected a reason");
        assertThatThrownBy(() -> LeftOut.parse(List.of("feature: a", "  SomeTest", "feature: b", "  SomeTest")))
                .hasMessageContaining("SomeTest twice");
    }

    private Map<String, Long> countByKind(Stream<Method> tests) {
        return tests.map(test -> leftOut.reason(test).orElse("run").split(":", 2)[0])
                .collect(Collectors.groupingBy(kind -> kind, Collectors.counting()));
    }

    private static Stream<Method> streamsTests() {
        return Stream.of(StreamsSuiteTest.class
                        .getAnnotation(SelectClasses.class)
                        .value())
                .flatMap(LeftOutTest::tests);
    }

    private static Stream<Method> clientTests() throws URISyntaxException {
        URI jar = ClientsTestUtils.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        return ReflectionSupport.streamAllClassesInClasspathRoot(
                        URI.create("jar:" + jar + "!/"), type -> true, name -> name.endsWith("Test"))
                .flatMap(LeftOutTest::tests);
    }

    private static Stream<Method> tests(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class));
    }
}
