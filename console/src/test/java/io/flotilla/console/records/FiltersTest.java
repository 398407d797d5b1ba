package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.records.RecordFilter;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FiltersTest {
    private record Given(ByteBuf key, ByteBuf value, List<RecordHeader> headers) implements RecordFilter.Candidate {}

    private static final Given ORDER =
            new Given(bytes("{\"region\":\"eu west\"}"), bytes("""
            {"idea": {"id": 1}, "id": 9007199254740993, "total": 10.50, "big": "77", "note": null, "city": "Zürich and Bern",
             "items": [{"sku": "a"}, {"sku": "b"}], "payer": {"com.acme.Card": {"valid": true}}}"""), List.of(RecordHeader.of("trace", "X-17")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id = 9007199254740993                 | true
            id = 9007199254740992                 | false
            id = 1                                | false
            $.idea.id==1                          | true
            total = 10.5 and big > 9              | true
            total = 10.5 and big < 9              | false
            city > 9                              | false
            city ~ "ZÜRICH and"                   | true
            note = null                           | true
            note                                  | true
            missing != 1                          | false
            items.sku = b                         | true
            items[0].sku = b                      | false
            items[1].sku = b                      | true
            payer.com.acme.Card.valid = true      | true
            key:region = "eu west"                | true
            region                                | false
            """)
    void fields(String condition, boolean matches) {
        assertThat(Filters.of("", "", condition).matches(ORDER)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({
        "zürich,exact,false",
        "Zürich,'',true",
        "zÜRICH,nocase,true",
        "^X-\\d{2}$,regex,true",
        "^X-\\d$,regex,false"
    })
    void text(String search, String match, boolean matches) {
        assertThat(Filters.of(search, match, "").matches(ORDER)).isEqualTo(matches);
    }

    @Test
    void whatIsNotJsonHasNoFields() {
        assertThat(Filters.of("", "", "a.b = 1").matches(new Given(null, bytes("{\"a\":[1,"), List.of())))
                .isFalse();
        assertThat(Filters.of("", "", "a").matches(new Given(null, null, List.of())))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"(?=a),'',is invalid", "((a{999}){999}){999},'',repeats too much", "'',a = b c,is not a condition"})
    void badInputSaysWhatIsWrong(String regex, String fields, String message) {
        assertThatThrownBy(() -> Filters.of(regex, "regex", fields)).hasMessageContaining(message);
    }

    @Test
    void aRegularExpressionStopsWithinARecordWhenItsTimeIsUp() {
        String text = "a".repeat(20_000) + "7";
        assertThat(new SearchRegex("\\d", Duration.ofHours(1)).isFoundIn(text)).isTrue();
        assertThatThrownBy(() -> new SearchRegex("\\d", Duration.ZERO).isFoundIn(text))
                .hasMessageContaining("for one record. Simplify it");
    }

    @Test
    void aStepBeyondTheSlotsDoesNotWait() {
        SearchSlots slots = new SearchSlots();
        assertThat(nest(slots, SearchSlots.SLOTS + 1)).isEqualTo("busy");
        assertThat(nest(slots, SearchSlots.SLOTS)).isEqualTo("ran");
    }

    private static String nest(SearchSlots slots, int steps) {
        return steps == 0 ? "ran" : slots.run(() -> nest(slots, steps - 1), () -> "busy");
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }
}
