package io.flotilla.schemas.client;

import org.jspecify.annotations.Nullable;

/**
 * A registered schema. Immutable.
 *
 * @param subject null if it was found by id or GUID, and the registry names no subject for it
 * @param version 0 without a subject
 * @param id -1 if it was found by GUID, and the registry names no id for it
 */
public record SchemaVersion(@Nullable String subject, int version, int id, SchemaText schema) {}
