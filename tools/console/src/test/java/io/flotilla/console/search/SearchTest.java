package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.search.Search.MissingField;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTest {
    private static final Candidate ORDER = record("{\"region\":\"eu west\"}", """
            {"idea": {"id": 1}, "id": 9007199254740993, "total": 10.50, "big": "77", "note": null, "city": "Zürich and Bern",
             "items": [{"sku": "a"}, {"sku": "b"}], "payer": {"com.acme.Card": {"valid": true}}}""", RecordHeader.of("trace", "X-17"));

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
        assertThat(new Search("", "", condition).matches(ORDER)).isEqualTo(matches);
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
        assertThat(new Search(search, match, "").matches(ORDER)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zip = 01234      | false
            zip != 01234     | true
            zip = 1234       | true
            code = 01234     | true
            code = 1234      | false
            code = 001234    | false
            code > 999       | true
            share = 0.50     | true
            """)
    void digitsWithALeadingZeroEqualOnlyTheSameText(String condition, boolean matches) {
        Candidate record = record(null, "{\"zip\": \"1234\", \"code\": \"01234\", \"share\": 0.5}");
        assertThat(new Search("", "", condition).matches(record)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            header:trace.id = a                       | true
            header:trace.id = b and id = 1            | true
            header:trace.id = c                       | false
            header:trace.id                           | true
            header:id                                 | false
            header:id != 1                            | false
            header:"sent by" ~ SHOP                   | true
            header:kafka_dlt-original-partition > 6   | true
            header:kafka_dlt-original-partition = 8   | false
            """)
    void headers(String condition, boolean matches) {
        Candidate record = record(
                null,
                "{\"id\": 1}",
                RecordHeader.of("trace.id", "a"),
                RecordHeader.of("trace.id", "b"),
                RecordHeader.of("sent by", "the shop"),
                RecordHeader.of("kafka_dlt-original-partition", "\0\0\0\7"));
        assertThat(new Search("", "", condition).matches(record)).isEqualTo(matches);
    }

    @Test
    void aHeaderThatNoRecordHasIsNamed() {
        Search search = new Search("", "", "header:trace and header:tracer = 1");
        search.matches(ORDER);
        assertThat(search.missingFields()).containsExactly(new MissingField("header:tracer", "header:trace"));
    }

    @Test
    void whatIsNotJsonHasNoFields() {
        assertThat(new Search("", "", "a.b = 1").matches(record(null, "{\"a\":[1,")))
                .isFalse();
        assertThat(new Search("", "", "a").matches(record(null, null))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "(?=a),'',is invalid",
        "((a{999}){999}){999},'',repeats too much",
        "'',a = b c,is not a condition",
        "'',a == 'b,is not a condition"
    })
    void badInputSaysWhatIsWrong(String regex, String fields, String message) {
        assertThatThrownBy(() -> new Search(regex, "regex", fields)).hasMessageContaining(message);
    }

    @Test
    void aRegularExpressionStopsWithinARecordWhenItsTimeIsUp() {
        String text = "a".repeat(20_000) + "7";
        assertThat(new SearchRegex("\\d", Duration.ofHours(1)).isFoundIn(text)).isTrue();
        assertThatThrownBy(() -> new SearchRegex("\\d", Duration.ZERO).isFoundIn(text))
                .hasMessageContaining("for one record. Simplify it");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            state = 'open now'                     | true
            state = 'open'                         | false
            state != 'open now'                    | false
            state <> 'shut' AND paid = False       | true
            state = “open now” and name = ‘O'Neil’ | true
            state = „open now“                     | true
            state = «open now»                     | true
            name = O'Neil                          | true
            name = 'O\\'Neil'                      | true
            id = '42'                              | true
            id = 42.0                              | true
            .state ~ 'OPEN'                        | true
            "first name" = Zoë                     | true
            $['first name'] = 'Zo\\u00eb'          | true
            größe = 1                              | true
            items[*].sku = a/b                     | true
            .items[].'sku' = "a/b"                 | true
            key:'user id' = 7                      | true
            """)
    void conditionsTakeTheSpellingsThatPeopleBring(String condition, boolean matches) {
        Candidate record = record("{'user id': 7}", """
                {"ratio": NaN, "state": "open now", "paid": false, "name": "O'Neil", "id": "42", "first name": "Zo\\u00eb",
                 "gr\\u00f6\\u00dfe": 1, "items": [{"sku": "a\\/b"}]}""");
        assertThat(new Search("", "", condition).matches(record)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a": "M\\u00fcller"}                   | Müller         | exact  | true
            {"a": "M\\u00FCller"}                   | MÜLLER         | nocase | true
            {"a": "M\\u00fcller"}                   | "M.ller"       | regex  | true
            {"a": "M\\u00fcller"}                   | M\\u00fcller   | exact  | true
            {"a": "Müller"}                         | M\\u00fcller   | exact  | true
            {"a": "\\ud83d\\ude00"}                 | 😀             | exact  | true
            {"a": "\\ud83d\\ude00"}                 | : "."          | regex  | true
            {"a": "x\\/y"}                          | x/y            | exact  | true
            {"a": "say \\"hi\\""}                   | say "hi"       | exact  | true
            {"a": "{\\"b\\": \\"M\\\\u00fcller\\"}"} | Müller        | exact  | true
            {"a": "C:\\\\table"}                    | C:\\table      | exact  | true
            {"a": "C:\\\\table"}                    | \\t            | regex  | false
            {"a": "\\u00f\\                         | ü              | exact  | false
            """)
    void escapedJsonIsFoundInKeysValuesAndHeaders(String json, String text, String match, boolean matches) {
        for (Candidate record :
                List.of(record(json, null), record(null, json), record(null, null, RecordHeader.of("h", json)))) {
            assertThat(new Search(text, match, "").matches(record)).isEqualTo(matches);
        }
    }

    @Test
    void aFieldThatNoRecordHasIsNamed() {
        Search search = new Search(
                "absent", "", "id = 2 and totl > 1 and CITY and valid and key:regoin and colour and late and note = 1");
        search.matches(ORDER);
        search.matches(record(null, "{\"late\": 1}"));
        assertThat(search.missingFields())
                .containsExactly(
                        new MissingField("totl", "total"),
                        new MissingField("CITY", "city"),
                        new MissingField("valid", "payer.com.acme.Card.valid"),
                        new MissingField("key:regoin", "key:region"),
                        new MissingField("colour", null));
    }

    private static Candidate record(String key, String value, RecordHeader... headers) {
        return new Candidate("t", new Record(0, 0, bytes(key), bytes(value), List.of(headers)), Decoder.NONE);
    }

    private static ByteBuf bytes(String text) {
        return text == null ? null : Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }
}
