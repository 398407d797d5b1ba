package io.flotilla.iceberg.rows;

import static java.util.Objects.requireNonNull;

import io.flotilla.schemas.model.DataType;
import io.flotilla.schemas.model.DataType.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Adds and widens a table's columns for a value's type. It never drops, renames or narrows one. */
final class SchemaEvolution {
    /** Nested ones included. Each costs a writer about 20 KB of heap. */
    static final int MAX_COLUMNS = 2_000;

    private static final int MAX_ATTEMPTS = 10;
    /** Parquet cannot store a struct without fields. */
    private static final String PLACEHOLDER = "_empty";

    private final Schema schema;
    private final boolean lowerCase;
    private final List<Consumer<UpdateSchema>> changes = new ArrayList<>();
    /** Also serves as a provisional id, which Iceberg replaces. */
    private int newColumns;

    private SchemaEvolution(Schema schema, boolean lowerCase) {
        this.lowerCase = lowerCase;
        this.schema = schema;
    }

    /** Whether the table has a column for every field of the type. */
    static boolean hasColumns(Schema schema, DataType.Struct type) {
        SchemaEvolution plan = new SchemaEvolution(schema, false);
        plan.extend(null, schema.asStruct(), type);
        return plan.newColumns == 0;
    }

    /** Whether a column takes the logical values of a type. One that was created for the plain values keeps getting those. */
    static boolean isLogical(Type column, DataType.Annotated type) {
        return column.typeId() == requireNonNull(primitive(type.logical())).typeId();
    }

    /**
     * Commits the changes that the type needs, in competition with other brokers. Throws if the catalog is unavailable.
     *
     * @param named whether its rows have a record type
     * @return why the table cannot have the new columns; null if it has them
     */
    static @Nullable String follow(Table table, DataType.Struct type, boolean named) {
        String tooWide = "the table would have more than " + MAX_COLUMNS + " columns";
        if (type.fields().size() > MAX_COLUMNS) {
            return tooWide;
        }
        CommitFailedException conflict = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Schema schema = table.schema();
            SchemaEvolution plan = new SchemaEvolution(
                    schema, Boolean.parseBoolean(table.properties().get(TableLayout.LOWER_CASE_COLUMNS)));
            if (named && schema.asStruct().caseInsensitiveField(TableLayout.RECORD_TYPE) == null) {
                plan.changes.add(update -> update.addColumn(
                        TableLayout.RECORD_TYPE, Types.StringType.get(), "The name of the value's record or message"));
            }
            plan.extend(null, schema.asStruct(), type);
            if (plan.changes.isEmpty()) {
                return null;
            }
            if (plan.newColumns > 0 && schema.idToName().size() + plan.newColumns > MAX_COLUMNS) {
                return tooWide;
            }
            UpdateSchema update = table.updateSchema();
            if (table.schema().schemaId() != schema.schemaId()) {
                continue; // Another thread has refreshed the table.
            }
            try {
                plan.changes.forEach(change -> change.accept(update));
                update.apply();
            } catch (IllegalArgumentException | ValidationException e) {
                return "Iceberg refuses the new columns: " + e.getMessage();
            }
            try {
                update.commit();
            } catch (CommitFailedException e) {
                conflict = e;
            } catch (IllegalArgumentException | ValidationException | BadRequestException e) {
                // A retry would fail too. The message stays out of the rows, since a catalog may quote credentials.
                return "the catalog refuses the new columns";
            }
            // Also after success: some catalogs report it to both of two competing commits.
            table.refresh();
        }
        throw new IllegalStateException(
                "The catalog did not add the new columns in " + MAX_ATTEMPTS + " attempts", conflict);
    }

    /** Returns the type of a new column for a scalar or a decimal; null for other types. */
    static Type.@Nullable PrimitiveType primitive(DataType type) {
        if (type instanceof DataType.Decimal decimal) {
            return Types.DecimalType.of(decimal.precision(), decimal.scale());
        }
        if (!(type instanceof Scalar scalar)) {
            return null;
        }
        return switch (scalar) {
            case BOOLEAN -> Types.BooleanType.get();
            case INT -> Types.IntegerType.get();
            case LONG -> Types.LongType.get();
            case FLOAT -> Types.FloatType.get();
            case DOUBLE -> Types.DoubleType.get();
            case STRING, NULL -> Types.StringType.get();
            case BYTES -> Types.BinaryType.get();
            case DATE -> Types.DateType.get();
            case TIMESTAMP -> Types.TimestampType.withZone();
            case LOCAL_TIMESTAMP -> Types.TimestampType.withoutZone();
        };
    }

    private void extend(@Nullable String parent, StructType struct, DataType.Struct type) {
        ColumnNames names = new ColumnNames(struct.fields(), parent == null);
        int[] positions = names.match(type.fields());
        for (int i = 0; i < positions.length; i++) {
            DataType.Field field = type.fields().get(i);
            if (positions[i] != ColumnNames.NO_COLUMN) {
                widen(struct.fields().get(positions[i]).fieldId(), field.type());
            } else if (field.type() != Scalar.NULL) {
                NestedField column = newColumn(names, field);
                changes.add(update -> update.addColumn(parent, column.name(), column.type(), column.doc()));
            }
        }
    }

    private void widen(int id, DataType type) {
        Type column = schema.findType(id);
        String path = schema.findColumnName(id);
        Type.PrimitiveType wanted = primitive(type);
        if (type instanceof DataType.Annotated annotated) {
            widen(id, isLogical(column, annotated) ? annotated.logical() : annotated.plain());
        } else if (type instanceof DataType.Struct struct && column.isStructType()) {
            extend(path, column.asStructType(), struct);
        } else if (type instanceof DataType.ListOf list && column.isListType()) {
            widen(column.asListType().elementId(), list.element());
        } else if (type instanceof DataType.MapOf map && column.isMapType()) {
            widen(column.asMapType().valueId(), map.value());
        } else if (wanted != null
                && !wanted.equals(column)
                && Numbers.isNumeric(column)
                && TypeUtil.isPromotionAllowed(column, wanted)) {
            changes.add(update -> update.updateColumn(path, wanted));
        }
    }

    private NestedField newColumn(ColumnNames names, DataType.Field field) {
        String name = names.newName(field);
        return NestedField.optional(
                ++newColumns,
                lowerCase ? name.toLowerCase(Locale.ROOT) : name,
                newType(field.type()),
                ColumnNames.comment(field));
    }

    private Type newType(DataType type) {
        if (type instanceof DataType.Annotated annotated) {
            return newType(annotated.logical());
        }
        if (type instanceof DataType.Struct struct) {
            ColumnNames names = new ColumnNames(List.of(), false);
            List<NestedField> columns = struct.fields().stream()
                    .filter(field -> field.type() != Scalar.NULL)
                    .map(field -> newColumn(names, field))
                    .toList();
            return columns.isEmpty()
                    ? StructType.of(NestedField.optional(++newColumns, PLACEHOLDER, Types.BooleanType.get()))
                    : StructType.of(columns);
        }
        if (type instanceof DataType.ListOf list) {
            return Types.ListType.ofOptional(++newColumns, newType(list.element()));
        }
        if (type instanceof DataType.MapOf map) {
            int keyId = ++newColumns;
            return Types.MapType.ofOptional(keyId, ++newColumns, newType(map.key()), newType(map.value()));
        }
        return requireNonNull(primitive(type));
    }
}
