package io.flotilla.broker.objectstore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.log.remote.CredentialExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialWatchTest {
    @ParameterizedTest
    @CsvSource({
        "2030-01-16T23:59:59Z,",
        "2030-01-17T00:00:01Z, the SAS expires at 2030-01-31T00:00:00Z",
        "2030-02-01T00:00:00Z, the SAS expired at 2030-01-31T00:00:00Z"
    })
    void itWarnsFromTwoWeeksBeforeTheEnd(Instant now, String warning) {
        var expiry = new CredentialExpiry("the SAS", null, Instant.parse("2030-01-31T00:00:00Z"));
        var watch = new CredentialWatch(() -> Optional.of(expiry), now::toEpochMilli);

        assertThat(watch.alert().map(BackupAlert::message)).isEqualTo(Optional.ofNullable(warning));
    }

    @ParameterizedTest
    @CsvSource({"7, 167, false", "7, 57, false", "7, 55, true", "365, 337, false", "365, 335, true"})
    void itWarnsInTheLastThirdOfAShortLifetime(int lifetimeDays, int hoursLeft, boolean warns) {
        Instant end = Instant.parse("2030-01-31T00:00:00Z");
        var expiry = new CredentialExpiry("the SAS", end.minus(Duration.ofDays(lifetimeDays)), end);
        var watch =
                new CredentialWatch(() -> Optional.of(expiry), end.minus(Duration.ofHours(hoursLeft))::toEpochMilli);

        assertThat(watch.alert().isPresent()).isEqualTo(warns);
    }
}
