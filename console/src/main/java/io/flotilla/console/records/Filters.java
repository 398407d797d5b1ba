package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.RecordFilter;
import io.flotilla.console.web.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds the filter that the search form describes. Bad input is a {@link Refusal}. */
final class Filters {
    private static final int MAX_CHARS = 200;

    private Filters() {}

    /**
     * Returns a filter for one thread. A record must match both the search and the fields; an empty one matches all.
     *
     * @param match how to read {@code search}: {@code exact} (the default), {@code nocase} or {@code regex}
     */
    static RecordFilter of(String search, String match, String fields) {
        if (search.length() > MAX_CHARS || fields.length() > MAX_CHARS) {
            throw Refusal.badInput("Search for at most " + MAX_CHARS + " characters.");
        }
        RecordFilter text = search.isEmpty() ? RecordFilter.ALL : anywhere(finder(search, match));
        if (fields.isBlank()) {
            return text;
        }
        FieldFilter json = FieldFilter.parse(fields);
        return record -> text.matches(record) && json.matches(record);
    }

    /** Upper case, because some letters, such as sigma, have two lower cases. */
    static String fold(String text) {
        return text.toUpperCase(Locale.ROOT);
    }

    private static Predicate<ByteBuf> finder(String search, String match) {
        return switch (match) {
            case "", "exact" -> {
                ByteBuf needle = Unpooled.wrappedBuffer(search.getBytes(UTF_8));
                yield bytes -> ByteBufUtil.indexOf(needle, bytes) >= 0;
            }
            case "nocase" -> {
                String needle = fold(search);
                yield bytes -> fold(bytes.toString(UTF_8)).contains(needle);
            }
            case "regex" -> {
                SearchRegex regex = new SearchRegex(search);
                yield bytes -> regex.isFoundIn(bytes.toString(UTF_8));
            }
            default -> throw Refusal.badInput("'match' must be exact, nocase or regex.");
        };
    }

    private static RecordFilter anywhere(Predicate<ByteBuf> finder) {
        return record -> has(finder, record.key())
                || has(finder, record.value())
                || record.headers().stream()
                        .anyMatch(header ->
                                finder.test(Unpooled.wrappedBuffer(header.key().getBytes(UTF_8)))
                                        || has(finder, header.value()));
    }

    private static boolean has(Predicate<ByteBuf> finder, @Nullable ByteBuf bytes) {
        return bytes != null && finder.test(bytes);
    }
}
