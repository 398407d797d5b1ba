package io.flotilla.schemas.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code .proto} text with Wire. A first pass bounds the nesting, and respells what Wire reads differently from protoc: comments,
 * octal and hexadecimal numbers, exponents and Unicode escapes. Lines stay where they are. Wire knows no editions, so it gets them as proto3.
 *
 * <p>Protobuf's string literals hold bytes, so each char of a string in the result is one byte. See {@link Literals#bytes}.
 */
final class ProtoText {
    /** Wire cannot read the option {@code features.(a).b}, so it gets {@code (features..a).b}. */
    static final String CUSTOM_FEATURE = "features..";

    /** A file as Wire reads it, and what Wire has no place for. The edition is null for proto2 and proto3. */
    record Parsed(ProtoFileElement file, @Nullable Edition edition, List<String> optionImports) {}

    /** Wire compares each top-level name with all earlier ones. */
    private static final int MAX_TOP_LEVEL = 5000;

    private static final Pattern WIRE_ERROR =
            Pattern.compile("Syntax error in [^:]*:(\\d+):(\\d+): (.*)", Pattern.DOTALL);
    private static final Pattern OCTAL = Pattern.compile("0[0-7]{1,22}");
    private static final Pattern HEX = Pattern.compile("0[xX][0-9a-fA-F]{1,16}");
    private static final Pattern UNICODE =
            Pattern.compile("(?:\\\\u[0-9a-fA-F]{4}){1,2}|\\\\U00(?:0[0-9a-fA-F]|10)[0-9a-fA-F]{4}");
    private static final Pattern EXTEND = Pattern.compile("extend\\s++[\\w.]++\\s*+\\{");
    private static final Pattern GROUP = Pattern.compile("group\\s++\\w++\\s*+=");

    private static final Pattern EDITION = Pattern.compile("edition(\\s*+=\\s*+)[\"'](\\w*+)[\"']");
    private static final Pattern FEATURE = Pattern.compile("features\\.\\(");
    private static final Pattern VISIBILITY = Pattern.compile("(export|local)(?=\\s++(?:message|enum)\\s++\\w)");
    private static final Pattern OPTION_IMPORT = Pattern.compile("import\\s++option\\s*+[\"']([^\"'\\\\\\n]*+)[\"']");

    private final String in;
    private final int maxDepth;
    private final StringBuilder out = new StringBuilder();
    private int position;
    private int depth;
    private int topLevel;
    private boolean firstWord = true;
    private @Nullable Edition edition;
    private final List<String> optionImports = new ArrayList<>();

    /** Whether only names and commas have followed the word {@code reserved}. */
    private boolean inReservedNames;
    /** The depth of the open {@code extend} block's body, or -1. */
    private int extendDepth = -1;

    private ProtoText(String text, int maxDepth) {
        this.in = asBytes(text);
        this.maxDepth = maxDepth;
    }

    static Parsed parse(String text, int maxDepth) {
        ProtoText pass = new ProtoText(text, maxDepth);
        String prepared = pass.prepare();
        try {
            return new Parsed(
                    ProtoParser.Companion.parse(Location.get("schema"), prepared), pass.edition, pass.optionImports);
        } catch (RuntimeException e) {
            Matcher error = WIRE_ERROR.matcher(Mistake.reason(e));
            if (!error.matches()) {
                throw new Mistake(Mistake.reason(e));
            }
            throw new Mistake(
                    Integer.parseInt(error.group(1)), Integer.parseInt(error.group(2)), pass.explain(error.group(3)));
        }
    }

    /** Returns the {@code export} or {@code local} of a type, which Wire gets as the only comments. */
    static Optional<SymbolVisibility> visibility(TypeElement type) {
        return switch (type.getDocumentation()) {
            case "export" -> Optional.of(SymbolVisibility.VISIBILITY_EXPORT);
            case "local" -> Optional.of(SymbolVisibility.VISIBILITY_LOCAL);
            default -> Optional.empty();
        };
    }

    private String explain(String reason) {
        if (reason.startsWith("edition is not")) {
            return "the edition must come first, as in edition = \"2023\";";
        }
        if (edition != null && reason.startsWith("'required' label")) {
            return "editions have no label required; use features.field_presence";
        }
        if (reason.startsWith("unexpected label: ")) {
            return "unexpected '" + reason.substring("unexpected label: ".length())
                    + "' (without syntax = \"proto3\", a field starts with optional, required or repeated)";
        }
        return reason.startsWith("expected field declaration") ? "a group may hold only plain fields" : reason;
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private String prepare() {
        while (position < in.length()) {
            char c = in.charAt(position);
            if (in.startsWith("//", position)) {
                int end = in.indexOf('\n', position);
                blankUpTo(end < 0 ? in.length() : end);
            } else if (in.startsWith("/*", position)) {
                int end = in.indexOf("*/", position + 2);
                if (end < 0) {
                    throw mistake("the comment has no end");
                }
                blankUpTo(end + 2);
            } else if (c == '"' || c == '\'') {
                string(c);
            } else if (isWordPart(c)) {
                if (!editionSyntax()) {
                    word();
                }
                firstWord = false;
            } else {
                punctuation(c);
            }
        }
        return out.toString();
    }

    private void blankUpTo(int end) {
        for (; position < end; position++) {
            out.append(in.charAt(position) == '\n' ? '\n' : ' ');
        }
    }

    private void punctuation(char c) {
        inReservedNames &= c == ',' || Character.isWhitespace(c);
        if (c == '{' && depth == 0 && ++topLevel > MAX_TOP_LEVEL) {
            throw mistake("a file may have at most " + MAX_TOP_LEVEL + " top-level declarations");
        }
        if ((c == '{' || c == '[' || c == '<') && ++depth > maxDepth) {
            throw mistake("the schema is nested deeper than " + maxDepth + " levels");
        }
        if (c == '}' || c == ']' || c == '>') {
            extendDepth = depth == extendDepth ? -1 : extendDepth;
            depth = Math.max(0, depth - 1);
        }
        out.append(c == '\f' || c == 0x0b ? ' ' : c);
        position++;
    }

    private void string(char quote) {
        out.append(in.charAt(position++));
        while (position < in.length() && in.charAt(position) != quote && in.charAt(position) != '\n') {
            if (in.charAt(position) != '\\') {
                out.append(in.charAt(position++));
            } else if (!unicodeEscape()) {
                int end = Math.min(position + 2, in.length());
                out.append(in, position, end);
                position = end;
            }
        }
        if (position == in.length() || in.charAt(position) != quote) {
            throw mistake("the string has no closing quote");
        }
        out.append(in.charAt(position++));
    }

    private boolean unicodeEscape() {
        Matcher escape = here(UNICODE);
        if (!escape.lookingAt()) {
            return false;
        }
        StringBuilder value = new StringBuilder();
        for (String digits : escape.group().substring(2).split("\\\\u", -1)) {
            value.appendCodePoint(Integer.parseInt(digits, 16));
        }
        asBytes(value.toString()).chars().forEach(b -> out.append(Literals.octal(b)));
        position = escape.end();
        return true;
    }

    /** Respells what only editions have, if that starts here. */
    private boolean editionSyntax() {
        if (firstWord) {
            return respell(EDITION, found -> {
                edition = Editions.named(found.group(2));
                return "syntax" + found.group(1) + "'proto3'";
            });
        }
        if (edition != null && respell(FEATURE, found -> "(" + CUSTOM_FEATURE)) {
            return true;
        }
        // The semicolon keeps Wire from giving the comment to the field before it.
        return edition == Edition.EDITION_2024
                && (respell(VISIBILITY, found -> ";/*" + found.group() + "*/")
                        || respell(OPTION_IMPORT, found -> {
                            optionImports.add(found.group(1));
                            return found.group().replaceAll("\\S", " ");
                        }));
    }

    private boolean respell(Pattern pattern, Function<Matcher, String> replacement) {
        Matcher found = here(pattern);
        if (!found.lookingAt()) {
            return false;
        }
        out.append(replacement.apply(found));
        position = found.end();
        return true;
    }

    private void word() {
        char first = in.charAt(position);
        if (first == 'e' && here(EXTEND).lookingAt()) {
            extendDepth = depth + 1;
        } else if (first == 'g' && depth == extendDepth && here(GROUP).lookingAt()) {
            // Wire would drop it without a word.
            throw mistake("a group as an extension is not supported; use a message");
        }
        int start = position;
        boolean number = first == '.' || (first >= '0' && first <= '9');
        while (position < in.length() && (isWordPart(in.charAt(position)) || (number && atExponentSign()))) {
            position++;
        }
        String word = in.substring(start, position);
        String respelled = number ? decimal(word) : inReservedNames ? "'" + word + "'" : word;
        inReservedNames = edition != null && !number && (inReservedNames || word.equals("reserved"));
        out.append(respelled).append(" ".repeat(Math.max(0, word.length() - respelled.length())));
    }

    private boolean atExponentSign() {
        char c = in.charAt(position);
        return (c == '+' || c == '-') && Character.toLowerCase(in.charAt(position - 1)) == 'e';
    }

    private static String decimal(String number) {
        if (HEX.matcher(number).matches()) {
            return new BigInteger(number.substring(2), 16).toString();
        }
        return OCTAL.matcher(number).matches() ? new BigInteger(number, 8).toString() : number.replace("+", "");
    }

    private static boolean isWordPart(char c) {
        return c < 128 && (Character.isLetterOrDigit(c) || c == '_' || c == '.');
    }

    private Matcher here(Pattern pattern) {
        return pattern.matcher(in).region(position, in.length());
    }

    private Mistake mistake(String message) {
        int line = 1 + (int) in.chars().limit(position).filter(c -> c == '\n').count();
        return new Mistake(line, position - in.lastIndexOf('\n', position - 1), message);
    }
}
