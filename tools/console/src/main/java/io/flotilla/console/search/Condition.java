package io.flotilla.console.search;

import io.flotilla.client.ClientException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One of the conditions in a text such as {@code customer.id = 42 and key:region != 'eu west'}.
 *
 * @param path each name has a dot before it; for a header, only its name
 * @param operator empty if the condition asks whether the field exists
 * @param number null unless the operand is a number without quotes
 */
record Condition(
        Part part,
        String path,
        String operator,
        String operand,
        @Nullable BigDecimal number) {
    /** Chats and word processors turn straight quotes into the others. */
    static final String OPENING_QUOTES = "\"'“„‘‚«";

    private static final String QUOTED =
            "\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|[“„][^“”]*+[“”]|[‘‚].*?[‘’](?!\\p{L})|«[^»]*+»";

    /** A quote starts a name only where a name can start, so a bare name may hold an apostrophe. */
    private static final String QUOTED_NAME = "(?<![^\\s.\\[:])(?:" + QUOTED + ")";

    private static final Pattern CONDITION =
            Pattern.compile("\\s*(key:|header:)?((?:" + QUOTED_NAME + "|[^\\s=!<>~\"])++)"
                    + "(?:\\s*((?>!=|<>|<=|>=|==?|[<>~]))\\s*(" + QUOTED + "|[^\\s" + OPENING_QUOTES + "][^\\s\"]*))?"
                    + "(?:\\s+(?i:and)\\s+(?=\\S)|\\s*$)");
    private static final Pattern NOTATION = Pattern.compile("\\.?\\[(" + QUOTED + ")]|(" + QUOTED_NAME + ")|\\[\\*?]");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?([eE][-+]?\\d{1,4})?");

    private static final Pattern LEADING_ZERO = Pattern.compile("-?0\\d");

    /** Where in a record the field is. */
    enum Part {
        VALUE,
        KEY,
        HEADER
    }

    boolean onKey() {
        return part == Part.KEY;
    }

    /** Throws a {@link ClientException} that shows the syntax. */
    static List<Condition> parseAll(String text) {
        List<Condition> conditions = new ArrayList<>();
        Matcher parts = CONDITION.matcher(text);
        for (int at = 0; at < text.length() && !text.isBlank(); at = parts.end()) {
            if (!parts.region(at, text.length()).lookingAt()) {
                throw ClientException.fatal("'" + text.substring(at).strip()
                        + "' is not a condition. Write a field, one of = != < <= > >= ~"
                        + " and a value, as in: customer.id = 42 and city ~ \"new york\".");
            }
            String operand = parts.group(4) == null ? "" : parts.group(4);
            boolean quoted = !operand.isEmpty() && OPENING_QUOTES.indexOf(operand.charAt(0)) >= 0;
            Part part = parts.group(1) == null
                    ? Part.VALUE
                    : parts.group(1).equals(HeaderField.PREFIX) ? Part.HEADER : Part.KEY;
            conditions.add(new Condition(
                    part,
                    part == Part.HEADER ? headerName(parts.group(2)) : path(parts.group(2)),
                    parts.group(3) == null ? "" : parts.group(3),
                    quoted ? unquote(operand) : operand,
                    number(operand)));
        }
        return conditions;
    }

    /** Also takes the spellings of JSONPath and jq: {@code $.items[*].sku}, {@code .items[].sku} and {@code ['first name']}. */
    static String path(String typed) {
        String path = typed.replaceFirst("^\\$(?=[.\\[]|$)", "");
        return NOTATION.matcher(path.isEmpty() || path.startsWith("[") || path.startsWith(".") ? path : "." + path)
                .replaceAll(part -> Matcher.quoteReplacement(
                        part.group(1) != null
                                ? "." + unquote(part.group(1))
                                : part.group(2) != null ? unquote(part.group(2)) : ""));
    }

    private static String headerName(String typed) {
        return typed.matches(QUOTED) ? unquote(typed) : typed;
    }

    private static String unquote(String quoted) {
        return JsonEscapes.resolve(quoted.substring(1, quoted.length() - 1));
    }

    private static @Nullable BigDecimal number(String text) {
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }

    /**
     * Compares a field's value. Numbers compare as numbers also within quotes, because Protobuf's JSON quotes 64-bit ones.
     * Digits with a leading zero are a code, such as a zip code, and equal only the same text.
     *
     * @param isKeyword whether the value is {@code true}, {@code false} or {@code null}, which match in any case
     */
    boolean accepts(String found, boolean isKeyword) {
        if (operator.equals("~")) {
            return TextFilter.fold(found).contains(TextFilter.fold(operand));
        }
        boolean wantsUnequal = operator.equals("!=") || operator.equals("<>");
        BigDecimal foundNumber = number == null ? null : number(found);
        if (number != null && foundNumber == null) {
            return wantsUnequal;
        }
        int order = foundNumber != null
                ? foundNumber.compareTo(number)
                : isKeyword ? found.compareToIgnoreCase(operand) : found.compareTo(operand);
        return switch (operator) {
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            case ">=" -> order >= 0;
            default -> ((isCode(found) || isCode(operand)) ? found.equals(operand) : order == 0) != wantsUnequal;
        };
    }

    private static boolean isCode(String text) {
        return LEADING_ZERO.matcher(text).lookingAt();
    }
}
