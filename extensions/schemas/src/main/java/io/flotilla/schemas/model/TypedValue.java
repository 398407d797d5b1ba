package io.flotilla.schemas.model;

import org.jspecify.annotations.Nullable;

/**
 * A decoded payload.
 *
 * @param type one reader returns the same instance for all payloads of a type
 * @param name the full name of the record or message, or the JSON title
 * @param exact false if the payload holds more than the value: undeclared fields, or digits that were rounded off
 * @param otherName another type that the payload fits equally well; nearly always null
 */
public record TypedValue(
        DataType type,
        @Nullable String name,
        @Nullable Object value,
        boolean exact,
        @Nullable String otherName) {
    /** Stands, at any depth, for a value that its type cannot hold. */
    public record Unfit(String reason) {}

    /**
     * Both readings of a {@link DataType.Annotated} value. Either may be {@link Unfit}.
     *
     * @param exact false if the logical value omits digits or an offset
     */
    public record Interpreted(Object plain, Object logical, boolean exact) {}

    /** Returns this value, marked as also fitting another type. */
    public TypedValue orType(String other) {
        return new TypedValue(type, name, value, exact, other);
    }
}
