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

    /** An {@code Object[]} with one value for each field. */
    record Struct(List<Field> fields) implements DataType {}

    /** A member of a struct. Its name may be any text. */
    record Field(String name, DataType type) {}

    /** A {@code List}. */
    record ListOf(DataType element) implements DataType {}

    /** A {@code Map} without a null key. */
    record MapOf(DataType key, DataType value) implements DataType {}
}
