package io.flotilla.console.web;

import gg.jte.TemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Writes the characters that have no glyph, and may hide or reorder the text around them, as {@code <U+202E>}. */
public final class VisibleText {
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;
    private static final int ZERO_WIDTH_JOINER = 0x200D;

    private VisibleText() {}

    /** Removes white space of any kind, and invisible characters, from both ends. */
    static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isPadding(text.charAt(start))) {
            start++;
        }
        while (start < end && isPadding(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isPadding(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT;
    }

    public static String of(String text) {
        StringBuilder visible = new StringBuilder();
        split(text, (piece, replaced) -> visible.append(piece));
        return visible.toString();
    }

    /** Whether the character at an index is one of these. Tabs, line breaks and the joiners of emoji and scripts are not. */
    public static boolean isHidden(String text, int index) {
        int c = text.codePointAt(index);
        if (c == ZERO_WIDTH_JOINER || c == ZERO_WIDTH_NON_JOINER) {
            return index == 0 || text.charAt(index - 1) < 0x80;
        }
        return switch (Character.getType(c)) {
            case Character.CONTROL -> c != '\t' && c != '\n' && !text.startsWith("\r\n", index);
            case Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }

    /** Hands over runs of the text, and says which of them replace hidden characters. */
    private static void split(String text, BiConsumer<String, Boolean> pieces) {
        int at = 0;
        while (at < text.length()) {
            int start = at;
            boolean hidden = isHidden(text, at);
            StringBuilder codes = new StringBuilder();
            for (; at < text.length() && isHidden(text, at) == hidden; at = text.offsetByCodePoints(at, 1)) {
                if (hidden) {
                    codes.append(String.format(Locale.ROOT, "<U+%04X>", text.codePointAt(at)));
                }
            }
            pieces.accept(hidden ? codes.toString() : text.substring(start, at), hidden);
        }
    }

    /** Applies this to everything that a template shows. Links and the values of fields stay exact, because browsers send them back. */
    static final class Output extends OwaspHtmlTemplateOutput {
        private static final Set<String> SHOWN_ATTRIBUTES = Set.of("title", "aria-label", "placeholder", "alt");
        private static final Set<String> WITHOUT_MARKUP = Set.of("title", "option", "text", "tspan");

        private String tag = "";
        private @Nullable String attribute;

        Output(TemplateOutput html) {
            super(html);
        }

        @Override
        public void setContext(@Nullable String tagName, @Nullable String attributeName) {
            super.setContext(tagName, attributeName);
            tag = tagName == null ? "" : tagName;
            attribute = attributeName;
        }

        @Override
        public void writeUserContent(@Nullable String text) {
            if (text == null) {
                return;
            }
            if (attribute == null ? tag.equals("textarea") : !SHOWN_ATTRIBUTES.contains(attribute)) {
                super.writeUserContent(text);
            } else if (attribute != null || WITHOUT_MARKUP.contains(tag)) {
                super.writeUserContent(of(text));
            } else {
                split(text, this::writePiece);
            }
        }

        private void writePiece(String piece, boolean replaced) {
            writeContent(replaced ? "<span class=\"control\">" : "");
            super.writeUserContent(piece);
            writeContent(replaced ? "</span>" : "");
        }
    }
}
