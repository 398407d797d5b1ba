package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.RecordType;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.VisibleText;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Bytes as the text of a form's field, in a notation that gives exactly these bytes back.
 *
 * @param notation {@code text}, {@code escaped}, {@code hex}, {@code null}, {@link #DECODED} or the name of a {@link RecordType}
 */
public record Editable(String notation, String text) {
    /** The notation of JSON that a schema decoded. Its bytes are that JSON, for a {@link FormEncoder}. */
    public static final String DECODED = "decoded";

    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|\\\\)?");

    /** Uses a type of fixed size if the bytes are of that type. */
    static Editable of(byte @Nullable [] bytes, @Nullable RecordType type) {
        if (bytes == null) {
            return new Editable("null", "");
        }
        if (type != null && type.size() > 0) {
            Optional<String> typed = type.decode(bytes).filter(text -> Arrays.equals(type.encode(text), bytes));
            if (typed.isPresent()) {
                return new Editable(type.toString(), typed.get());
            }
        }
        String text = new String(bytes, UTF_8);
        if (text.indexOf(0) >= 0 || !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            return new Editable("hex", HexFormat.ofDelimiter(" ").formatHex(bytes));
        }
        String escaped = escape(text, false);
        return escaped.equals(text.replace("\\", "\\\\"))
                ? new Editable("text", text)
                : new Editable("escaped", escaped);
    }

    /** Escapes what a field would hide or change: browsers normalize line breaks, and drop them from a field of one line. */
    static String escape(String text, boolean oneLine) {
        StringBuilder escaped = new StringBuilder();
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            int c = text.codePointAt(at);
            if (c == '\r' || (oneLine && c == '\n') || VisibleText.isHidden(text, at)) {
                for (char unit : Character.toChars(c)) {
                    escaped.append("\\u").append(HexFormat.of().withUpperCase().toHexDigits(unit));
                }
            } else {
                escaped.append(c == '\\' ? "\\" : "").appendCodePoint(c);
            }
        }
        return escaped.toString();
    }

    static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            String code = escape.group(1);
            if (code == null) {
                throw Refusal.badInput(
                        "In escaped text, write a backslash as \\\\, and a character as \\u and four hex digits.");
            }
            return Matcher.quoteReplacement(
                    code.length() == 1 ? code : Character.toString(HexFormat.fromHexDigits(code.substring(1))));
        });
    }

    byte @Nullable [] bytes() {
        // Browsers send each line break of a text area as CR LF.
        String typed = text.replace("\r\n", "\n");
        return switch (notation) {
            case "text", DECODED -> typed.getBytes(UTF_8);
            case "escaped" -> unescape(typed).getBytes(UTF_8);
            case "hex" -> hex(typed);
            case "null" -> {
                if (!typed.isEmpty()) {
                    throw Refusal.badInput("A field that is set to Null has text. Clear it, or choose Text.");
                }
                yield null;
            }
            default -> encode(typed);
        };
    }

    private byte[] encode(String typed) {
        RecordType type = RecordType.named(notation)
                .orElseThrow(() -> Refusal.badInput(
                        "'" + notation + "' is not text, escaped, hex, null or a type such as int64."));
        try {
            return type.encode(typed);
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput(e.getMessage() + ".");
        }
    }

    private static byte[] hex(String text) {
        try {
            return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("A field that is set to Hex must hold pairs of hex digits, such as 0a ff.");
        }
    }
}
