package io.flotilla.broker.controller.rules;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.metadata.ConfigResource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 does not answer. */
class CordonRulesTest {
    private final CordonRules rules =
            new CordonRules(Map.of(1, List.of(Path.of("/a"), Path.of("/b")), 2, List.of(Path.of("/c"))));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1  | ''    | /a,/b/
            1  | /gone | /gone,/a
            1  | *,/a  | *,/a
            '' | ''    | /c
            3  | ''    | *
            3  | /a,/b | /a
            """)
    void accepts(String broker, String before, String after) {
        assertThatCode(() -> change(broker, before, after)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1  | /a,/c | names /c, which is none of the log directories
            1  | *,/a  | beside *
            '' | /d    | names /d
            3  | /a    | try again once it runs
            """)
    void refuses(String broker, String after, String message) {
        assertThatThrownBy(() -> change(broker, "", after))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(message);
    }

    private void change(String broker, String before, String after) {
        rules.check(
                new ConfigResource(ConfigResource.BROKER, broker),
                Map.of("cordoned.log.dirs", before),
                Map.of("cordoned.log.dirs", after));
    }
}
