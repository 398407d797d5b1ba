package io.flotilla.client.preview;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.Position;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PreviewTest {
    private static final Instant NOW = Instant.parse("2026-03-08T11:00:00Z");

    @Test
    void aTimeHasItsZoneAndAgeAndAFutureOneIsAnAlarm() {
        Preview past = Preview.HARMLESS.withTime(
                new Position.Time(Instant.parse("2026-03-01T11:00:00Z")), Clock.fixed(NOW, ZoneId.of("Europe/Berlin")));
        assertThat(past.notes())
                .containsExactly("The time is 2026-03-01 12:00:00 Europe/Berlin (UTC+01:00), 7 d 0 h ago.");
        assertThat(past.alarms()).isEmpty();
        Preview future = Preview.HARMLESS.withTime(
                new Position.Time(Instant.parse("2027-03-01T11:00:00Z")), Clock.fixed(NOW, ZoneOffset.UTC));
        assertThat(future.alarms()).containsExactly("The time is 2027-03-01 11:00:00 UTC, 358 d 0 h in the future.");
    }

    @Test
    void aLongListEndsWithACountAndKeepsItsNotes() {
        Preview all = Preview.all(IntStream.range(0, 25)
                .mapToObj(number -> Preview.of("Loss " + number).withNote("Note"))
                .toList());
        assertThat(all.details()).hasSize(22).endsWith("Loss 19", "And 5 more like these.", "Note");
    }
}
