package io.flotilla.schemas.model;

import java.util.List;

/** A type in terms that all schema formats and SQL share. It is never recursive. Each kind names the class of its values; any value may be null. */
public sealed interface DataType {
    /** Booleans, numbers and strings have their usual classes. */
    enum Scalar implements DataType {
        /** Always null. */
        NULL,
        BOOLEAN,
        INT,
        LONG,
        FLOAT,
        DOUBLE,
        STRING,
        /** A {@code ByteBuffer} that shares nothing with the payload. */
        BYTES,
        /** An {@code Integer} of days since 1970. */
        DATE,
        /** A {@code Long} of microseconds since 1970 in UTC. */
        TIMESTAMP,
        /** The same, in no time zone. */
        LOCAL_TIMESTAMP
    }

    /** A {@code BigDecimal} of this scale. Its writer may have exceeded the precision. */
    record Decimal(int precision, int scale) implements DataType {
        public static final int MAX_PRECISION = 38;
    }

    /**
     * A {@link TypedValue.Interpreted}: a type that an annotation gives another meaning, such as an integer that is a date.
     *
     * @param logical a scalar or a decimal. It differs from the plain type, so a column's type tells which of them it holds
     */
    record Annotated(DataType plain, DataType logical) implements DataType {}

    /** An {@code Object[]} with one value for each field. */
    record Struct(List<Field> fields) implements DataType {}

    /** A member of a struct. Its name may be any text. */
    record Field(String name, DataType type) {}

    /** A {@code List}. */
    record ListOf(DataType element) implements DataType {}

    /** A {@code Map} without a null key. */
    record MapOf(DataType key, DataType value) implements DataType {}
}
