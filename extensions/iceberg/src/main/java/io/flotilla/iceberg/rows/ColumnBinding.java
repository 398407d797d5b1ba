package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.DataType.Scalar;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.model.TypedValue.Interpreted;
import io.flotilla.schemas.model.TypedValue.Unfit;
import io.flotilla.schemas.text.JsonText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Puts values of one type into the columns of one version of a table. What a column cannot hold becomes null and an error. Not thread-safe. */
final class ColumnBinding {
    private interface Converter {
        @Nullable
        Object convert(Object value) throws InvalidDataException;
    }

    /** A place in the value: a field, a list's elements, or a map's keys or values. */
    private record Slot(String path, Converter converter) {}

    private final @Nullable String whyMissing;
    private final Converter root;
    private @Nullable String error;
    private boolean exact;
    private long values;

    /** @param whyMissing the error for a field without a column; null to ignore such fields */
    ColumnBinding(DataType.Struct type, Schema schema, @Nullable String whyMissing) {
        this.whyMissing = whyMissing;
        this.root = struct("", type, schema.asStruct());
    }

    /** Returns a row in which only the value's columns are set. */
    Row toRow(Object struct) throws InvalidDataException {
        error = null;
        exact = true;
        values = 0;
        return (Row) requireNonNull(root.convert(struct));
    }

    /** The first error of the last row. */
    @Nullable
    String error() {
        return error;
    }

    /** Whether the last row's columns hold all of its value. */
    boolean isExact() {
        return exact && error == null;
    }

    private @Nullable Object fill(Slot slot, @Nullable Object value) throws InvalidDataException {
        Object converted = value == null || value instanceof Unfit
                ? value
                : slot.converter().convert(value);
        if (!(converted instanceof Unfit unfit)) {
            return converted;
        }
        if (error == null) {
            error = "field " + JsonText.excerpt(slot.path()) + ": " + unfit.reason();
        }
        return null;
    }

    private Slot slot(String path, DataType type, Type column) {
        if (type instanceof DataType.Annotated annotated) {
            return new Slot(path, annotated(path, annotated, column));
        }
        if (type instanceof DataType.Struct struct && column.isStructType()) {
            return new Slot(path, struct(path + ".", struct, column.asStructType()));
        }
        if (type instanceof DataType.ListOf list && column.isListType()) {
            return new Slot(
                    path, list(slot(path, list.element(), column.asListType().elementType())));
        }
        if (type instanceof DataType.MapOf map && column instanceof Types.MapType entries) {
            return new Slot(
                    path, map(slot(path, map.key(), entries.keyType()), slot(path, map.value(), entries.valueType())));
        }
        return new Slot(path, scalar(type, column));
    }

    private Converter annotated(String path, DataType.Annotated type, Type column) {
        if (!SchemaEvolution.isLogical(column, type)) {
            Slot plain = slot(path, type.plain(), column);
            return value -> fill(plain, ((Interpreted) value).plain());
        }
        Slot logical = slot(path, type.logical(), column);
        return value -> {
            exact &= ((Interpreted) value).exact();
            return fill(logical, ((Interpreted) value).logical());
        };
    }

    private Converter struct(String prefix, DataType.Struct type, StructType struct) {
        List<NestedField> columns = struct.fields();
        int[] positions = new ColumnNames(columns, prefix.isEmpty()).match(type.fields());
        Unfit missing = whyMissing == null ? null : new Unfit(whyMissing);
        Slot[] slots = new Slot[positions.length];
        for (int i = 0; i < slots.length; i++) {
            DataType.Field field = type.fields().get(i);
            String path = prefix + JsonText.excerpt(field.name());
            slots[i] = positions[i] == ColumnNames.NO_COLUMN
                    ? new Slot(path, value -> missing)
                    : slot(path, field.type(), columns.get(positions[i]).type());
        }
        return value -> {
            // The table's struct can be far wider than the value's.
            values += columns.size();
            if (values > TypedReader.MAX_VALUES) {
                throw new InvalidDataException("the row would have more than " + TypedReader.MAX_VALUES + " values");
            }
            Row row = Row.ofNulls(columns.size());
            for (int i = 0; i < slots.length; i++) {
                Object converted = fill(slots[i], ((Object[]) value)[i]);
                if (converted != null) {
                    row.set(positions[i], converted);
                }
            }
            return row;
        };
    }

    private Converter list(Slot elements) {
        return value -> {
            List<@Nullable Object> list = new ArrayList<>(((List<?>) value).size());
            for (Object element : (List<?>) value) {
                list.add(fill(elements, element));
            }
            return list;
        };
    }

    private Converter map(Slot keys, Slot items) {
        return value -> {
            Map<Object, @Nullable Object> map = new LinkedHashMap<>();
            for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
                Object key = fill(keys, entry.getKey());
                if (key == null) {
                    return null;
                }
                map.put(key, fill(items, entry.getValue()));
            }
            return map;
        };
    }

    private static Converter scalar(DataType type, Type column) {
        Type own = SchemaEvolution.primitive(type);
        String columnType = column.isPrimitiveType()
                ? column.toString()
                : column.typeId().name().toLowerCase(Locale.ROOT);
        Unfit unfit = new Unfit("its column has the type " + columnType + ", which cannot hold this "
                + (own == null ? "nested value" : own));
        if (type == Scalar.STRING && column.equals(own)) {
            // Parquet hashes and compares these as arrays, but Strings through a ByteBuffer.
            return value -> new Utf8(((String) value).getBytes(UTF_8));
        }
        if (type instanceof Scalar && column.equals(own)) {
            return value -> value;
        }
        if (own != null && Numbers.isNumeric(own) && Numbers.isNumeric(column)) {
            return value -> Objects.requireNonNullElse(Numbers.convert((Number) value, column), unfit);
        }
        if (type == Scalar.STRING && column.typeId() == Type.TypeID.BINARY) {
            return value -> ByteBuffer.wrap(((String) value).getBytes(UTF_8));
        }
        if (type == Scalar.BYTES && column.typeId() == Type.TypeID.STRING) {
            return value -> {
                ByteBuf bytes = Unpooled.wrappedBuffer((ByteBuffer) value);
                return ByteBufUtil.isText(bytes, UTF_8) ? new Utf8(ByteBufUtil.getBytes(bytes)) : unfit;
            };
        }
        return value -> unfit;
    }
}
