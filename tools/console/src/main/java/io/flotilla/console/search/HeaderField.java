package io.flotilla.console.search;

import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Excerpt;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The headers of one name, which conditions and columns write as {@code header:NAME}. */
public record HeaderField(String name) {
    public static final String PREFIX = "header:";

    /** The headers in which Spring's dead letters and retry topics hold a big-endian whole number, of up to eight bytes. */
    private static final Pattern NUMBERS = Pattern.compile("(kafka_dlt-|kafka_|x-)original-(partition|offset|timestamp)"
            + "|kafka_deliveryAttempt|retry_topic-(attempts|original-timestamp|backoff-timestamp)");

    /** Returns the {@link #text} of each of the record's headers with this name. */
    public List<String> valuesIn(Candidate record) {
        return record.headers().stream()
                .filter(header -> header.key().equals(name))
                .map(header -> text(Excerpt.of(header.value(), null, Integer.MAX_VALUE)))
                .toList();
    }

    /** Returns the number in one of Spring's numeric headers, and otherwise the value as text or hex digits. */
    public String text(@Nullable Excerpt value) {
        return value != null && isNumber(value)
                ? new BigInteger(value.head()).toString()
                : ByteText.inline(value, false);
    }

    private boolean isNumber(Excerpt value) {
        return value.isWhole()
                && value.size() <= Long.BYTES
                // Other frameworks write text under the same names.
                && (ByteText.text(value).isEmpty() || (value.size() == 1 && value.head()[0] < ' '))
                && NUMBERS.matcher(name).matches();
    }
}
