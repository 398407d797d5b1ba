package io.flotilla.schemas.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.flotilla.schemas.model.TemplateBudget;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes up a message, with the first field of each oneof. Each method returns null if there is no value within the budget. */
final class ProtobufTemplate {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final TemplateBudget budget = new TemplateBudget();

    private ProtobufTemplate() {}

    static @Nullable JsonNode of(Descriptor type) {
        return new ProtobufTemplate().message(type);
    }

    private @Nullable JsonNode message(Descriptor type) {
        if (!PayloadTypes.hasOwnJsonForm(type)) {
            return budget.within(type, () -> fields(type));
        }
        return switch (type.getName()) {
            case "Timestamp" -> NODES.textNode("1970-01-01T00:00:00Z");
            case "Duration" -> NODES.textNode("0s");
            case "FieldMask", "Value" -> NODES.textNode("");
            case "ListValue" -> NODES.arrayNode();
            case "Any", "Struct" -> NODES.objectNode();
            default -> single(type.findFieldByNumber(1));
        };
    }

    private @Nullable JsonNode fields(Descriptor type) {
        ObjectNode message = NODES.objectNode();
        Set<OneofDescriptor> chosen = new HashSet<>();
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneof = field.getContainingOneof();
            boolean wanted = field.isRequired() || (budget.allowsOptional() && !chosen.contains(oneof));
            JsonNode value = wanted ? field(field) : null;
            if (value != null) {
                message.set(field.getJsonName(), value);
                if (oneof != null) {
                    chosen.add(oneof);
                }
            } else if (field.isRequired()) {
                return null;
            }
        }
        return message;
    }

    private @Nullable JsonNode field(FieldDescriptor field) {
        JsonNode value = single(field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field);
        if (value == null || !field.isRepeated()) {
            return value;
        }
        if (!field.isMapField()) {
            return NODES.arrayNode().add(value);
        }
        String key =
                field.getMessageType().findFieldByNumber(1).getDefaultValue().toString();
        return NODES.objectNode().set(key.isEmpty() ? "key" : key, value);
    }

    private @Nullable JsonNode single(FieldDescriptor field) {
        if (!budget.spend()) {
            return null;
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType());
            case ENUM -> NODES.textNode(field.getEnumType().getValues().get(0).getName());
            case BOOLEAN -> NODES.booleanNode(false);
            case INT, LONG -> NODES.numberNode(0);
            case FLOAT, DOUBLE -> NODES.numberNode(0.0);
            case STRING, BYTE_STRING -> NODES.textNode("");
        };
    }
}
