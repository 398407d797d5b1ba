package io.flotilla.iceberg.rows;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.apache.iceberg.types.Types.NestedField.required;

import io.flotilla.broker.config.iceberg.IcebergTopic.Partitioning;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.avro.util.Utf8;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.apache.iceberg.util.DateTimeUtil;
import org.jspecify.annotations.Nullable;

/**
 * The columns that every topic's table has, in both modes. Users' queries and stored tables depend on them, so they never change. An
 * instance knows where they are in one version of a table's schema, and is immutable.
 */
public final class TableLayout {
    /** The table property that, if true, gives new columns lower-case names. */
    public static final String LOWER_CASE_COLUMNS = "flotilla.lower-case-columns";

    static final String KAFKA = "_kafka";
    static final String VALUE = "_value";
    static final String ERROR = "_error";
    /** Added with the first value that has a type name. It is not in _kafka, because release 0.4.0 refuses any change there. */
    static final String RECORD_TYPE = "_record_type";

    static final String PARTITION = KAFKA + ".partition";
    static final String OFFSET = KAFKA + ".offset";
    private static final String TIMESTAMP = KAFKA + ".timestamp";
    private static final String DAY = "_day";

    // Positions in the struct _kafka.
    private static final int PARTITION_AT = 0;
    private static final int OFFSET_AT = 1;
    private static final int SCHEMA_ID_AT = 6;

    // Some readers fail a whole query on a timestamp outside SQL's range.
    private static final long MIN_TIMESTAMP =
            Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_TIMESTAMP =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    private static final StructType HEADER =
            StructType.of(required(12, "key", Types.StringType.get()), optional(13, "value", Types.BinaryType.get()));
    private static final StructType METADATA = StructType.of(
            required(4, "partition", Types.IntegerType.get()),
            required(5, "offset", Types.LongType.get()),
            optional(6, "timestamp", Types.TimestampType.withZone()),
            optional(7, "raw_timestamp", Types.LongType.get(), "The record's milliseconds, if timestamp is null"),
            optional(8, "key", Types.BinaryType.get()),
            optional(9, "headers", Types.ListType.ofRequired(11, HEADER)),
            optional(10, "schema_id", Types.StringType.get(), "The id or GUID of the value's schema"));
    private static final Schema SCHEMA = new Schema(
            required(1, KAFKA, METADATA),
            optional(2, VALUE, Types.BinaryType.get(), "The value's bytes, unless the other columns hold all of it"),
            optional(3, ERROR, Types.StringType.get(), "Why the value, or a part of it, is not in columns"));

    private final Schema tableSchema;
    private final int width;
    private final int kafkaAt;
    private final int valueAt;
    private final int errorAt;
    /** -1 if the table has no such column. */
    private final int dayAt;
    /** -1 if the table has no such column. */
    private final int recordTypeAt;

    TableLayout(Schema tableSchema) {
        this.tableSchema = tableSchema;
        this.width = tableSchema.columns().size();
        this.kafkaAt = position(tableSchema, KAFKA);
        this.valueAt = position(tableSchema, VALUE);
        this.errorAt = position(tableSchema, ERROR);
        NestedField day = tableSchema.asStruct().caseInsensitiveField(DAY);
        this.dayAt = day != null && day.type().equals(Types.DateType.get())
                ? tableSchema.columns().indexOf(day)
                : -1;
        NestedField recordType = tableSchema.asStruct().caseInsensitiveField(RECORD_TYPE);
        boolean isOurs = recordType != null
                && recordType.type().equals(Types.StringType.get())
                && !ColumnNames.namesField(recordType);
        this.recordTypeAt = isOurs ? tableSchema.columns().indexOf(recordType) : -1;
        for (NestedField column : tableSchema.columns()) {
            if (column.isRequired() && !column.name().equalsIgnoreCase(KAFKA)) {
                throw mustBeOptional(column.name());
            }
        }
    }

    /** The schema of a new table. */
    public static Schema schema() {
        return SCHEMA;
    }

    /** The default partitioning. */
    public static PartitionSpec spec() {
        return PartitionSpec.builderFor(SCHEMA).day(TIMESTAMP, DAY).build();
    }

    /** The partitioning of a new table, whose schema is the result's. */
    public static PartitionSpec spec(Partitioning partitioning) {
        Schema day =
                new Schema(optional(SCHEMA.highestFieldId() + 1, DAY, Types.DateType.get(), "The record's day in UTC"));
        PartitionSpec.Builder byColumn = PartitionSpec.builderFor(TypeUtil.join(SCHEMA, day));
        return switch (partitioning) {
            case AUTO -> spec();
            case NONE -> PartitionSpec.builderFor(SCHEMA).build();
            case DAY -> byColumn.identity(DAY).build();
            case MONTH -> byColumn.month(DAY).build();
            case YEAR -> byColumn.year(DAY).build();
        };
    }

    /** The properties of a new table. */
    public static Map<String, String> properties() {
        // Iceberg keeps statistics for only 100 columns unless told otherwise, and nested ones come last.
        String metrics = TableProperties.METRICS_MODE_COLUMN_CONF_PREFIX;
        return Map.of(
                TableProperties.FORMAT_VERSION,
                "2",
                metrics + PARTITION,
                "full",
                metrics + OFFSET,
                "full",
                metrics + TIMESTAMP,
                "full",
                metrics + VALUE,
                "counts");
    }

    /** Returns the table's layout, or throws {@link IllegalStateException} with advice if records do not fit the table. */
    public static TableLayout check(Table table) {
        return new TableLayout(table.schema());
    }

    /** Like {@link #check}, and also refuses nested columns that cannot hold a null. */
    public static void checkUserCreated(Table table) {
        Schema schema = check(table).tableSchema;
        Map<Integer, Integer> parents = TypeUtil.indexParents(schema.asStruct());
        parents.forEach((id, parent) -> {
            NestedField own = SCHEMA.caseInsensitiveFindField(schema.findColumnName(id));
            boolean neverNull = own == null
                    ? schema.findType(parent) instanceof Types.MapType map && map.keyId() == id
                    : own.isRequired();
            if (schema.findField(id).isRequired() && !neverNull) {
                throw mustBeOptional(schema.findColumnName(id));
            }
        });
    }

    private static IllegalStateException mustBeOptional(String column) {
        return new IllegalStateException(
                "The table's column " + column + " is required, but a record may lack it. Make the column optional");
    }

    /** Whether Flotilla or the query engines use this lower-case name for a column of their own. */
    static boolean isReserved(String name) {
        return SCHEMA.findField(name) != null
                || name.equals(RECORD_TYPE)
                || name.equals(DAY)
                || MetadataColumns.isMetadataColumn(name);
    }

    Schema tableSchema() {
        return tableSchema;
    }

    /** Returns a row with the value's bytes and no decoded columns. */
    Row rawRow(int partition, Record record, @Nullable CharSequence schemaId, @Nullable String error) {
        Row row = Row.ofNulls(width);
        setMetadata(row, partition, record, schemaId);
        setBytes(row, record, error);
        return row;
    }

    void setMetadata(Row row, int partition, Record record, @Nullable CharSequence schemaId) {
        List<Row> headers = new ArrayList<>(record.headers().size());
        for (RecordHeader header : record.headers()) {
            headers.add(Row.of(new Utf8(header.key()), copy(header.value())));
        }
        long millis = record.timestamp();
        boolean valid = millis != RecordBatch.NO_TIMESTAMP && millis >= MIN_TIMESTAMP && millis <= MAX_TIMESTAMP;
        if (dayAt >= 0 && valid) {
            row.set(dayAt, DateTimeUtil.microsToDays(millis * 1_000));
        }
        row.set(
                kafkaAt,
                Row.of(
                        partition,
                        record.offset(),
                        valid ? millis * 1_000 : null,
                        valid ? null : millis,
                        copy(record.key()),
                        headers,
                        schemaId));
    }

    void setBytes(Row row, Record record, @Nullable String error) {
        row.set(valueAt, copy(record.value()));
        row.set(errorAt, error);
    }

    void setRecordType(Row row, @Nullable CharSequence name) {
        if (recordTypeAt >= 0) {
            row.set(recordTypeAt, name);
        }
    }

    @Nullable
    String recordType(StructLike row) {
        return recordTypeAt < 0 ? null : Objects.toString(row.get(recordTypeAt, Object.class), null);
    }

    /** The row must be decoded. */
    String schemaId(StructLike row) {
        return metadata(row).get(SCHEMA_ID_AT, Object.class).toString();
    }

    int partition(StructLike row) {
        return metadata(row).get(PARTITION_AT, Integer.class);
    }

    long offset(StructLike row) {
        return metadata(row).get(OFFSET_AT, Long.class);
    }

    boolean hasError(StructLike row) {
        return row.get(errorAt, Object.class) != null;
    }

    boolean isDecoded(StructLike row) {
        return !hasError(row) && metadata(row).get(SCHEMA_ID_AT, Object.class) != null;
    }

    /** Returns what a row holds of its record without the help of a schema. */
    List<@Nullable Object> rawParts(StructLike row) {
        List<@Nullable Object> parts = new ArrayList<>();
        for (int i = 0; i < SCHEMA_ID_AT; i++) {
            parts.add(metadata(row).get(i, Object.class));
        }
        parts.add(row.get(valueAt, Object.class));
        return parts;
    }

    private StructLike metadata(StructLike row) {
        return row.get(kafkaAt, StructLike.class);
    }

    private static @Nullable ByteBuffer copy(@Nullable ByteBuf bytes) {
        return bytes == null ? null : ByteBuffer.wrap(ByteBufUtil.getBytes(bytes));
    }

    private static int position(Schema schema, String name) {
        String expected = describe(SCHEMA.findType(name));
        for (NestedField column : schema.columns()) {
            if (column.name().equalsIgnoreCase(name) && describe(column.type()).equalsIgnoreCase(expected)) {
                return schema.columns().indexOf(column);
            }
        }
        throw new IllegalStateException("The table has no column " + name + " of type " + expected
                + ". Add the column, or set iceberg.table to a new name");
    }

    /** Leaves out ids and comments, which catalogs and users may choose. */
    private static String describe(Type type) {
        if (type.isStructType()) {
            return type.asStructType().fields().stream()
                    .map(field -> field.name() + ": " + describe(field.type()))
                    .collect(Collectors.joining(", ", "struct<", ">"));
        }
        return type.isListType() ? "list<" + describe(type.asListType().elementType()) + ">" : type.toString();
    }
}
