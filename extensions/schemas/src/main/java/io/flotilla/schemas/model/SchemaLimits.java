package io.flotilla.schemas.model;

/**
 * Bounds on the work that one schema or payload may cause.
 *
 * @param maxTextChars of one schema's text
 * @param maxDepth of nesting, in a schema and in a payload
 * @param maxReferences distinct schemas that one refers to, directly or not
 * @param maxDecodedChars of the JSON for one payload
 */
public record SchemaLimits(int maxTextChars, int maxDepth, int maxReferences, int maxDecodedChars) {
    public static final SchemaLimits DEFAULT = new SchemaLimits(1 << 20, 100, 1000, 16 << 20);
}
