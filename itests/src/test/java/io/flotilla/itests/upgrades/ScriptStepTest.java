package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The comparison of {@link ScriptCompatibilityTest} sees each kind of break. */
final class ScriptStepTest {
    private static final ScriptStep BEFORE = step("[{'name': 'a', 'lag': 1, 'age': 2, 'host': null}]", 0);

    @Test
    void newFieldsAndOtherValuesBreakNothing() {
        ScriptStep after = step("[{'name': 'b', 'lag': 5, 'age': 0, 'host': 'h', 'more': true}]", 0);

        assertThat(after.breaksSince(BEFORE)).isEmpty();
    }

    @Test
    void exitCodesMissingFieldsAndOtherTypesAreBreaks() {
        assertThat(step("[{'name': 'a', 'lag': null, 'age': 2.5}]", 3).breaksSince(BEFORE))
                .containsExactly(
                        "the exit code was 0 and is 3",
                        "$[].age was [INTEGER] and is [NUMBER]",
                        "$[].host is missing",
                        "$[].lag was [INTEGER] and is [NULL]");
    }

    @Test
    void textAfterTheJsonIsABreak() {
        assertThatThrownBy(() -> step("[] Done.", 0).breaksSince(BEFORE)).hasMessageContaining("more than JSON");
    }

    private static ScriptStep step(String json, int exit) {
        String transcript = ">>> works group list --json\r\n" + json.replace('\'', '"') + "\r\n<<< " + exit + "\r\n";
        return ScriptStep.parse(transcript).get(0);
    }
}
