package io.flotilla.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.JsonFormat;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Prints one message in Protobuf's canonical JSON mapping. Protobuf's own printer misnames extensions, drops undeclared fields and
 * fails on an {@code Any} of an unknown type, so it gets only the values without those.
 */
final class JsonDecoder {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();

    /** Which fields appear, and under which names. A field that can be unset never appears with its default. */
    enum Form {
        CANONICAL,
        WITH_DEFAULTS,
        /** With defaults, and with the names of the {@code .proto} file. */
        AS_DECLARED
    }

    private final Form form;
    private final PayloadTypes types;
    private final SchemaLimits limits;
    private final BoundedJson out;
    private final boolean keepsUnknown;

    /** Whether Protobuf's own printer can take the whole message. */
    private final boolean plain;

    private JsonDecoder(Message root, Form form, boolean keepsUnknown, PayloadTypes types, SchemaLimits limits) {
        this.form = form;
        this.types = types;
        this.limits = limits;
        this.out = new BoundedJson(limits);
        this.keepsUnknown = keepsUnknown;
        this.plain = types.plain && !(keepsUnknown && holdsUnknown(root));
    }

    /** Keeps undeclared fields in {@link PayloadTypes#UNKNOWN_MEMBER}, and fails where the JSON has no place for that. */
    static String print(Message message, Form form, PayloadTypes types, SchemaLimits limits)
            throws InvalidDataException {
        return print(message, new JsonDecoder(message, form, true, types, limits));
    }

    /** Omits undeclared fields, for a caller that keeps them in another way. */
    static String printDeclared(Message message, PayloadTypes types, SchemaLimits limits) throws InvalidDataException {
        return print(message, new JsonDecoder(message, Form.CANONICAL, false, types, limits));
    }

    private static String print(Message message, JsonDecoder decoder) throws InvalidDataException {
        try {
            decoder.message(message);
            return decoder.out.toString();
        } catch (IOException | RuntimeException e) {
            // JsonFormat throws unchecked exceptions too, such as for a timestamp out of range.
            throw new InvalidDataException("message "
                    + message.getDescriptorForType().getFullName() + " has no JSON form: " + Mistake.reason(e));
        }
    }

    private void message(Message message) throws IOException {
        Descriptor type = message.getDescriptorForType();
        if (PayloadTypes.hasOwnJsonForm(type) && holdsUnknown(message)) {
            refuseUnknown(type);
        }
        if (PayloadTypes.isAny(type)) {
            out.append('{');
            any((String) message.getField(type.findFieldByNumber(1)), (ByteString)
                    message.getField(type.findFieldByNumber(2)));
            out.append('}');
        } else if (plain || PayloadTypes.hasOwnJsonForm(type)) {
            printer().appendTo(message, out);
        } else {
            out.append('{');
            fields(message);
            out.append('}');
        }
    }

    /** Whether a field's value is or contains a message with undeclared fields. The content of an {@code Any} is only bytes here. */
    private static boolean holdsUnknown(Object value) {
        if (value instanceof Message message) {
            return hasUnknown(message)
                    || message.getAllFields().values().stream().anyMatch(JsonDecoder::holdsUnknown);
        }
        return value instanceof List<?> list && list.stream().anyMatch(JsonDecoder::holdsUnknown);
    }

    private static boolean hasUnknown(Message message) {
        return message.getUnknownFields().getSerializedSize() > 0;
    }

    private void refuseUnknown(Descriptor type) throws IOException {
        if (keepsUnknown) {
            throw new IOException("a " + type.getFullName() + " holds undeclared fields");
        }
    }

    private JsonFormat.Printer printer() {
        return switch (form) {
            case CANONICAL -> PRINTER;
            case WITH_DEFAULTS -> PRINTER.alwaysPrintFieldsWithNoPresence();
            case AS_DECLARED -> PRINTER.alwaysPrintFieldsWithNoPresence().preservingProtoFieldNames();
        };
    }

    private void any(String url, ByteString bytes) throws IOException {
        if (url.isEmpty() && bytes.isEmpty()) {
            return;
        }
        name(PayloadTypes.TYPE_MEMBER);
        PRINTER.appendTo(StringValue.of(url), out);
        Descriptor type = types.byUrl(url);
        if (type == null) {
            name(PayloadTypes.BYTES_MEMBER);
            PRINTER.appendTo(BytesValue.of(bytes), out);
            return;
        }
        Message content = DynamicMessage.parseFrom(type, bytes, types.extensions);
        if (PayloadTypes.hasOwnJsonForm(type)) {
            name("value");
            message(content);
        } else {
            fields(content);
        }
    }

    private void fields(Message message) throws IOException {
        Map<FieldDescriptor, Object> values = new TreeMap<>(message.getAllFields());
        if (form != Form.CANONICAL) {
            message.getDescriptorForType().getFields().stream()
                    .filter(field -> !field.hasPresence())
                    .forEach(field -> values.putIfAbsent(field, message.getField(field)));
        }
        for (Map.Entry<FieldDescriptor, Object> entry : values.entrySet()) {
            FieldDescriptor field = entry.getKey();
            String name = field.isExtension()
                    ? "[" + field.getFullName() + "]"
                    : form == Form.AS_DECLARED ? field.getName() : field.getJsonName();
            if (field.isMapField()
                    && ((List<?>) entry.getValue()).stream().anyMatch(pair -> hasUnknown((Message) pair))) {
                refuseUnknown(field.getMessageType());
            }
            if (PayloadTypes.holdsMessages(field)) {
                name(name);
                messages(field, entry.getValue());
            } else {
                BoundedJson alone = new BoundedJson(limits);
                (form == Form.CANONICAL ? PRINTER : PRINTER.includingDefaultValueFields(Set.of(field)))
                        .preservingProtoFieldNames()
                        .appendTo(message.newBuilderForType().setField(field, entry.getValue()), alone);
                String object = alone.toString();
                if (!object.equals("{}")) {
                    name(name);
                    out.append(object, object.indexOf(':') + 1, object.length() - 1);
                }
            }
        }
        if (keepsUnknown && hasUnknown(message)) {
            name(PayloadTypes.UNKNOWN_MEMBER);
            PRINTER.appendTo(BytesValue.of(message.getUnknownFields().toByteString()), out);
        }
    }

    private void messages(FieldDescriptor field, Object value) throws IOException {
        if (field.isMapField()) {
            FieldDescriptor keys = field.getMessageType().findFieldByNumber(1);
            FieldDescriptor values = field.getMessageType().findFieldByNumber(2);
            out.append('{');
            for (Object element : (List<?>) value) {
                Message entry = (Message) element;
                Object key = entry.getField(keys);
                name(key instanceof String text ? text : Literals.of(keys, key));
                message((Message) entry.getField(values));
            }
            out.append('}');
        } else if (field.isRepeated()) {
            out.append('[');
            for (Object element : (List<?>) value) {
                out.separate();
                message((Message) element);
            }
            out.append(']');
        } else {
            message((Message) value);
        }
    }

    private void name(String name) throws IOException {
        out.separate();
        PRINTER.appendTo(StringValue.of(name), out);
        out.append(':');
    }
}
