package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.RecordFilter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds a text or a regular expression in keys, values and headers, as written and without JSON's escapes. For one thread. */
final class TextFilter implements RecordFilter {
    /** JSON in a string of other JSON is escaped once more. */
    private static final int MAX_ESCAPE_LEVELS = 3;

    private final Predicate<ByteBuf> finder;

    TextFilter(String text, String match) {
        Predicate<ByteBuf> asTyped = finder(text, match);
        // Users also paste escaped text, from a log for example.
        this.finder = !match.equals("regex") && text.contains("\\u")
                ? asTyped.or(finder(JsonEscapes.resolve(text), match))
                : asTyped;
    }

    /** Upper case, because some letters, such as sigma, have two lower cases. */
    static String fold(String text) {
        return text.toUpperCase(Locale.ROOT);
    }

    private static Predicate<ByteBuf> finder(String text, String match) {
        return switch (match) {
            case "", "exact" -> {
                ByteBuf needle = utf8(text);
                yield bytes -> ByteBufUtil.indexOf(needle, bytes) >= 0;
            }
            case "nocase" -> {
                String needle = fold(text);
                yield bytes -> fold(bytes.toString(UTF_8)).contains(needle);
            }
            case "regex" -> {
                SearchRegex regex = new SearchRegex(text);
                yield bytes -> regex.isFoundIn(bytes.toString(UTF_8));
            }
            default -> throw ClientException.fatal("'match' must be exact, nocase or regex.");
        };
    }

    @Override
    public boolean matches(Candidate record) {
        return record.keyForms().stream().anyMatch(this::isIn)
                || record.valueForms().stream().anyMatch(this::isIn)
                || record.headers().stream().anyMatch(header -> isIn(utf8(header.key())) || isIn(header.value()));
    }

    private boolean isIn(@Nullable ByteBuf bytes) {
        return bytes != null && (finder.test(bytes) || (has(bytes, '\\') && has(bytes, '"') && isInUnescaped(bytes)));
    }

    private boolean isInUnescaped(ByteBuf bytes) {
        String text = bytes.toString(UTF_8);
        boolean hasStrings = true;
        for (int level = 0; level < MAX_ESCAPE_LEVELS && hasStrings; level++) {
            hasStrings = text.contains("\\\"");
            text = JsonEscapes.resolve(text);
            if (finder.test(utf8(text))) {
                return true;
            }
        }
        return false;
    }

    private static boolean has(ByteBuf bytes, char ascii) {
        return bytes.bytesBefore((byte) ascii) >= 0;
    }

    private static ByteBuf utf8(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }
}
