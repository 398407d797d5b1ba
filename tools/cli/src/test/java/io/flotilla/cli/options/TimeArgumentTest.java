package io.flotilla.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {
    private final TimeArgument times =
            new TimeArgument(Clock.fixed(Instant.parse("2026-03-08T12:00:00Z"), ZoneOffset.ofHours(2)));

    @ParameterizedTest
    @CsvSource({
        "2026-03-01T12:00:00Z,        2026-03-01T12:00:00Z",
        "2026-03-01T12:00:00.5-01:00, 2026-03-01T13:00:00.5Z",
        "2026-03-01 12:00,            2026-03-01T10:00:00Z",
        "2026-03-01,                  2026-02-28T22:00:00Z",
        "1772366400000,               2026-03-01T12:00:00Z",
        "15m,                         2026-03-08T11:45:00Z",
        "7d,                          2026-03-01T12:00:00Z"
    })
    void readsEachForm(String text, Instant time) {
        assertThat(times.convert(text)).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "15", "1772366400", "-5m", "2026-13-01", "2026-03-01T25:00", "1M"})
    void refusesTheRest(String text) {
        assertThatThrownBy(() -> times.convert(text)).hasMessageContaining("is not a time; write");
    }
}
