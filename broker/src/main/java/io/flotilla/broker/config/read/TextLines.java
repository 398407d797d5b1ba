package io.flotilla.broker.config.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decodes a text file in UTF-8. {@link PropertyFile} reads properties files, which are in Latin-1. */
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
     * @throws UnreadableFileException if the bytes are not text in UTF-8
     */
    public static List<String> decode(byte[] bytes, String file) {
        List<String> lines = new ArrayList<>();
        for (String line : latin1(bytes, file)) {
            lines.add(trim(utf8(line, file + ":" + (lines.size() + 1))));
        }
        return lines;
    }

    /** Returns the lines with one character for each byte. Throws {@link UnreadableFileException} at a zero byte. */
    static List<String> latin1(byte[] bytes, String file) {
        List<String> lines = new String(bytes, ISO_8859_1).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).indexOf('\0') >= 0) {
                throw new UnreadableFileException(
                        file + ":" + (i + 1)
                                + ": the line contains zero bytes, as UTF-16, UTF-32 and binary files do; save the file as UTF-8");
            }
        }
        return lines;
    }

    /** Decodes the bytes of a {@link #latin1} line. Throws an {@link UnreadableFileException} that names the origin. */
    static String utf8(String latin1, String origin) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(latin1.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new UnreadableFileException(origin + ": the line is not UTF-8; save the file as UTF-8");
        }
    }

    static String trim(String line) {
        return INVISIBLE_AT_ENDS.matcher(line).replaceAll("");
    }
}
