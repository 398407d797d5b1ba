package io.flotilla.wire.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BuiltInDeadLetterTopicTest {
    /** Stored topics depend on these names. */
    @ParameterizedTest
    @CsvSource({
        "jobs, workers, __dlq.jobs..workers",
        "sales.jobs, sales.workers-2, __dlq.sales.jobs..sales.workers-2",
        "a.., .b..c., __dlq.a...._2eb._2ec.",
        "a_b, c_d é/, __dlq.a_b..c_5fd_20_c3_a9_2f"
    })
    void theNameTellsItsSourceAndGroup(String source, String group, String name) {
        var topic = new BuiltInDeadLetterTopic(source, group);

        assertThat(topic.name()).isEqualTo(name);
        assertThat(BuiltInDeadLetterTopic.parse(name)).contains(topic);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a..b", "__dlq.a.b", "__dlq...b", "__dlq.a..", "__dlq.a..b_", "__dlq.a..b_xy", "__dlq.a.._62"})
    void otherNamesAreOrdinary(String name) {
        assertThat(BuiltInDeadLetterTopic.parse(name)).isEmpty();
    }
}
