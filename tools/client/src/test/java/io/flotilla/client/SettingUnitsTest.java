package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingUnitsTest {
    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7d, 604800000",
        "retention.ms, 1h30m, 5400000",
        "retention.ms, 1.5 s, 1500",
        "log.retention.hours, 2w, 336",
        "offsets.retention.minutes, 1d, 1440",
        "segment.bytes, 1GiB, 1073741824",
        "retention.bytes, 1.5gb, 1500000000",
        "log.scrub.bytes.per.second, 8MiB, 8388608",
        "leader.replication.throttled.rate, 1kB, 1000",
        "producer_byte_rate, 1MiB, 1048576",
        "producer_byte_rate, 1e6, 1e6",
        "retention.ms, -1, -1",
        "retention.ms, soon, soon",
        "group.max.size, 5m, 5m",
        "ssl.key.password, 7d, 7d"
    })
    void convertsDurationsAndSizesOnly(String name, String value, String plain) {
        assertThat(SettingUnits.plain(name, value)).isEqualTo(plain);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1GiB, the unit must be ms",
        "retention.ms, 1M, the unit must be ms",
        "retention.bytes, 7d, the unit must be B",
        "retention.bytes, 1G, the unit must be B",
        "log.retention.hours, 90m, not a whole number of hours",
        "retention.bytes, 0.1KiB, not a whole number of bytes",
        "retention.bytes, 8388608TiB, more than 9223372036854775807 bytes"
    })
    void refusesWhatWouldBeAGuess(String name, String value, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingUnits.plain(name, value))
                .withMessageStartingWith(name + "=" + value)
                .withMessageContaining(problem);
    }
}
