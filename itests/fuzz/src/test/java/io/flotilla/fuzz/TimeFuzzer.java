package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.options.DurationArgument;
import io.flotilla.client.TimeParser;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/** A time or an age is refused with a message, or is an instant that a request can carry. A duration is refused, or keeps its length in each unit. */
public final class TimeFuzzer {
    private static final TimeParser PARSER =
            new TimeParser(Clock.fixed(Instant.parse("2026-03-08T12:00:00Z"), ZoneId.of("America/Chicago")));

    private TimeFuzzer() {}

    public static List<byte[]> seeds() {
        return Stream.of(
                        "2026-03-01T12:00:00.5+01:00[Europe/Berlin]",
                        "2026-03-01 12:00:00,300 +0100 CET m=+0.5",
                        "[01/Mar/2026:12:00:00 +0100]",
                        "Sun Mar  1 12:00:00 PM CST 2026",
                        "Mar 1, 2026 @ 12:00:00.000",
                        "1772366400000",
                        "1h30m",
                        "1w 1.5h ago")
                .map(seed -> seed.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, UTF_8);
        checkDuration(text);
        Instant time;
        try {
            time = PARSER.parse(text);
        } catch (IllegalArgumentException refused) {
            Fuzz.check(String.valueOf(refused.getMessage()).contains("is not a time; "), "the refusal gives no advice");
            return;
        }
        var unused = time.toEpochMilli();
    }

    private static void checkDuration(String text) {
        try {
            var unused = new DurationArgument.Minutes().convert(text);
            long millis = new DurationArgument.LongMillis().convert(text);
            int seconds = new DurationArgument.Seconds().convert(text);
            // A plain number is in the option's own unit.
            Fuzz.check(millis == seconds || millis == seconds * 1_000L, "the units disagree");
        } catch (TypeConversionException expected) {
            // The one way to refuse a duration.
        }
    }
}
