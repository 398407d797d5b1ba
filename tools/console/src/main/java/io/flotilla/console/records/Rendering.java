package io.flotilla.console.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.flotilla.client.records.Excerpt;
import io.flotilla.client.records.RecordType;
import io.flotilla.console.search.ByteText;
import io.flotilla.console.web.Refusal;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How a page writes the bytes of a record. Each way falls back to the next where it does not apply. */
public enum Rendering {
    /** Indented, if it is a JSON object or array. */
    JSON,
    /** As it is, if it is UTF-8 without control characters. */
    TEXT,
    HEX;

    private static final int HEX_LINE_BYTES = 16;
    private static final int LINE_CHARS = 160;

    /** Indentation grows with depth, so deep nesting could multiply a value's size. */
    private static final int MAX_JSON_GROWTH = 8;

    private static final JsonFactory JSON_FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    static Rendering named(String name) {
        return switch (name) {
            case "", "json" -> JSON;
            case "text" -> TEXT;
            case "hex" -> HEX;
            default -> throw Refusal.badInput("'format' must be text, json or hex.");
        };
    }

    /** Writes a key or a header's value for one line. */
    public String inline(@Nullable Excerpt bytes) {
        return ByteText.inline(bytes, this == HEX);
    }

    /** Writes the start of a key or value for a row of the table. */
    public String line(Excerpt bytes) {
        return shortened(inline(bytes));
    }

    static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LINE_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LINE_CHARS)) + "…";
    }

    /** Says which whole number some bytes would be, if they are no text and have the size of one; otherwise empty. */
    public static String asNumber(Excerpt bytes) {
        return Stream.of(RecordType.INT16, RecordType.INT32, RecordType.INT64)
                .filter(type ->
                        bytes.isWhole() && bytes.size() == type.size() && !bytes.isDecoded() && TEXT.isHex(bytes))
                .flatMap(type -> type.decode(bytes.head()).map(number -> number + " as " + type).stream())
                .findFirst()
                .orElse("");
    }

    /** Writes a value on as many lines as it needs. */
    public String block(Excerpt bytes) {
        return text(bytes)
                        .map(text -> this == JSON ? json(text, bytes.isWhole()).orElse(text) : text)
                        .orElseGet(() -> hexDump(bytes.head()))
                + (bytes.isWhole() ? "" : "…");
    }

    /** Like {@link #block}, in lines to color and fold; nothing unless it writes indented JSON of moderate length. */
    public List<JsonLine> jsonLines(Excerpt bytes) {
        return text(bytes)
                .filter(text -> this == JSON)
                .flatMap(text -> json(text, bytes.isWhole()))
                .map(json -> JsonLine.of(json + (bytes.isWhole() ? "" : "…")))
                .orElse(List.of());
    }

    /** Whether {@link #block} writes a hex dump, whose lines must not wrap. */
    public boolean isHex(Excerpt bytes) {
        return text(bytes).isEmpty();
    }

    private Optional<String> text(Excerpt bytes) {
        return this == HEX ? Optional.empty() : ByteText.text(bytes);
    }

    static Optional<String> json(String text, boolean whole) {
        if (!text.stripLeading().startsWith("{") && !text.stripLeading().startsWith("[")) {
            return Optional.empty();
        }
        StringWriter out = new StringWriter();
        try (JsonParser parser = JSON_FACTORY.createParser(text);
                JsonGenerator generator = generator(out)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken().isNumeric()) {
                    // A number keeps the digits that it was written with.
                    generator.writeNumber(parser.getText());
                } else if (!whole && parser.hasToken(JsonToken.VALUE_STRING) && endsWithinString(parser)) {
                    generator.writeRawValue(
                            text.substring((int) parser.currentTokenLocation().getCharOffset()));
                    break;
                } else {
                    generator.copyCurrentEvent(parser);
                }
                if (out.getBuffer().length() > MAX_JSON_GROWTH * text.length()) {
                    return Optional.empty();
                }
            }
        } catch (IOException e) {
            if (whole || !(e instanceof JsonEOFException)) {
                return Optional.empty();
            }
        }
        return Optional.of(out.toString());
    }

    private static boolean endsWithinString(JsonParser parser) throws IOException {
        try {
            parser.finishToken();
            return false;
        } catch (JsonEOFException e) {
            return true;
        }
    }

    private static JsonGenerator generator(StringWriter out) throws IOException {
        Separators separators = Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator("");
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        return JSON_FACTORY
                .createGenerator(out)
                .disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT)
                .setPrettyPrinter(new DefaultPrettyPrinter(separators)
                        .withObjectIndenter(indenter)
                        .withArrayIndenter(indenter));
    }

    private static String hexDump(byte[] bytes) {
        StringBuilder dump = new StringBuilder();
        for (int from = 0; from < bytes.length; from += HEX_LINE_BYTES) {
            int to = Math.min(bytes.length, from + HEX_LINE_BYTES);
            dump.append(from == 0 ? "" : "\n")
                    .append(HexFormat.of().toHexDigits(from, 6))
                    .append("  ")
                    .append(HexFormat.ofDelimiter(" ").formatHex(bytes, from, to))
                    .append("   ".repeat(from + HEX_LINE_BYTES - to))
                    .append("  ");
            for (int i = from; i < to; i++) {
                dump.append(bytes[i] >= ' ' && bytes[i] <= '~' ? (char) bytes[i] : '.');
            }
        }
        return dump.toString();
    }
}
