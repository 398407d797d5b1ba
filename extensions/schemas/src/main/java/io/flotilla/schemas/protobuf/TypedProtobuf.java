package io.flotilla.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.flotilla.schemas.model.ConnectType;
import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.DataType.Scalar;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.model.TypedValue;
import io.flotilla.schemas.model.TypedValue.Unfit;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads Protobuf as typed values. */
final class TypedProtobuf extends TypedReader {
    private static final DataType UNSIGNED_LONG = new DataType.Decimal(20, 0);
    private static final int MAX_DECIMAL_BYTES = 400;

    private final ProtobufSchema schema;
    private final Map<Descriptor, Mapping<Message>> roots = new HashMap<>();
    private final Map<@Nullable String, Descriptor> byName = new HashMap<>();

    TypedProtobuf(ProtobufSchema schema) {
        this.schema = schema;
    }

    @Override
    public TypedValue read(ByteBuffer payload) throws InvalidDataException {
        return toValue(schema.read(payload));
    }

    @Override
    public TypedValue readPlain(ByteBuffer value, @Nullable String message) throws InvalidDataException {
        Descriptor type = byName.get(message);
        if (type == null) {
            type = schema.message(message);
            byName.put(message, type);
        }
        return toValue(schema.check(type, value));
    }

    private TypedValue toValue(ProtobufSchema.Checked checked) throws InvalidDataException {
        Descriptor type = checked.type();
        TypedValue value = convert(
                roots.computeIfAbsent(type, this::message),
                type.getFullName(),
                schema.toMessage(checked),
                checked.result().asDeclared());
        return checked.otherType() == null
                ? value
                : value.orType(checked.otherType().getFullName());
    }

    /** A schema can define its own message under a well-known name, so the fields must match too. */
    private Mapping<Message> message(Descriptor type) {
        List<FieldDescriptor> fields = type.getFields();
        String name = type.getFullName();
        if (name.equals("google.protobuf.Timestamp") && hasFields(type, "INT64 INT32")) {
            return new Mapping<>(Scalar.TIMESTAMP, time -> micros((Long) get(time, 0), (Integer) get(time, 1)));
        }
        if (name.equals("google.type.Date") && hasFields(type, "INT32 INT32 INT32")) {
            return new Mapping<>(Scalar.DATE, TypedProtobuf::date);
        }
        if (name.equals("confluent.type.Decimal") && hasFields(type, "BYTES UINT32 INT32")) {
            return new Mapping<>(Scalar.STRING, TypedProtobuf::decimal);
        }
        if (PayloadTypes.hasOwnJsonForm(type) && !name.equals("google.protobuf.Duration")) {
            boolean isWrapper =
                    fields.size() == 1 && !fields.get(0).isRepeated() && !PayloadTypes.holdsMessages(fields.get(0));
            return isWrapper ? field(fields.get(0)) : new Mapping<>(Scalar.STRING, this::json);
        }
        Mapping<Message> plain = nested(type, fields.size(), () -> fields(fields), this::json);
        // A converter keeps only the last part of a struct's Connect name.
        return type.getName().equals("VariableScaleDecimal") && hasFields(type, "INT32 BYTES")
                ? annotated(plain, new ConnectType(ConnectType.VARIABLE_DECIMAL, Map.of()))
                : plain;
    }

    private Mapping<Message> fields(List<FieldDescriptor> fields) {
        Map<String, Mapping<Message>> members = new LinkedHashMap<>();
        fields.forEach(field -> members.put(field.getName(), field.isMapField() ? map(field) : field(field)));
        return struct(members);
    }

    private Mapping<Message> field(FieldDescriptor field) {
        Mapping<Object> value = value(field);
        if (!field.isRepeated()) {
            boolean optional = field.hasPresence();
            return new Mapping<>(
                    value.type(),
                    owner -> optional && !owner.hasField(field) ? null : value.read(owner.getField(field)));
        }
        return new Mapping<>(new DataType.ListOf(value.type()), owner -> {
            List<@Nullable Object> list = new ArrayList<>();
            for (Object element : (List<?>) owner.getField(field)) {
                list.add(value.read(element));
            }
            return list;
        });
    }

    private Mapping<Message> map(FieldDescriptor field) {
        FieldDescriptor keys = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor values = field.getMessageType().findFieldByNumber(2);
        Mapping<Object> key = value(keys);
        Mapping<Object> value = value(values);
        return new Mapping<>(new DataType.MapOf(key.type(), value.type()), owner -> {
            Map<Object, @Nullable Object> map = new LinkedHashMap<>();
            for (Object element : (List<?>) owner.getField(field)) {
                Message entry = (Message) element;
                map.put(key.read(entry.getField(keys)), value.read(entry.getField(values)));
            }
            return map;
        });
    }

    private Mapping<Object> value(FieldDescriptor field) {
        return switch (field.getType()) {
            case BOOL -> new Mapping<>(Scalar.BOOLEAN, value -> value);
            case INT32, SINT32, SFIXED32 -> new Mapping<>(Scalar.INT, value -> value);
            case INT64, SINT64, SFIXED64 -> new Mapping<>(Scalar.LONG, value -> value);
            case UINT32, FIXED32 -> new Mapping<>(Scalar.LONG, value -> Integer.toUnsignedLong((Integer) value));
            case UINT64, FIXED64 ->
                new Mapping<>(UNSIGNED_LONG, value -> new BigDecimal(Long.toUnsignedString((Long) value)));
            case FLOAT -> new Mapping<>(Scalar.FLOAT, value -> value);
            case DOUBLE -> new Mapping<>(Scalar.DOUBLE, value -> value);
            case STRING -> new Mapping<>(Scalar.STRING, value -> value);
            case BYTES -> new Mapping<>(Scalar.BYTES, value -> ByteBuffer.wrap(((ByteString) value).toByteArray()));
            case ENUM ->
                new Mapping<>(Scalar.STRING, value -> {
                    EnumValueDescriptor constant = (EnumValueDescriptor) value;
                    return constant.getIndex() < 0
                            ? Integer.toString(constant.getNumber())
                            : counted(constant.getName());
                });
            case MESSAGE, GROUP -> {
                Mapping<Message> message = message(field.getMessageType());
                yield new Mapping<>(message.type(), value -> message.read((Message) value));
            }
        };
    }

    private String json(Message message) throws InvalidDataException {
        return counted(schema.printDeclared(message));
    }

    private static Object date(Message date) {
        int year = (Integer) get(date, 0);
        if (year < 1 || year > 9999) {
            return new Unfit("the date has the year " + year);
        }
        try {
            return (int) LocalDate.of(year, (Integer) get(date, 1), (Integer) get(date, 2))
                    .toEpochDay();
        } catch (DateTimeException e) {
            return new Unfit(String.valueOf(e.getMessage()));
        }
    }

    /** Returns text, because each value has its own scale. */
    private static Object decimal(Message decimal) {
        ByteString unscaled = (ByteString) get(decimal, 0);
        if (unscaled.size() > MAX_DECIMAL_BYTES) {
            return new Unfit("the decimal has more than " + MAX_DECIMAL_BYTES + " bytes");
        }
        return new BigDecimal(unscaled.isEmpty() ? BigInteger.ZERO : new BigInteger(unscaled.toByteArray()), (Integer)
                        get(decimal, 2))
                .toString();
    }

    private static Object get(Message message, int index) {
        return message.getField(message.getDescriptorForType().getFields().get(index));
    }

    private static boolean hasFields(Descriptor type, String types) {
        return type.getFields().stream()
                .map(field -> field.isRepeated() ? "repeated" : field.getType().name())
                .collect(Collectors.joining(" "))
                .equals(types);
    }
}
