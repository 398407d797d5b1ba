package io.flotilla.wire.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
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
        var topic = BuiltInDeadLetterTopic.of(source, group);

        assertThat(topic.name()).isEqualTo(name);
        assertThat(BuiltInDeadLetterTopic.parse(name)).contains(topic);
    }

    @ParameterizedTest
    @CsvSource({"4, g, 245", "4, я, 44", "4, 😀, 8000", "206, g, 36"})
    void aGroupIdThatDoesNotFitGetsATopicOfItsOwn(int sourceLength, String letter, int letters) {
        String group = letter.repeat(letters);
        var topic = BuiltInDeadLetterTopic.of("t".repeat(sourceLength), group);

        assertThat(topic.name()).hasSizeLessThanOrEqualTo(249);
        assertThat(BuiltInDeadLetterTopic.parse(topic.name())).contains(topic);
        assertThat(topic.isOf(group)).isTrue();
        assertThat(topic.isOf(group + letter)).isFalse();
        assertThat(topic.isOf(topic.group())).isFalse();
    }

    @Test
    void theShortFormNeverChanges() {
        assertThat(BuiltInDeadLetterTopic.of("jobs", "g".repeat(245)).name())
                .isEqualTo("__dlq.jobs.." + "g".repeat(202) + "_7edb9233297319317695f308f83fec705c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a..b", "__dlq.a.b", "__dlq...b", "__dlq.a..", "__dlq.a..b_", "__dlq.a..b_xy", "__dlq.a.._62"})
    void otherNamesAreOrdinary(String name) {
        assertThat(BuiltInDeadLetterTopic.parse(name)).isEmpty();
    }
}
