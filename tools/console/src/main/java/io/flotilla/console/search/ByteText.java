package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.Excerpt;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes bytes as pages show them, and so as conditions compare them. */
public final class ByteText {
    private ByteText() {}

    /** Returns the text if the bytes are UTF-8 without control characters, other than line breaks and tabs. */
    public static Optional<String> text(Excerpt bytes) {
        CharBuffer chars = CharBuffer.allocate(bytes.head().length);
        // An excerpt may end within a character.
        if (UTF_8.newDecoder()
                .decode(ByteBuffer.wrap(bytes.head()), chars, bytes.isWhole())
                .isError()) {
            return Optional.empty();
        }
        String text = chars.flip().toString();
        boolean binary = text.chars().anyMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t');
        return binary ? Optional.empty() : Optional.of(text);
    }

    /** Returns the text, or else {@code 0x} and hex digits. An ellipsis ends what is not whole. */
    public static String inline(@Nullable Excerpt bytes, boolean alwaysHex) {
        if (bytes == null) {
            return "null";
        }
        Optional<String> text = alwaysHex ? Optional.empty() : text(bytes);
        return text.orElseGet(() -> "0x" + HexFormat.of().formatHex(bytes.head())) + (bytes.isWhole() ? "" : "…");
    }
}
