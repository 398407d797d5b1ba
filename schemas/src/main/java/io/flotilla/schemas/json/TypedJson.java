package io.flotilla.schemas.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.schemas.json.Written.Kind;
import io.flotilla.schemas.model.ConnectType;
import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.DataType.Scalar;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.Timestamp;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.model.TypedValue;
import io.flotilla.schemas.model.TypedValue.Unfit;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads JSON as typed values. It checks only the kind of each value. Where the schema allows several kinds, the value stays JSON text. */
final class TypedJson extends TypedReader {
    private static final int MAX_STEPS = 2_000_000;
    /** A double keeps every decimal number of so many digits. */
    private static final int DOUBLE_DIGITS = 15;

    private final JsonSchema schema;
    private final Budget budget = new Budget(MAX_STEPS);
    private final Mapping<JsonNode> asText =
            new Mapping<>(Scalar.STRING, value -> isAbsent(value) ? null : text(value.toString()));
    private final Mapping<JsonNode> root;

    TypedJson(JsonSchema schema, Node root) {
        this.schema = schema;
        this.root = rootMapping(root);
    }

    @Override
    public TypedValue read(ByteBuffer payload) throws InvalidDataException {
        return convert(root, schema.name(), schema.read(payload), true);
    }

    private Mapping<JsonNode> rootMapping(Node node) {
        try {
            return mapping(List.of(node));
        } catch (Budget.Exhausted tooIntricate) {
            return asText;
        }
    }

    /** Maps a value that any of the subschemas may describe. */
    private Mapping<JsonNode> mapping(List<Node> nodes) {
        Set<Node> parts = new LinkedHashSet<>();
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (Node node : nodes) {
            Set<Kind> allowed = kinds(node, parts);
            if (allowed.size() < Kind.values().length) {
                kinds.addAll(allowed);
            }
        }
        kinds.remove(Kind.NULL);
        if (kinds.contains(Kind.FRACTION)) {
            kinds.remove(Kind.INTEGER);
        }
        ConnectType connect = connectType(parts);
        Mapping<JsonNode> plain = plain(kinds, parts);
        if (kinds.size() != 1) {
            return plain;
        }
        // The converter declares a decimal as a number, but writes base64 by default.
        return connect.name().equals(ConnectType.DECIMAL)
                ? annotated(plain, connect, value -> value.isNumber() ? value.decimalValue() : value.textValue())
                : annotated(plain, connect);
    }

    /** Confluent's converter puts the name into the title. A union has no single name. */
    private static ConnectType connectType(Set<Node> parts) {
        List<Node> typed = parts.stream()
                .filter(part -> part.has("type") && !part.get("type").asText().equals("null"))
                .toList();
        if (typed.size() != 1) {
            return new ConnectType("", Map.of());
        }
        JsonNode type = typed.get(0).json;
        Map<String, String> parameters = new LinkedHashMap<>();
        type.path(ConnectType.PARAMETERS).forEachEntry((key, value) -> parameters.put(key, value.asText()));
        return new ConnectType(
                type.path(type.has(ConnectType.NAME) ? ConnectType.NAME : "title")
                        .asText(),
                parameters);
    }

    private Mapping<JsonNode> plain(Set<Kind> kinds, Set<Node> parts) {
        if (kinds.size() != 1) {
            return kinds.isEmpty() && parts.stream().anyMatch(part -> part.has("properties")) ? object(parts) : asText;
        }
        return switch (kinds.iterator().next()) {
            case BOOLEAN -> expecting("a boolean", JsonNode::isBoolean, Scalar.BOOLEAN, JsonNode::booleanValue);
            case INTEGER ->
                expecting(
                        "an integer of 64 bits",
                        value -> value.canConvertToExactIntegral() && value.canConvertToLong(),
                        Scalar.LONG,
                        JsonNode::longValue);
            case FRACTION -> expecting("a number", JsonNode::isNumber, Scalar.DOUBLE, this::number);
            case STRING -> string(parts);
            case ARRAY ->
                nested(List.of("array", children(parts, "items")), 1, () -> array(parts), asText.conversion());
            case OBJECT -> object(parts);
            case NULL -> asText;
        };
    }

    /** Returns the kinds that a node allows, and collects the subschemas that describe the same value. */
    private Set<Kind> kinds(Node node, Set<Node> parts) {
        budget.spend(1L + node.get("enum").size() + node.named("properties").size());
        budget.enter();
        parts.add(node);
        Set<Kind> kinds = Written.kindsOf(node);
        if (!node.has("type") && (node.has("enum") || node.has("const"))) {
            Stream<JsonNode> constants =
                    node.has("enum") ? node.get("enum").valueStream() : Stream.of(node.get("const"));
            kinds.retainAll(constants.map(Written::kindOf).toList());
        }
        node.conjuncts().forEach(conjunct -> kinds.retainAll(kinds(conjunct, parts)));
        for (String choice : List.of("anyOf", "oneOf")) {
            if (node.has(choice)) {
                kinds.retainAll(node.list(choice).stream()
                        .flatMap(branch -> kinds(branch, parts).stream())
                        .toList());
            }
        }
        for (String conditional : List.of("then", "else")) {
            node.list(conditional).forEach(branch -> kinds(branch, parts));
        }
        budget.leave();
        return kinds;
    }

    private Mapping<JsonNode> string(Set<Node> parts) {
        List<String> formats = parts.stream()
                .filter(part -> part.has("type") && Written.kindsOf(part).contains(Kind.STRING))
                .map(part -> part.json.path("format").asText())
                .distinct()
                .toList();
        return switch (formats.size() == 1 ? formats.get(0) : "") {
            case "date-time" -> expecting("a date and time", JsonNode::isTextual, Scalar.TIMESTAMP, this::timestamp);
            case "date" ->
                expecting(
                        "a date",
                        JsonNode::isTextual,
                        Scalar.DATE,
                        value -> Math.toIntExact(
                                LocalDate.parse(value.textValue()).toEpochDay()));
            default -> expecting("a string", JsonNode::isTextual, Scalar.STRING, value -> text(value.textValue()));
        };
    }

    private Mapping<JsonNode> array(Set<Node> parts) {
        boolean isTuple = parts.stream()
                .anyMatch(part -> part.has("prefixItems") || part.get("items").isArray());
        Mapping<JsonNode> element = isTuple ? asText : mapping(children(parts, "items"));
        return expecting("an array", JsonNode::isArray, new DataType.ListOf(element.type()), array -> {
            count(array.size());
            List<@Nullable Object> list = new ArrayList<>(array.size());
            for (JsonNode item : array) {
                list.add(element.read(item));
            }
            return list;
        });
    }

    private Mapping<JsonNode> object(Set<Node> parts) {
        List<Node> declaring = parts.stream()
                .filter(part -> !part.named("properties").isEmpty())
                .toList();
        if (declaring.isEmpty()) {
            List<Node> values = children(parts, "additionalProperties", "patternProperties");
            return values.stream().allMatch(Node::isTrue)
                    ? asText
                    : nested(List.of("map", values), 2, () -> map(values), asText.conversion());
        }
        Map<String, List<Node>> properties = new LinkedHashMap<>();
        for (Node part : declaring) {
            part.named("properties").forEach((name, node) -> properties
                    .computeIfAbsent(name, unused -> new ArrayList<>())
                    .add(node));
        }
        return nested(declaring, properties.size(), () -> properties(properties), asText.conversion());
    }

    private Mapping<JsonNode> properties(Map<String, List<Node>> properties) {
        Map<String, Mapping<JsonNode>> members = new LinkedHashMap<>();
        properties.forEach((name, nodes) -> {
            Mapping<JsonNode> property = mapping(nodes);
            members.put(name, new Mapping<>(property.type(), object -> property.read(object.path(name))));
        });
        Mapping<JsonNode> struct = struct(members);
        return expecting("an object", JsonNode::isObject, struct.type(), object -> {
            for (Map.Entry<String, JsonNode> property : object.properties()) {
                if (!members.containsKey(property.getKey())) {
                    markInexact();
                }
            }
            return struct.read(object);
        });
    }

    private Mapping<JsonNode> map(List<Node> values) {
        if (values.stream().allMatch(Node::isFalse)) {
            // A later version may add properties, which a struct can follow.
            return properties(Map.of());
        }
        Mapping<JsonNode> value = mapping(values);
        return expecting("an object", JsonNode::isObject, new DataType.MapOf(Scalar.STRING, value.type()), object -> {
            count(object.size());
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                map.put(text(entry.getKey()), value.read(entry.getValue()));
            }
            return map;
        });
    }

    private Object number(JsonNode value) {
        double nearest = value.doubleValue();
        BigDecimal written = value.decimalValue();
        if (Double.isInfinite(nearest)) {
            return new Unfit("the number is too large for a double");
        }
        if ((written.precision() > DOUBLE_DIGITS || Math.abs(nearest) < Double.MIN_NORMAL)
                && new BigDecimal(nearest)
                                .round(new MathContext(written.precision()))
                                .compareTo(written)
                        != 0) {
            markInexact();
        }
        return nearest;
    }

    private Object timestamp(JsonNode value) {
        Timestamp time = Timestamp.parse(value.textValue());
        if (!time.utc()) {
            markInexact();
        }
        Instant instant = time.instant();
        return micros(instant.getEpochSecond(), instant.getNano());
    }

    /** JSON can spell half of a surrogate pair, which UTF-8 cannot. */
    private String text(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                String encodable = new String(text.getBytes(UTF_8), UTF_8);
                if (!encodable.equals(text)) {
                    markInexact();
                }
                return encodable;
            }
        }
        return text;
    }

    private static Mapping<JsonNode> expecting(
            String expected, Predicate<JsonNode> fits, DataType type, Conversion<JsonNode> conversion) {
        Unfit unfit = new Unfit("the value is not " + expected);
        return new Mapping<>(type, value -> {
            if (isAbsent(value)) {
                return null;
            }
            try {
                return fits.test(value) ? conversion.apply(value) : unfit;
            } catch (DateTimeException | ArithmeticException e) {
                return unfit;
            }
        });
    }

    private static boolean isAbsent(JsonNode value) {
        return value.isNull() || value.isMissingNode();
    }

    private static List<Node> children(Set<Node> parts, String... keywords) {
        return Stream.of(keywords)
                .flatMap(keyword -> parts.stream().flatMap(part -> part.list(keyword).stream()))
                .toList();
    }
}
