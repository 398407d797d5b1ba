package io.flotilla.schemas.protobuf;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Protobuf's canonical JSON mapping, with limits, and with the field's path in errors. Thread-safe. */
final class JsonMapping {
    private static final ObjectMapper STRICT = new ObjectMapper(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(250).build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final JsonFormat.Printer printer;
    private final JsonFormat.Parser parser;
    private final SchemaLimits limits;

    JsonMapping(JsonFormat.TypeRegistry types, SchemaLimits limits) {
        this.printer = JsonFormat.printer().usingTypeRegistry(types).omittingInsignificantWhitespace();
        this.parser = JsonFormat.parser().usingTypeRegistry(types);
        this.limits = limits;
    }

    String print(Message message) throws InvalidDataException {
        BoundedJson out = new BoundedJson(limits);
        try {
            printer.appendTo(message, out);
            return out.toString();
        } catch (IOException | RuntimeException e) {
            // JsonFormat throws unchecked exceptions too, such as for a timestamp out of range.
            throw new InvalidDataException("message "
                    + message.getDescriptorForType().getFullName() + " has no JSON form: " + Mistake.reason(e));
        }
    }

    Message parse(String json, Descriptor type) throws InvalidDataException {
        if (json.length() > limits.maxDecodedChars()) {
            throw new InvalidDataException("the JSON has more than " + limits.maxDecodedChars() + " characters");
        }
        JsonNode tree;
        try {
            // JsonFormat's own reader lets unquoted names and trailing text pass.
            tree = STRICT.readTree(json);
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new InvalidDataException("the value is not valid JSON: "
                    + Mistake.reason(e).lines().findFirst().orElse(""));
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        try {
            parser.merge(json, message);
        } catch (IOException | RuntimeException e) {
            String path = locate(tree, type);
            throw new InvalidDataException(
                    (path.isEmpty() ? "" : "field " + Mistake.shorten(path.substring(1)) + ": ") + Mistake.reason(e));
        }
        return message.buildPartial();
    }

    /** JsonFormat does not say where it failed, so this tries each field alone. Returns a path such as {@code .items[2].price}, or "". */
    private String locate(JsonNode object, Descriptor type) {
        if (type.getFile().getPackage().equals("google.protobuf")) {
            return "";
        }
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            if (fails(type, member.getKey(), member.getValue())) {
                FieldDescriptor field = field(type, member.getKey());
                return "." + member.getKey() + (field == null ? "" : locateIn(field, member.getValue()));
            }
        }
        return "";
    }

    private String locateIn(FieldDescriptor field, JsonNode value) {
        Descriptor parent = field.getContainingType();
        if (field.isMapField()) {
            for (Map.Entry<String, JsonNode> entry : value.properties()) {
                if (fails(
                        parent,
                        field.getName(),
                        JsonNodeFactory.instance.objectNode().set(entry.getKey(), entry.getValue()))) {
                    return "[" + entry.getKey() + "]"
                            + locateInValue(field.getMessageType().findFieldByNumber(2), entry.getValue());
                }
            }
        } else if (field.isRepeated() && value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                if (fails(
                        parent,
                        field.getName(),
                        JsonNodeFactory.instance.arrayNode().add(value.get(i)))) {
                    return "[" + i + "]" + locateInValue(field, value.get(i));
                }
            }
        }
        return field.isRepeated() ? "" : locateInValue(field, value);
    }

    private String locateInValue(FieldDescriptor field, JsonNode value) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE ? locate(value, field.getMessageType()) : "";
    }

    private boolean fails(Descriptor type, String name, JsonNode value) {
        try {
            parser.merge(
                    JsonNodeFactory.instance.objectNode().set(name, value).toString(), DynamicMessage.newBuilder(type));
            return false;
        } catch (IOException | RuntimeException e) {
            return true;
        }
    }

    private static @Nullable FieldDescriptor field(Descriptor type, String name) {
        return type.getFields().stream()
                .filter(field ->
                        field.getName().equals(name) || field.getJsonName().equals(name))
                .findFirst()
                .orElse(null);
    }
}
