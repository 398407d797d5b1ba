package io.flotilla.broker.config.read;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decodes a text file as editors save it: UTF-8, Latin-1 (which Kafka reads), a mix of the two, or UTF-16 with a byte order mark. */
@NullMarked
public final class TextLines {
    /** Byte order marks, also those of files that were joined, blanks that came with pasted text, and the end-of-file mark of DOS. */
    private static final Pattern INVISIBLE_AT_ENDS =
            Pattern.compile("^[\\s\\ufeff\\u00a0\\u200b\\x1a]+|[\\ufeff\\u00a0\\u200b\\x1a]+$");

    private TextLines() {}

    /**
     * Returns the lines, which end in LF, CR or CRLF.
     *
     * @param file names the file in messages
     * @throws UnreadableFileException if the bytes are not text in one of these encodings
     */
    public static List<String> decode(byte[] bytes, String file) {
        // Latin-1 maps each byte to one character, so this splits the lines without decoding them.
        String raw = new String(bytes, StandardCharsets.ISO_8859_1);
        List<String> lines = isUtf16(raw)
                ? new String(bytes, StandardCharsets.UTF_16).lines().toList()
                : raw.lines().map(TextLines::utf8OrLatin1).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).indexOf('\0') >= 0) {
                throw new UnreadableFileException(
                        file + ":" + (i + 1)
                                + ": the line contains zero bytes, as UTF-16, UTF-32 and binary files do; save the file as UTF-8");
            }
        }
        return lines.stream()
                .map(line -> INVISIBLE_AT_ENDS.matcher(line).replaceAll(""))
                .toList();
    }

    /** Whether a file, read as Latin-1, starts with a byte order mark of UTF-16. */
    public static boolean isUtf16(String latin1) {
        return latin1.startsWith("\u00ff\u00fe") || latin1.startsWith("\u00fe\u00ff");
    }

    /** Decodes a line that was read as Latin-1 again, if it is valid UTF-8. */
    public static String utf8OrLatin1(String latin1) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(latin1.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            return latin1;
        }
    }
}
