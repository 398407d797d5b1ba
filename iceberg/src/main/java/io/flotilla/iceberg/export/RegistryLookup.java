package io.flotilla.iceberg.export;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.iceberg.rows.SchemaLookup;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaFinder;
import io.flotilla.schemas.model.SchemaId;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * Finds the schemas of a topic's records in this broker's registry. Blocks.
 *
 * @param readNanos a time after the record was read; a schema is unknown only if the registry lacked it then
 */
public record RegistryLookup(BrokerCore core, String topic, LongSupplier readNanos) implements SchemaLookup {
    private static final long TIMEOUT_SECONDS = 60;

    @Override
    public Schema find(SchemaId id) throws InvalidSchemaException {
        SchemaFinder registry = core.service(SchemaFinder.class)
                .orElseThrow(() -> new IllegalStateException(
                        "iceberg.mode=schema needs schema.registry.listener on every broker"));
        try {
            return registry.find(topic, id, readNanos.getAsLong())
                    .orTimeout(TIMEOUT_SECONDS, SECONDS)
                    .join()
                    .orElseThrow(() -> new InvalidSchemaException("The registry has no schema " + id));
        } catch (CompletionException e) {
            if (e.getCause() instanceof InvalidSchemaException invalid) {
                throw invalid;
            }
            throw e;
        }
    }
}
