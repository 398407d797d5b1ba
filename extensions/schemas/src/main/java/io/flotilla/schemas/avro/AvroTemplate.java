package io.flotilla.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.schemas.model.TemplateBudget;
import java.util.Comparator;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/** Makes up a value of an Avro type. Each method returns null if the type has no value within the budget. */
final class AvroTemplate {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MAX_FIXED_BYTES = 1024;

    private final TemplateBudget budget = new TemplateBudget();

    private AvroTemplate() {}

    static @Nullable JsonNode of(Schema type) {
        return new AvroTemplate().value(type);
    }

    private @Nullable JsonNode value(Schema type) {
        if (!budget.spend()) {
            return null;
        }
        if (LogicalValues.isTemporal(type)) {
            return NODES.textNode(LogicalValues.example(type));
        }
        if (LogicalValues.decimal(type) != null) {
            return NODES.numberNode(0);
        }
        if (LogicalValues.name(type).equals("uuid")) {
            return NODES.textNode(new UUID(0, 0).toString());
        }
        return switch (type.getType()) {
            case NULL -> NODES.nullNode();
            case BOOLEAN -> NODES.booleanNode(false);
            case INT, LONG -> NODES.numberNode(0);
            case FLOAT, DOUBLE -> NODES.numberNode(0.0);
            case STRING, BYTES -> NODES.textNode("");
            case FIXED ->
                type.getFixedSize() > MAX_FIXED_BYTES ? null : NODES.textNode("0".repeat(type.getFixedSize()));
            case ENUM ->
                type.getEnumSymbols().stream().findFirst().map(NODES::textNode).orElse(null);
            case RECORD -> budget.within(type, () -> record(type));
            case ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                JsonNode item = optional(type.getElementType());
                yield item == null ? array : array.add(item);
            }
            case MAP -> {
                ObjectNode map = NODES.objectNode();
                JsonNode item = optional(type.getValueType());
                yield item == null ? map : map.set("key", item);
            }
            case UNION -> union(type);
        };
    }

    private @Nullable JsonNode optional(Schema type) {
        return budget.allowsOptional() ? value(type) : null;
    }

    private @Nullable JsonNode record(Schema type) {
        ObjectNode record = NODES.objectNode();
        for (Schema.Field field : type.getFields()) {
            JsonNode member = hasPlainDefault(field) ? Accessor.defaultValue(field) : value(field.schema());
            if (member == null) {
                return null;
            }
            record.set(field.name(), member);
        }
        return record;
    }

    /** Other defaults are written differently from values, or show nothing of their type. */
    private static boolean hasPlainDefault(Schema.Field field) {
        JsonNode value = field.hasDefaultValue() ? Accessor.defaultValue(field) : NODES.nullNode();
        return value.isValueNode()
                && !value.isNull()
                && field.schema().getLogicalType() == null
                && value.getNodeType() == LogicalValues.jsonType(field.schema());
    }

    /** Null shows nothing of a type, so it comes last while the template has room. */
    private @Nullable JsonNode union(Schema type) {
        boolean nullLast = budget.allowsOptional();
        for (Schema branch : type.getTypes().stream()
                .sorted(Comparator.comparing(branch -> (branch.getType() == Schema.Type.NULL) == nullLast))
                .toList()) {
            JsonNode value = value(branch);
            if (value != null) {
                return value;
            }
        }
        return null;
    }
}
