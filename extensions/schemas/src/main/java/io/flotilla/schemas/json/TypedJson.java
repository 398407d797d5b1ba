package io.flotilla.schemas.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.SerializedString;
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
import io.flotilla.schemas.text.JsonCursor;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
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
    private final @Nullable String name;
    private final Budget budget = new Budget(MAX_STEPS);
    private final Mapping<JsonCursor> asText =
            expecting("JSON", value -> true, Scalar.STRING, value -> text(value.toString()));
    private final Mapping<JsonCursor> root;

    TypedJson(JsonSchema schema, Node root) {
        this.schema = schema;
        this.name = schema.name();
        this.root = rootMapping(root);
    }

    @Override
    public TypedValue read(ByteBuffer payload) throws InvalidDataException {
        return schema.read(payload, in -> convert(root, name, in, true));
    }

    private Mapping<JsonCursor> rootMapping(Node node) {
        try {
            return mapping(List.of(node));
        } catch (Budget.Exhausted tooIntricate) {
            return asText;
        }
    }

    /** Maps a value that any of the subschemas may describe. */
    private Mapping<JsonCursor> mapping(List<Node> nodes) {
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
        Mapping<JsonCursor> plain = plain(kinds, parts);
        if (kinds.size() != 1) {
            return plain;
        }
        // The converter declares a decimal as a number, but writes base64 by default.
        return connect.name().equals(ConnectType.DECIMAL)
                ? annotated(
                        plain,
                        connect,
                        in -> in.lastTree().isNumber()
                                ? in.lastTree().decimalValue()
                                : in.lastTree().textValue())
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

    private Mapping<JsonCursor> plain(Set<Kind> kinds, Set<Node> parts) {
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

    private Mapping<JsonCursor> string(Set<Node> parts) {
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

    private Mapping<JsonCursor> array(Set<Node> parts) {
        boolean isTuple = parts.stream()
                .anyMatch(part -> part.has("prefixItems") || part.get("items").isArray());
        Mapping<JsonCursor> element = isTuple ? asText : mapping(children(parts, "items"));
        return container("an array", JsonToken.START_ARRAY, new DataType.ListOf(element.type()), in -> {
            List<@Nullable Object> list = new ArrayList<>();
            while (in.nextItem()) {
                count(1);
                list.add(element.read(in));
            }
            return list;
        });
    }

    private Mapping<JsonCursor> object(Set<Node> parts) {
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
            part.named("properties")
                    .forEach((name, node) -> properties
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(node));
        }
        return nested(declaring, properties.size(), () -> properties(properties), asText.conversion());
    }

    private Mapping<JsonCursor> properties(Map<String, List<Node>> properties) {
        Map<String, Mapping<JsonCursor>> members = new LinkedHashMap<>();
        properties.forEach((key, nodes) -> members.put(key, mapping(nodes)));
        return container("an object", JsonToken.START_OBJECT, structType(members), new ObjectReader(members));
    }

    /** Reads an object as a struct. It is fastest if the keys come in the schema's order. */
    private final class ObjectReader implements Conversion<JsonCursor> {
        private final List<SerializedString> keys;
        private final List<Mapping<JsonCursor>> mappings;
        private final Map<String, Integer> positions = new HashMap<>();

        ObjectReader(Map<String, Mapping<JsonCursor>> members) {
            this.keys = members.keySet().stream().map(SerializedString::new).toList();
            this.mappings = List.copyOf(members.values());
            members.keySet().forEach(key -> positions.put(key, positions.size()));
        }

        @Override
        public Object apply(JsonCursor in) throws InvalidDataException {
            count(keys.size());
            @Nullable Object[] struct = new Object[keys.size()];
            boolean[] seen = new boolean[keys.size()];
            Set<String> undeclared = new HashSet<>();
            int next = 0;
            String key;
            while ((key = in.nextKey(next < keys.size() ? keys.get(next) : null)) != null) {
                Integer position = positions.get(key);
                if (position == null ? !undeclared.add(key) : seen[position]) {
                    throw in.duplicate(key);
                }
                if (position == null) {
                    markInexact();
                    in.tree();
                } else {
                    seen[position] = true;
                    struct[position] = mappings.get(position).read(in);
                    next = position + 1;
                }
            }
            return struct;
        }
    }

    private Mapping<JsonCursor> map(List<Node> values) {
        if (values.stream().allMatch(Node::isFalse)) {
            // A later version may add properties, which a struct can follow.
            return properties(Map.of());
        }
        Mapping<JsonCursor> value = mapping(values);
        return container("an object", JsonToken.START_OBJECT, new DataType.MapOf(Scalar.STRING, value.type()), in -> {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (String key = in.nextKey(null); key != null; key = in.nextKey(null)) {
                if (map.containsKey(key)) {
                    throw in.duplicate(key);
                }
                count(1);
                map.put(text(key), value.read(in));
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

    private static Mapping<JsonCursor> expecting(
            String expected, Predicate<JsonNode> fits, DataType type, Conversion<JsonNode> conversion) {
        Unfit unfit = new Unfit("the value is not " + expected);
        return new Mapping<>(type, in -> {
            JsonNode value = in.tree();
            if (value.isNull()) {
                return null;
            }
            try {
                return fits.test(value) ? conversion.apply(value) : unfit;
            } catch (DateTimeException | ArithmeticException e) {
                return unfit;
            }
        });
    }

    private static Mapping<JsonCursor> container(
            String expected, JsonToken start, DataType type, Conversion<JsonCursor> content) {
        Unfit unfit = new Unfit("the value is not " + expected);
        return new Mapping<>(type, in -> {
            if (in.isAt(start)) {
                return content.apply(in);
            }
            return in.tree().isNull() ? null : unfit;
        });
    }

    private static List<Node> children(Set<Node> parts, String... keywords) {
        return Stream.of(keywords)
                .flatMap(keyword -> parts.stream().flatMap(part -> part.list(keyword).stream()))
                .toList();
    }
}
