package io.flotilla.schemas.model;

/**
 * One reason why a reader's schema cannot read a writer's data.
 *
 * @param kind the registry API's error type, such as {@code READER_FIELD_MISSING_DEFAULT_VALUE}
 * @param path where in the schema
 * @param description a sentence for the user. {@link Compatibility} turns "reader's schema" and "writer's schema" into the new and the old one
 * @param detail the API's additional information, such as the field's name
 */
public record Incompatibility(String kind, String path, String description, String detail) {
    public Incompatibility(String kind, String path, String description) {
        this(kind, path, description, path);
    }

    /** As the REST API words it. */
    public String message() {
        return "{errorType:'" + kind + "', description:'" + description + "', additionalInfo:'" + detail + "'}";
    }
}
