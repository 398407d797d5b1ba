package io.flotilla.schemas.model;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the schemas that stored records name. Thread-safe; does not block. */
public interface SchemaFinder {
    /**
     * A registered schema.
     *
     * @param foreign whether it is only under subjects that no subject name strategy gives the topic
     */
    record Found(SchemaId id, Schema schema, boolean foreign) {}

    /**
     * Finds the schema of a topic's value.
     *
     * @param sinceNanos a time, by the broker's monotonic clock, at which the record already existed
     * @return empty only if the registry was up to date after that time. Fails with {@link InvalidSchemaException} if the schema does
     *     not parse. Any other failure means that the registry is away or behind: ask again
     */
    CompletableFuture<Optional<Found>> find(String topic, SchemaId id, long sinceNanos);

    /** Like {@link #find}, for the latest version of the subject {@code TOPIC-value}. */
    CompletableFuture<Optional<Found>> latest(String topic, long sinceNanos);
}
