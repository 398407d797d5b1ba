package io.flotilla.iceberg.rows;

import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.TypedReader;
import io.flotilla.schemas.model.TypedValue;
import io.flotilla.schemas.model.TypedValue.Unfit;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/** Turns records into rows. Every record gives one row, which keeps the value's bytes unless its columns hold the whole value. Not thread-safe. */
final class RowMapper {
    private static final int MAX_CACHED_SCHEMAS = 256;
    /** The field for a value that is not a struct. */
    private static final String LONE_FIELD = "value";

    private final Table table;
    private final @Nullable SchemaLookup schemas;
    private final boolean changesTable;
    /** Unknown ids are not cached: a later record may use one that has been registered since. */
    private final Map<SchemaId, TypedReader> readers = new HashMap<>();
    /** All are bound to the schema of {@link #layout}. */
    private final IdentityHashMap<DataType, ColumnBinding> bindings = new IdentityHashMap<>();

    private TableLayout layout;

    private RowMapper(Table table, @Nullable SchemaLookup schemas, boolean changesTable) {
        this.table = table;
        this.schemas = schemas;
        this.changesTable = changesTable;
        this.layout = TableLayout.check(table);
    }

    /** Adds the columns that the values need. Without schemas, it decodes nothing. */
    static RowMapper forWriting(Table table, @Nullable SchemaLookup schemas) {
        return new RowMapper(table, schemas, true);
    }

    /** Ignores fields without a column, since the user may have dropped it. */
    static RowMapper forChecking(Table table, SchemaLookup schemas) {
        return new RowMapper(table, schemas, false);
    }

    /** The layout of the last row. */
    TableLayout layout() {
        return layout;
    }

    /** Returns a row that shares no memory with the record. */
    Row toRow(int partition, Record record) {
        if (schemas == null || record.value() == null) {
            return layout.rawRow(partition, record, null, null);
        }
        SchemaId.Framed framed = SchemaId.read(record.value().nioBuffer(), schemaHeader(record));
        if (framed == null) {
            return layout.rawRow(
                    partition, record, null, "the value has no schema id, in its first bytes or in a header");
        }
        String id = framed.id() instanceof SchemaId.Id number
                ? Integer.toString(number.id())
                : ((SchemaId.Guid) framed.id()).guid().toString();
        try {
            TypedValue decoded = reader(schemas, framed.id()).read(framed.payload());
            Object fields = fields(decoded);
            ColumnBinding binding = binding(decoded.type());
            Row row = binding.toRow(fields);
            layout.setMetadata(row, partition, record, id);
            if (binding.error() != null || !decoded.exact()) {
                layout.setBytes(row, record, binding.error());
            }
            return row;
        } catch (InvalidSchemaException | InvalidDataException e) {
            return layout.rawRow(partition, record, id, String.valueOf(e.getMessage()));
        }
    }

    private TypedReader reader(SchemaLookup lookup, SchemaId id) throws InvalidSchemaException {
        TypedReader reader = readers.get(id);
        if (reader == null) {
            reader = lookup.find(id).typedReader();
            if (Math.max(readers.size(), bindings.size()) >= MAX_CACHED_SCHEMAS) {
                readers.clear();
                bindings.clear();
            }
            readers.put(id, reader);
        }
        return reader;
    }

    private ColumnBinding binding(DataType type) {
        ColumnBinding binding = bindings.get(type);
        if (binding == null) {
            DataType.Struct struct = type instanceof DataType.Struct own
                    ? own
                    : new DataType.Struct(List.of(new DataType.Field(LONE_FIELD, type)));
            String whyMissing = changesTable ? evolve(struct) : null;
            binding = new ColumnBinding(struct, layout.tableSchema(), whyMissing);
            bindings.put(type, binding);
        }
        return binding;
    }

    /** Returns the error for fields that still have no column. */
    private String evolve(DataType.Struct type) {
        String refusal = SchemaEvolution.follow(table, type);
        if (!table.schema().sameSchema(layout.tableSchema())) {
            layout = TableLayout.check(table);
            bindings.clear();
        }
        return refusal == null ? "its column was dropped" : refusal;
    }

    private static Object fields(TypedValue decoded) throws InvalidDataException {
        Object value = decoded.value();
        if (value instanceof Unfit unfit) {
            throw new InvalidDataException(unfit.reason());
        }
        if (decoded.type() instanceof DataType.Struct struct) {
            return value == null ? new Object[struct.fields().size()] : value;
        }
        return new Object[] {value};
    }

    private static @Nullable ByteBuffer schemaHeader(Record record) {
        ByteBuf last = null;
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(SchemaId.VALUE_HEADER)) {
                last = header.value();
            }
        }
        return last == null ? null : last.nioBuffer();
    }
}
