package io.flotilla.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.records.Excerpt;
import io.flotilla.client.records.Found;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeaderTextTest {
    @ParameterizedTest
    @CsvSource({
        "kafka_dlt-original-partition,  00000003,         JSON, 3",
        "kafka_dlt-original-offset,     0000000000001267, TEXT, 4711",
        "kafka_original-timestamp,      ffffffffffffffff, JSON, -1",
        "retry_topic-backoff-timestamp, 019b76daa800,     JSON, 1767225600000",
        "retry_topic-attempts,          02,               JSON, 2",
        "x-original-offset,             34373131,         JSON, 4711",
        "x-original-offset,             '',               JSON, ''",
        "kafka_dlt-original-partition,  00000003,         HEX,  0x00000003",
        "trace,                         00000003,         JSON, 0x00000003"
    })
    void showsSpringsNumbersAndLeavesTheRest(String name, String hex, Rendering rendering, String shown) {
        byte[] value = HexFormat.of().parseHex(hex);
        assertThat(HeaderText.of(new Found.Header(name, new Excerpt(value, value.length, null)), rendering))
                .isEqualTo(shown);
    }
}
