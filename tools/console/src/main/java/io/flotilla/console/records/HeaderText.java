package io.flotilla.console.records;

import io.flotilla.client.records.Excerpt;
import io.flotilla.client.records.Found;
import java.math.BigInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** How a page writes the value of a header. */
@NullMarked
public final class HeaderText {
    /** The headers in which Spring's dead letters and retry topics hold a big-endian whole number, of up to eight bytes. */
    private static final Pattern NUMBERS = Pattern.compile("(kafka_dlt-|kafka_|x-)original-(partition|offset|timestamp)"
            + "|kafka_deliveryAttempt|retry_topic-(attempts|original-timestamp|backoff-timestamp)");

    private HeaderText() {}

    /** Returns the number in one of Spring's numeric headers, and otherwise the value as the rendering writes it. */
    public static String of(Found.Header header, Rendering rendering) {
        Excerpt value = header.value();
        if (value == null || rendering == Rendering.HEX) {
            return rendering.inline(value);
        }
        boolean isNumber = value.isWhole()
                && value.size() <= Long.BYTES
                // Other frameworks write text under the same names.
                && (rendering.isHex(value) || (value.size() == 1 && value.head()[0] < ' '))
                && NUMBERS.matcher(header.name()).matches();
        return isNumber ? new BigInteger(value.head()).toString() : rendering.inline(value);
    }
}
