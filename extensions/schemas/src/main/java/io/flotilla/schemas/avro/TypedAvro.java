package io.flotilla.schemas.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.schemas.model.ConnectType;
import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.DataType.Scalar;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.model.TypedValue;
import io.flotilla.schemas.model.TypedValue.Unfit;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Reads Avro as typed values. {@link AvroDecoder} checks each payload first, so the mappings trust its lengths and indexes. */
final class TypedAvro extends TypedReader {
    private final Schema schema;
    private final @Nullable String name;
    private final SchemaLimits limits;
    private final Mapping<ByteBuffer> root;

    TypedAvro(Schema schema, @Nullable String name, SchemaLimits limits) {
        this.schema = schema;
        this.name = name;
        this.limits = limits;
        this.root = mapping(schema);
    }

    @Override
    public TypedValue read(ByteBuffer payload) throws InvalidDataException {
        new AvroDecoder(payload, limits, null).read(schema);
        return convert(root, name, payload.slice().order(ByteOrder.LITTLE_ENDIAN), true);
    }

    private Mapping<ByteBuffer> mapping(Schema type) {
        // Avro's own logical types take precedence.
        if (type.getLogicalType() != null) {
            return plain(type);
        }
        String connectName = type.getType() == Schema.Type.RECORD ? type.getFullName() : "";
        return annotated(
                plain(type),
                new ConnectType(
                        Objects.requireNonNullElse(type.getProp(ConnectType.NAME), connectName),
                        type.getObjectProp(ConnectType.PARAMETERS) instanceof Map<?, ?> parameters
                                ? parameters
                                : Map.of()));
    }

    private Mapping<ByteBuffer> plain(Schema type) {
        Conversion<ByteBuffer> asJson = in -> json(type, in);
        return switch (type.getType()) {
            case NULL -> new Mapping<>(Scalar.NULL, in -> null);
            case BOOLEAN -> new Mapping<>(Scalar.BOOLEAN, in -> in.get() == 1);
            case INT, LONG -> integer(type);
            case FLOAT -> new Mapping<>(Scalar.FLOAT, ByteBuffer::getFloat);
            case DOUBLE -> new Mapping<>(Scalar.DOUBLE, ByteBuffer::getDouble);
            case STRING -> new Mapping<>(Scalar.STRING, TypedAvro::string);
            case BYTES -> binary(type, in -> bytes(in, varint(in)));
            case FIXED -> binary(type, in -> bytes(in, type.getFixedSize()));
            case ENUM ->
                new Mapping<>(Scalar.STRING, in -> counted(type.getEnumSymbols().get((int) varint(in))));
            case RECORD -> nested(type.getFullName(), type.getFields().size(), () -> record(type), asJson);
            case ARRAY -> nested(new Object(), 1, () -> array(mapping(type.getElementType())), asJson);
            case MAP -> nested(new Object(), 2, () -> map(mapping(type.getValueType())), asJson);
            case UNION -> {
                List<Schema> branches = type.getTypes().stream()
                        .filter(branch -> !branch.isNullable())
                        .toList();
                yield branches.size() > 1
                        ? nested(new Object(), branches.size(), () -> union(type), asJson)
                        : optional(type, branches);
            }
        };
    }

    private Mapping<ByteBuffer> integer(Schema type) {
        String logical = LogicalValues.name(type);
        Scalar timestamp = logical.startsWith("local-") ? Scalar.LOCAL_TIMESTAMP : Scalar.TIMESTAMP;
        return switch (logical) {
            case "date" -> new Mapping<>(Scalar.DATE, in -> (int) varint(in));
            case "time-millis", "time-micros" ->
                new Mapping<>(Scalar.STRING, in -> {
                    String time = LogicalValues.format(type, varint(in));
                    return time == null ? new Unfit("the time is outside the day") : time;
                });
            case "timestamp-millis", "local-timestamp-millis" ->
                new Mapping<>(timestamp, in -> {
                    long millis = varint(in);
                    return micros(millis / 1_000, millis % 1_000 * 1_000_000);
                });
            case "timestamp-micros", "local-timestamp-micros" -> new Mapping<>(timestamp, TypedAvro::varint);
            case "timestamp-nanos", "local-timestamp-nanos" -> new Mapping<>(timestamp, in -> micros(0, varint(in)));
            default ->
                type.getType() == Schema.Type.INT
                        ? new Mapping<>(Scalar.INT, in -> (int) varint(in))
                        : new Mapping<>(Scalar.LONG, TypedAvro::varint);
        };
    }

    private Mapping<ByteBuffer> binary(Schema type, Function<ByteBuffer, byte[]> bytes) {
        if (LogicalValues.isFixedUuid(type)) {
            return new Mapping<>(Scalar.STRING, in -> {
                ByteBuffer uuid = ByteBuffer.wrap(bytes.apply(in));
                return new UUID(uuid.getLong(0), uuid.getLong(8)).toString();
            });
        }
        LogicalTypes.Decimal decimal = LogicalValues.decimal(type);
        if (decimal == null) {
            return new Mapping<>(Scalar.BYTES, in -> ByteBuffer.wrap(bytes.apply(in)));
        }
        if (decimal.getPrecision() > DataType.Decimal.MAX_PRECISION) {
            return new Mapping<>(Scalar.STRING, in -> json(type, in));
        }
        return new Mapping<>(new DataType.Decimal(decimal.getPrecision(), decimal.getScale()), in -> {
            byte[] unscaled = bytes.apply(in);
            return new BigDecimal(
                    unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled), decimal.getScale());
        });
    }

    private Mapping<ByteBuffer> record(Schema type) {
        Map<String, Mapping<ByteBuffer>> members = new LinkedHashMap<>();
        type.getFields().forEach(field -> members.put(field.name(), mapping(field.schema())));
        return struct(members);
    }

    private Mapping<ByteBuffer> array(Mapping<ByteBuffer> element) {
        return new Mapping<>(new DataType.ListOf(element.type()), in -> {
            List<@Nullable Object> list = new ArrayList<>();
            for (long left = block(in); left > 0; left = left == 1 ? block(in) : left - 1) {
                list.add(element.read(in));
            }
            return list;
        });
    }

    private Mapping<ByteBuffer> map(Mapping<ByteBuffer> value) {
        return new Mapping<>(new DataType.MapOf(Scalar.STRING, value.type()), in -> {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (long left = block(in); left > 0; left = left == 1 ? block(in) : left - 1) {
                if (map.put(string(in), value.read(in)) != null) {
                    markInexact();
                }
            }
            return map;
        });
    }

    /** Maps a union with at most one branch besides null. */
    private Mapping<ByteBuffer> optional(Schema union, List<Schema> branches) {
        Schema branch = branches.isEmpty() ? Schema.create(Schema.Type.NULL) : branches.get(0);
        int index = union.getTypes().indexOf(branch);
        Mapping<ByteBuffer> present = mapping(branch);
        return new Mapping<>(present.type(), in -> varint(in) == index ? present.read(in) : null);
    }

    /** Maps a union to a struct with a field for each branch. */
    private Mapping<ByteBuffer> union(Schema union) {
        Map<String, Long> uses =
                union.getTypes().stream().collect(Collectors.groupingBy(Schema::getName, Collectors.counting()));
        Map<String, Mapping<ByteBuffer>> members = new LinkedHashMap<>();
        for (Schema branch : union.getTypes()) {
            members.put(
                    uses.getOrDefault(branch.getName(), 0L) == 1 ? branch.getName() : branch.getFullName(),
                    mapping(branch));
        }
        List<Mapping<ByteBuffer>> branches = List.copyOf(members.values());
        return new Mapping<>(structType(members), in -> {
            count(branches.size());
            int index = (int) varint(in);
            @Nullable Object[] struct = new Object[branches.size()];
            struct[index] = branches.get(index).read(in);
            return struct[index] == null ? null : struct;
        });
    }

    private String json(Schema type, ByteBuffer in) throws InvalidDataException {
        StringBuilder json = new StringBuilder();
        in.position(in.position() + new AvroDecoder(in, limits, json).readFirst(type));
        return counted(json.toString());
    }

    /** Returns the number of items in the next block. A negative count is followed by the block's size. */
    private long block(ByteBuffer in) throws InvalidDataException {
        long items = varint(in);
        if (items < 0) {
            varint(in);
        }
        count(Math.abs(items));
        return Math.abs(items);
    }

    private static String string(ByteBuffer in) {
        return new String(bytes(in, varint(in)), UTF_8);
    }

    private static byte[] bytes(ByteBuffer in, long length) {
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    private static long varint(ByteBuffer in) {
        long zigzag = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            zigzag |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
    }
}
