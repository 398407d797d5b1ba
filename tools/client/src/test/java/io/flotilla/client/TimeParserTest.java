package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.wire.text.Amounts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParserTest {
    private static final Instant NOW = Instant.parse("2026-03-08T12:00:00Z");

    private static Instant parse(String text, String zone) {
        return new TimeParser(Clock.fixed(NOW, ZoneId.of(zone))).parse(text);
    }

    /** The user's zone is two hours ahead of UTC. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01 12:00:00.000 UTC",
                "2026-03-01 14:00:00.000",
                "2026-03-01 13:00:00.000+01:00 · 2026-03-01 12:00:00.000 UTC",
                "2026-03-01T13:00:00+0100",
                "2026-03-01 13:00:00+01",
                "2026-03-01 17:30 +05:30",
                "2026-03-01 17:30 GMT+5:30",
                "2026-03-01t12:00:00z",
                "[2026-03-01 14:00:00,000]",
                " \"2026-03-01\u00a012:00 GMT\"\r\n",
                "2026-03-01T13:00+01:00[Europe/Berlin]",
                "2026-03-01 07:00 America/New_York",
                "2026-03-01 06:00:00.000000000 -0600 CST m=+0.000012",
                "2026-03-01 15:00:00 +0300 +03",
                "2026/03/01 14:00:00",
                "2026/3/1 2:00\u202fPM",
                "[01/Mar/2026:13:00:00 +0100]",
                "01-Mar-2026 14:00:00.000",
                "Sun, 01 Mar 2026 12:00:00 GMT",
                "Sun 2026-03-01 13:00:00 CET",
                "Sun Mar  1 12:00:00 UTC 2026",
                "Sun Mar  1 07:00:00 AM EST 2026",
                "Sun Mar  1 09:00:00 -03 2026",
                "Sun  1 Mar 12:00:00 GMT 2026",
                "Sun 01 Mar 2026 12:00:00 PM UTC",
                "[Sun Mar 01 14:00:00.000000 2026]",
                "Sun Mar 1 13:00:00 2026 +0100",
                "Sun Mar 01 2026 13:00:00 GMT+0100 (Central European Standard Time)",
                "Mar 1, 2026 @ 14:00:00.000",
                "March 1, 2026 at 2:00 PM",
                "1w",
                "6d23h60m",
                "7 days ago"
            })
    void eachSpellingIsTheSameInstant(String text) {
        assertThat(parse(text, "+02:00")).isEqualTo("2026-03-01T12:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-01 12:00:00,3 UTC    | UTC             | 2026-03-01T12:00:00.3Z
            2026-03-01 12:05 AM          | UTC             | 2026-03-01T00:05:00Z
            1 Sept 2026 UTC              | Asia/Tokyo      | 2026-09-01T00:00:00Z
            2026-03-01 UTC               | Asia/Tokyo      | 2026-03-01T00:00:00Z
            Sun Mar  1 06:00:00 CST 2026 | America/Chicago | 2026-03-01T12:00:00Z
            Sun Mar  1 20:00:00 CST 2026 | Asia/Shanghai   | 2026-03-01T12:00:00Z
            2026-07-01 13:00 BST         | Europe/London   | 2026-07-01T12:00:00Z
            2026-11-01 01:30 CDT         | America/Chicago | 2026-11-01T06:30:00Z
            2026-11-01 01:30 CST         | America/Chicago | 2026-11-01T07:30:00Z
            """)
    void fractionsHalfDaysAndTheUsersOwnZoneCount(String text, String zone, Instant time) {
        assertThat(parse(text, zone)).isEqualTo(time);
    }

    @Test
    void aPrintedDurationIsAnAge() {
        for (Duration age : new Duration[] {Duration.ofSeconds(40), Duration.ofMinutes(125), Duration.ofHours(147)}) {
            assertThat(parse(Amounts.duration(age), "UTC")).isEqualTo(NOW.minus(age));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            01/02/2026               | write the year first
            1.2.26 12:00             | write the year first
            2026-03-01 12:00 CST     | the zone CST is ambiguous
            2026-03-01 12:00 IST     | the zone IST is ambiguous
            Mar  1 12:00:00          | write the whole date
            12:00:00                 | write the whole date
            2026-02-30               | write 2026
            1 Mar 26                 | write 2026
            2026-03-01 13:00 PM      | write 2026
            2026-03-01 12:00 +25:00  | write 2026
            2026-03-01-05            | write 2026
            2026-03-01 12:00 INFO up | write 2026
            1h30                     | write 2026
            1M                       | write 2026
            99999999999999999w       | write 2026
            """)
    void aRefusalSaysWhatToWrite(String text, String advice) {
        assertThatThrownBy(() -> parse(text, "UTC"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(advice);
    }
}
