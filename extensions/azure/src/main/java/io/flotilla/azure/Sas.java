package io.flotilla.azure;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the query of a shared access signature. */
final class Sas {
    private static final Pattern SIGNED_QUERY = Pattern.compile("(?=.*\\bsig=)\\??([\\w&=.,:+/~-]|%\\p{XDigit}{2})++");

    /** The ends of the signature and of its user delegation key. */
    private static final Pattern EXPIRY = Pattern.compile("(?:^|[?&])(?:se|ske)=([^&]+)");

    /** Their starts, which are optional. */
    private static final Pattern START = Pattern.compile("(?:^|[?&])(?:st|skt)=([^&]+)");

    private Sas() {}

    static boolean isWellFormed(String query) {
        return SIGNED_QUERY.matcher(query).matches();
    }

    /** Empty if only a stored access policy has the expiry. */
    static Optional<Instant> expiry(String query) {
        return times(EXPIRY, query).min(Comparator.naturalOrder());
    }

    /** Empty if the query names no start. */
    static Optional<Instant> start(String query) {
        return times(START, query).max(Comparator.naturalOrder());
    }

    private static Stream<Instant> times(Pattern parameters, String query) {
        return parameters
                .matcher(query)
                .results()
                .flatMap(match -> parse(match.group(1).replaceAll("%3[aA]", ":").replaceAll("%2[bB]", "+")));
    }

    private static Stream<Instant> parse(String time) {
        try {
            return Stream.of(
                    time.contains("T")
                            ? OffsetDateTime.parse(time.matches(".*T[\\d:.]+") ? time + "Z" : time)
                                    .toInstant()
                            : LocalDate.parse(time).atStartOfDay(ZoneOffset.UTC).toInstant());
        } catch (DateTimeParseException e) {
            // Azure judges the signature; a time that we cannot read only costs the warning.
            return Stream.empty();
        }
    }
}
