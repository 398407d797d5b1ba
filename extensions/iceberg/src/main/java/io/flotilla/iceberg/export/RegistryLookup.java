package io.flotilla.iceberg.export;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.iceberg.rows.Decoding;
import io.flotilla.iceberg.rows.Decoding.DefaultSchema;
import io.flotilla.iceberg.rows.SchemaLookup;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaFinder;
import io.flotilla.schemas.model.SchemaFinder.Found;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the schemas of a topic's records in this broker's registry. Blocks.
 *
 * @param readNanos a time after the record was read; a schema is unknown only if the registry lacked it then
 */
public record RegistryLookup(BrokerCore core, String topic, LongSupplier readNanos) implements SchemaLookup {
    private static final long TIMEOUT_SECONDS = 60;

    @Override
    public Found find(SchemaId id) throws InvalidSchemaException {
        Found found = ask(registry -> registry.find(topic, id, readNanos.getAsLong()))
                .orElseThrow(() -> new InvalidSchemaException("The registry has no schema " + id));
        // Without ACLs, every user may read every schema.
        return AuthorizerConfig.isOn(core.config()) ? found : new Found(id, found.schema(), false);
    }

    /** Returns how to decode a topic with this value of {@code iceberg.default.schema}. */
    Decoding decoding(String setting) {
        return new Decoding(
                this, setting.isEmpty() ? null : () -> defaultSchema(setting.equals("latest") ? null : setting));
    }

    /** A wrong setting delays the table, because error rows would stay after its correction. */
    private DefaultSchema defaultSchema(@Nullable String message) {
        try {
            Found latest = ask(registry -> registry.latest(topic, readNanos.getAsLong()))
                    .orElseThrow(() -> new InvalidSchemaException("it has no schema"));
            if (latest.schema().type() == SchemaType.AVRO) {
                throw new InvalidSchemaException("its schema is Avro, which needs an id in each record");
            }
            List<String> names = latest.schema().names();
            if (message != null && !names.contains(message)) {
                throw new InvalidSchemaException(
                        "its schema has no message " + message + "; use latest, or a message's name with its package");
            }
            return new DefaultSchema(latest.id(), message);
        } catch (InvalidSchemaException e) {
            throw new IllegalStateException(
                    "iceberg.default.schema cannot use subject " + topic + "-value: " + e.getMessage()
                            + ". Register a JSON or Protobuf schema, or change the setting",
                    e);
        }
    }

    private Optional<Found> ask(Function<SchemaFinder, CompletableFuture<Optional<Found>>> question)
            throws InvalidSchemaException {
        SchemaFinder registry = core.service(SchemaFinder.class)
                .orElseThrow(() -> new IllegalStateException(
                        "iceberg.mode=schema needs schema.registry.listener on every broker"));
        try {
            return question.apply(registry).orTimeout(TIMEOUT_SECONDS, SECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof InvalidSchemaException invalid) {
                throw invalid;
            }
            throw e;
        }
    }
}
