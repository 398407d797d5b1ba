package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.flotilla.client.records.RecordFilter;
import io.flotilla.console.web.Refusal;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Conditions on the fields of JSON values and keys, such as {@code customer.id = 42 and key:region != "eu west"}. A path alone asks
 * whether the field exists. A path through an array tries every element, unless it names one as {@code items[0]}. Immutable.
 */
final class FieldFilter implements RecordFilter {
    private static final Pattern CONDITION = Pattern.compile(
            "\\s*(key:)?([^\\s=!<>~\"]+)(?:\\s*(!=|<=|>=|==?|[<>~])\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|[^\\s\"]+))?(?:\\s+and\\s+(?=\\S)|\\s*$)");
    private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,9})]");
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?([eE][-+]?\\d{1,4})?");
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final List<Condition> conditions;

    private FieldFilter(List<Condition> conditions) {
        this.conditions = conditions;
    }

    static FieldFilter parse(String text) {
        List<Condition> conditions = new ArrayList<>();
        Matcher parts = CONDITION.matcher(text);
        for (int at = 0; at < text.length(); at = parts.end()) {
            if (!parts.region(at, text.length()).lookingAt()) {
                throw Refusal.badInput("'" + text.substring(at).strip()
                        + "' is not a condition. Write a field, one of = != < <= > >= ~"
                        + " and a value, as in: customer.id = 42 and city ~ \"new york\".");
            }
            // A leading $ is JSONPath's name for the whole.
            String path = parts.group(2).replaceFirst("^\\$(\\.|(?=\\[)|$)", "");
            String operand = parts.group(4) == null ? "" : parts.group(4);
            conditions.add(new Condition(
                    parts.group(1) != null,
                    path.isEmpty() || path.startsWith("[") ? path : "." + path,
                    parts.group(3) == null ? "" : parts.group(3),
                    operand.startsWith("\"") ? unquote(operand) : operand,
                    number(operand)));
        }
        return new FieldFilter(conditions);
    }

    private static String unquote(String quoted) {
        try (JsonParser parser = JSON.createParser(quoted)) {
            parser.nextToken();
            return parser.getText();
        } catch (IOException e) {
            throw Refusal.badInput(quoted + " is not a JSON string. Write a backslash as \\\\.");
        }
    }

    private static @Nullable BigDecimal number(String text) {
        return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
    }

    @Override
    public boolean matches(Candidate record) {
        return conditions.stream()
                .allMatch(condition -> condition.holds(condition.onKey() ? record.key() : record.value()));
    }

    /**
     * @param path each name has a dot before it
     * @param number null unless the operand is a number without quotes
     */
    private record Condition(
            boolean onKey,
            String path,
            String operator,
            String operand,
            @Nullable BigDecimal number) {
        boolean holds(@Nullable ByteBuf json) {
            if (json == null) {
                return false;
            }
            try (JsonParser parser = JSON.createParser(json.toString(UTF_8))) {
                return parser.nextToken() != null && find(parser, path);
            } catch (IOException e) {
                // What is not JSON has no fields.
                return false;
            }
        }

        /** Looks for the rest of the path in the value that the parser stands on. Names may hold dots, as those of Avro's unions do. */
        private boolean find(JsonParser parser, String rest) throws IOException {
            if (rest.isEmpty() && operator.isEmpty()) {
                return true;
            }
            if (parser.currentToken() == JsonToken.START_ARRAY) {
                return findInArray(parser, rest);
            }
            if (parser.currentToken() != JsonToken.START_OBJECT) {
                return rest.isEmpty() && compare(parser.getText());
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (!rest.startsWith(".") || !rest.startsWith(name, 1)) {
                    parser.skipChildren();
                } else if (find(parser, rest.substring(name.length() + 1))) {
                    return true;
                }
            }
            return false;
        }

        private boolean findInArray(JsonParser parser, String rest) throws IOException {
            Matcher index = INDEX.matcher(rest);
            int wanted = index.lookingAt() ? Integer.parseInt(index.group(1)) : -1;
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                if (wanted >= 0 && i != wanted) {
                    parser.skipChildren();
                } else if (find(parser, wanted < 0 ? rest : rest.substring(index.end()))) {
                    return true;
                }
            }
            return false;
        }

        /** Numbers compare as numbers also within quotes, because Protobuf's JSON quotes 64-bit ones. */
        private boolean compare(String found) {
            if (operator.equals("~")) {
                return Filters.fold(found).contains(Filters.fold(operand));
            }
            BigDecimal foundNumber = number == null ? null : FieldFilter.number(found);
            if (number != null && foundNumber == null) {
                return operator.equals("!=");
            }
            int order = foundNumber == null ? found.compareTo(operand) : foundNumber.compareTo(number);
            return switch (operator) {
                case "!=" -> order != 0;
                case "<" -> order < 0;
                case "<=" -> order <= 0;
                case ">" -> order > 0;
                case ">=" -> order >= 0;
                default -> order == 0;
            };
        }
    }
}
