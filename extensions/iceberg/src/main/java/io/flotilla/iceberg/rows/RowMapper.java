package io.flotilla.iceberg.rows;

import static java.util.Objects.requireNonNull;

import io.flotilla.iceberg.rows.Decoding.DefaultSchema;
import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaFinder.Found;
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
import org.apache.avro.util.Utf8;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;

/** Turns records into rows. Every record gives one row, which keeps the value's bytes unless its columns hold the whole value. Not thread-safe. */
final class RowMapper {
    private static final int MAX_CACHED_SCHEMAS = 256;
    /** The field for a value that is not a struct. */
    private static final String LONE_FIELD = "value";

    private static final String NO_ID =
            "the value has no schema id; to decode plain JSON or Protobuf, set iceberg.default.schema";
    private static final String FOREIGN =
            "the schema belongs to another topic's subject; register it under this topic's subject too";

    private interface Payload {
        TypedValue read(TypedReader reader) throws InvalidDataException;
    }

    /**
     * A schema that records have used.
     *
     * @param id as rows hold it
     * @param foreign whether rows, columns and errors must not reveal its names
     */
    private record Source(Utf8 id, TypedReader reader, boolean foreign) {}

    private final Table table;
    private final @Nullable Decoding decoding;
    private final boolean changesTable;
    /** Unknown ids are not cached: a later record may use one that has been registered since. */
    private final Map<SchemaId, Source> sources = new HashMap<>();
    /** All are bound to the schema of {@link #layout}. */
    private final IdentityHashMap<DataType, ColumnBinding> bindings = new IdentityHashMap<>();

    private TableLayout layout;
    /** Null until a value needs it. */
    private @Nullable DefaultSchema defaultSchema;

    private RowMapper(Table table, @Nullable Decoding decoding, boolean changesTable) {
        this.table = table;
        this.decoding = decoding;
        this.changesTable = changesTable;
        this.layout = TableLayout.check(table);
    }

    /** Adds the columns that the values need. Without a decoding, it decodes nothing. */
    static RowMapper forWriting(Table table, @Nullable Decoding decoding) {
        return new RowMapper(table, decoding, true);
    }

    /** Ignores fields without a column, since the user may have dropped it. */
    static RowMapper forChecking(Table table, SchemaLookup schemas) {
        return new RowMapper(table, new Decoding(schemas, null), false);
    }

    /** The layout of the last row. */
    TableLayout layout() {
        return layout;
    }

    /** Returns a row that shares no memory with the record. */
    Row toRow(int partition, Record record) {
        if (decoding == null || record.value() == null) {
            return layout.rawRow(partition, record, null, null);
        }
        SchemaId.Framed framed = SchemaId.read(record.value().nioBuffer(), schemaHeader(record));
        if (framed != null) {
            return decode(partition, record, framed.id(), reader -> reader.read(framed.payload()));
        }
        if (decoding.defaultSchema() == null) {
            return layout.rawRow(partition, record, null, NO_ID);
        }
        if (defaultSchema == null) {
            defaultSchema = decoding.defaultSchema().get();
        }
        return toRow(partition, record, defaultSchema);
    }

    /** The same for a record whose value is not null and has no schema id. */
    Row toRow(int partition, Record record, DefaultSchema schema) {
        ByteBuffer value = requireNonNull(record.value()).nioBuffer();
        return decode(partition, record, schema.id(), reader -> reader.readPlain(value, schema.message()));
    }

    private Row decode(int partition, Record record, SchemaId id, Payload payload) {
        Source source = null;
        try {
            source = source(id);
            TypedValue decoded = payload.read(source.reader());
            Object fields = fields(decoded);
            ColumnBinding binding = binding(decoded, source.foreign());
            Row row = binding.toRow(fields);
            layout.setMetadata(row, partition, record, source.id());
            if (decoded.name() != null && !source.foreign()) {
                layout.setRecordType(row, new Utf8(decoded.name()));
            }
            // Release 0.4.0 did not report ambiguous types, and its rows must still match.
            String error = decoded.otherName() == null || !changesTable
                    ? binding.error()
                    : "the message may also be a " + decoded.otherName()
                            + "; declare nested messages before map fields";
            if (error != null || !binding.isExact() || !decoded.exact()) {
                layout.setBytes(row, record, error != null && source.foreign() ? FOREIGN : error);
            }
            return row;
        } catch (InvalidSchemaException | InvalidDataException e) {
            return layout.rawRow(
                    partition,
                    record,
                    text(id),
                    source != null && source.foreign() ? FOREIGN : String.valueOf(e.getMessage()));
        }
    }

    private Source source(SchemaId id) throws InvalidSchemaException {
        Source source = sources.get(id);
        if (source == null) {
            Found found = requireNonNull(decoding).schemas().find(id);
            source = new Source(text(id), found.schema().typedReader(), found.foreign() && changesTable);
            if (Math.max(sources.size(), bindings.size()) >= MAX_CACHED_SCHEMAS) {
                sources.clear();
                bindings.clear();
            }
            sources.put(id, source);
        }
        return source;
    }

    private ColumnBinding binding(TypedValue decoded, boolean foreign) {
        DataType type = decoded.type();
        ColumnBinding known = bindings.get(type);
        if (known != null) {
            return known;
        }
        DataType.Struct struct = type instanceof DataType.Struct own
                ? own
                : new DataType.Struct(List.of(new DataType.Field(LONE_FIELD, type)));
        String whyMissing = FOREIGN;
        // Schemas share the instances of scalar types, which have no names to reveal.
        if (!foreign || type instanceof DataType.Scalar || SchemaEvolution.hasColumns(layout.tableSchema(), struct)) {
            whyMissing = changesTable ? evolve(struct, decoded.name() != null) : null;
        }
        ColumnBinding binding = new ColumnBinding(struct, layout.tableSchema(), whyMissing);
        bindings.put(type, binding);
        return binding;
    }

    /** Returns the error for fields that still have no column. */
    private String evolve(DataType.Struct type, boolean named) {
        String refusal = SchemaEvolution.follow(table, type, named);
        if (!table.schema().sameSchema(layout.tableSchema())) {
            layout = TableLayout.check(table);
            bindings.clear();
        }
        return refusal == null ? "its column was dropped" : refusal;
    }

    private static Utf8 text(SchemaId id) {
        return new Utf8(
                id instanceof SchemaId.Id number
                        ? Integer.toString(number.id())
                        : ((SchemaId.Guid) id).guid().toString());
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
