package io.flotilla.schemas.protobuf;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.FloatValue;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.UInt64Value;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Reads the JSON that {@link JsonDecoder} writes. Where Protobuf's own parser fails, it goes on field by field, and so finds an extension,
 * an {@code Any} of an unknown type, undeclared fields, or the path of the mistake. Thread-safe.
 */
final class JsonEncoder {
    private static final ObjectMapper STRICT = new ObjectMapper(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(250).build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private static final JsonNode NEGATIVE_ZERO = DoubleNode.valueOf(-0.0);

    /** Keeps all digits of a number, and the sign of zero, which a BigDecimal lacks. */
    private static final class ExactNumbers extends JsonParserDelegate {
        ExactNumbers(JsonParser parser) {
            super(parser);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() throws IOException {
            return Double.parseDouble(getText()) == 0 ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
        }
    }

    private final PayloadTypes types;
    private final JsonFormat.Parser parser;
    private final SchemaLimits limits;

    JsonEncoder(PayloadTypes types, SchemaLimits limits) {
        this.types = types;
        this.parser = JsonFormat.parser().usingTypeRegistry(types.messages);
        this.limits = limits;
    }

    Message parse(String json, Descriptor type) throws InvalidDataException {
        if (json.length() > limits.maxDecodedChars()) {
            throw new InvalidDataException("the JSON has more than " + limits.maxDecodedChars() + " characters");
        }
        JsonNode tree;
        // JsonFormat's own reader lets unquoted names and trailing text pass.
        try (JsonParser tokens = new ExactNumbers(STRICT.createParser(json))) {
            tree = STRICT.readValue(tokens, JsonNode.class);
        } catch (IOException | NumberFormatException e) {
            throw new InvalidDataException("the value is not valid JSON: "
                    + Mistake.reason(e).lines().findFirst().orElse(""));
        }
        if (hasNegativeZero(tree)) {
            return message(tree, type, "");
        }
        try {
            return merge(json, DynamicMessage.newBuilder(type), "").buildPartial();
        } catch (InvalidDataException e) {
            return message(tree, type, "");
        }
    }

    /** Protobuf's own parser drops its sign in a double. */
    private static boolean hasNegativeZero(JsonNode json) {
        return json.equals(NEGATIVE_ZERO) || json.valueStream().anyMatch(JsonEncoder::hasNegativeZero);
    }

    /** The path is empty, or like {@code .items[2].price}. */
    private Message message(JsonNode json, Descriptor type, String path) throws InvalidDataException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        if (PayloadTypes.isAny(type) && json.path(PayloadTypes.TYPE_MEMBER).isTextual()) {
            try {
                return message.mergeFrom(any(json, path).toByteString()).buildPartial();
            } catch (InvalidProtocolBufferException e) {
                throw mistake(path, Mistake.reason(e));
            }
        }
        if (json.equals(NEGATIVE_ZERO)
                && type.getFullName().equals(DoubleValue.getDescriptor().getFullName())) {
            return message.setField(type.findFieldByNumber(1), json.doubleValue())
                    .buildPartial();
        }
        if (!json.isObject() || PayloadTypes.hasOwnJsonForm(type)) {
            return merge(json.toString(), message, path).buildPartial();
        }
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            if (!member.getKey().equals(PayloadTypes.UNKNOWN_MEMBER)) {
                member(message, member.getKey(), member.getValue(), path + "." + member.getKey());
            }
        }
        if (json.has(PayloadTypes.UNKNOWN_MEMBER)) {
            unknown(message, json.get(PayloadTypes.UNKNOWN_MEMBER), path + "." + PayloadTypes.UNKNOWN_MEMBER);
        }
        return message.buildPartial();
    }

    /** Call it after the other members. This schema may declare what the decoder's did not, and readers let the last value win. */
    private void unknown(Message.Builder message, JsonNode json, String path) throws InvalidDataException {
        UnknownFieldSet fields;
        try {
            fields = UnknownFieldSet.parseFrom((ByteString) scalar(json, BytesValue.getDescriptor(), path));
        } catch (InvalidProtocolBufferException e) {
            throw mistake(path, Mistake.reason(e));
        }
        for (int number : fields.asMap().keySet()) {
            FieldDescriptor field = types.field(message.getDescriptorForType(), number);
            // A closed enum keeps the numbers that it lacks among the unknown fields.
            if (field != null && field.getType() != FieldDescriptor.Type.ENUM && isSet(message, field)) {
                throw mistake(path, "it holds field " + field.getName() + ", which has a value already");
            }
        }
        message.setUnknownFields(fields);
    }

    private Any any(JsonNode json, String path) throws InvalidDataException {
        ObjectNode content = STRICT.createObjectNode().setAll((ObjectNode) json);
        String url = content.remove(PayloadTypes.TYPE_MEMBER).asText();
        Descriptor type = types.byUrl(url);
        ByteString bytes;
        if (content.size() == 1 && content.has(PayloadTypes.BYTES_MEMBER)) {
            bytes = (ByteString) scalar(content.get(PayloadTypes.BYTES_MEMBER), BytesValue.getDescriptor(), path);
        } else if (type == null) {
            throw mistake(
                    path,
                    "the schema does not import " + Mistake.shorten(url) + "; give the content in base64 as "
                            + PayloadTypes.BYTES_MEMBER);
        } else {
            bytes = message(PayloadTypes.hasOwnJsonForm(type) ? content.path("value") : content, type, path)
                    .toByteString();
        }
        return Any.newBuilder().setTypeUrl(url).setValue(bytes).build();
    }

    private void member(Message.Builder message, String name, JsonNode json, String path) throws InvalidDataException {
        FieldDescriptor field = types.field(message.getDescriptorForType(), name);
        if (field == null || json.isNull()) {
            if (field == null || !field.isExtension()) {
                merge(STRICT.createObjectNode().set(name, json).toString(), message, path);
            }
        } else if (isSet(message, field)) {
            throw mistake(path, "the field, or another of its oneof, has a value already");
        } else if (!field.isRepeated()) {
            message.setField(field, value(json, field, path));
        } else if (field.isMapField() ? !json.isObject() : !json.isArray()) {
            throw mistake(path, "expected " + (field.isMapField() ? "an object" : "an array"));
        } else if (field.isMapField()) {
            List<FieldDescriptor> parts = field.getMessageType().getFields();
            for (Map.Entry<String, JsonNode> entry : json.properties()) {
                String at = path + "[" + entry.getKey() + "]";
                message.addRepeatedField(
                        field,
                        DynamicMessage.newBuilder(field.getMessageType())
                                .setField(parts.get(0), value(TextNode.valueOf(entry.getKey()), parts.get(0), at))
                                .setField(parts.get(1), value(entry.getValue(), parts.get(1), at))
                                .buildPartial());
            }
        } else {
            for (int i = 0; i < json.size(); i++) {
                message.addRepeatedField(field, value(json.get(i), field, path + "[" + i + "]"));
            }
        }
    }

    private static boolean isSet(Message.Builder message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return message.getRepeatedFieldCount(field) > 0;
        }
        return field.getContainingOneof() == null
                ? message.hasField(field)
                : message.hasOneof(field.getContainingOneof());
    }

    private Object value(JsonNode json, FieldDescriptor field, String path) throws InvalidDataException {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message(json, field.getMessageType(), path);
            case ENUM -> constant(json, field.getEnumType(), path);
            case INT32, SINT32, SFIXED32 -> scalar(json, Int32Value.getDescriptor(), path);
            case INT64, SINT64, SFIXED64 -> scalar(json, Int64Value.getDescriptor(), path);
            case UINT32, FIXED32 -> scalar(json, UInt32Value.getDescriptor(), path);
            case UINT64, FIXED64 -> scalar(json, UInt64Value.getDescriptor(), path);
            case FLOAT -> scalar(json, FloatValue.getDescriptor(), path);
            case DOUBLE -> scalar(json, DoubleValue.getDescriptor(), path);
            case BOOL -> scalar(json, BoolValue.getDescriptor(), path);
            case STRING -> scalar(json, StringValue.getDescriptor(), path);
            case BYTES -> scalar(json, BytesValue.getDescriptor(), path);
        };
    }

    /** A wrapper has the same JSON as the value in it. */
    private Object scalar(JsonNode json, Descriptor wrapper, String path) throws InvalidDataException {
        if (json.isNull()) {
            throw mistake(path, "the value cannot be null");
        }
        return message(json, wrapper, path).getField(wrapper.findFieldByNumber(1));
    }

    private static EnumValueDescriptor constant(JsonNode json, EnumDescriptor type, String path)
            throws InvalidDataException {
        if (json.isInt() && !type.isClosed()) {
            return type.findValueByNumberCreatingIfUnknown(json.intValue());
        }
        EnumValueDescriptor value =
                json.isInt() ? type.findValueByNumber(json.intValue()) : type.findValueByName(json.asText());
        if (value == null) {
            throw mistake(path, "enum " + type.getFullName() + " has no value " + Mistake.shorten(json.toString()));
        }
        return value;
    }

    private Message.Builder merge(String json, Message.Builder message, String path) throws InvalidDataException {
        try {
            parser.merge(json, message);
            return message;
        } catch (IOException | RuntimeException e) {
            throw mistake(path, Mistake.reason(e));
        }
    }

    private static InvalidDataException mistake(String path, String reason) {
        return new InvalidDataException(
                (path.isEmpty() ? "" : "field " + Mistake.shorten(path.substring(1)) + ": ") + reason);
    }
}
