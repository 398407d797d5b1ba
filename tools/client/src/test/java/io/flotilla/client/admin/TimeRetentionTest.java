package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeRetentionTest {
    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1000, 8999, true",
        "retention.ms, 1000, 9000, false",
        "retention.ms, 1000, -1, false",
        "retention.ms, -1, 0, false",
        "cleanup.policy, compact, 0, false",
        "cleanup.policy, 'compact,delete', 0, true",
        "message.timestamp.type, LogAppendTime, 0, false"
    })
    void expiresOnlyWhatTheTopicDeletesByItsOwnTimestamp(String name, String value, long timestamp, boolean expired) {
        Map<String, String> settings = new HashMap<>(Map.of("retention.ms", "1000"));
        settings.put(name, value);
        assertThat(TimeRetention.of("t", settings).hasExpired(timestamp, 10_000))
                .isEqualTo(expired);
    }

    @Test
    void namesTheGroupsThatDelayTheDeletion() {
        assertThat(TimeRetention.of("t", Map.of("retention.ms", "1000", "retention.hold.groups", "billing"))
                        .consequence())
                .contains("wait for billing")
                .doesNotContain("within minutes");
    }
}
