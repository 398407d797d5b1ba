package io.flotilla.schemas.model;

import org.jspecify.annotations.Nullable;

/**
 * A decoded payload.
 *
 * @param type one reader returns the same instance for all payloads of a type
 * @param exact false if the payload holds more than the value: undeclared fields, or digits that were rounded off
 */
public record TypedValue(DataType type, @Nullable Object value, boolean exact) {
    /** Stands, at any depth, for a value that its type cannot hold. */
    public record Unfit(String reason) {}
}
