package io.flotilla.schemas.client;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.PayloadDecoder;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values with the schemas that they name. It caches schemas and failed lookups, so one decoder must serve only one
 * user. Thread-safe.
 */
public final class RecordDecoder {
    private static final int MAX_CACHED_CHARS = 8 << 20;
    private static final int ENTRY_CHARS = 1_000;
    private static final Duration MISS_LIFETIME = Duration.ofSeconds(30);
    private static final Duration OUTAGE_PAUSE = Duration.ofSeconds(10);

    private final RegistryClient registry;
    private final SchemaLimits limits;
    private final Cache<Key, Known> schemas = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHED_CHARS)
            .weigher((Key key, Known known) -> ENTRY_CHARS + known.chars())
            .build();
    private final Cache<Key, String> misses = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(1_000)
            .expireAfterWrite(MISS_LIFETIME)
            .build();

    /** Has an entry while the registry is taken to be down, so that not every record waits for it. */
    private final Cache<Boolean, String> outage = Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterWrite(OUTAGE_PAUSE)
            .build();

    private record Key(SchemaId id, String subject) {}

    private record Known(SchemaVersion version, Schema schema, int chars) {}

    /**
     * Exactly one of {@code json} and {@code problem} is null.
     *
     * @param id the id or GUID that the record names; empty from a {@link SubjectDecoder}
     * @param schema null if the lookup failed
     * @param ambiguity see {@link Schema#ambiguity}
     * @param otherForms see {@link Schema#otherForms}; it reads the data again
     */
    public record Result(
            String id,
            @Nullable SchemaVersion schema,
            @Nullable String json,
            @Nullable String problem,
            @Nullable String ambiguity,
            Supplier<List<String>> otherForms) {}

    public RecordDecoder(RegistryClient registry, SchemaLimits limits) {
        this.registry = registry;
        this.limits = limits;
    }

    /** Decodes only with cached schemas for some seconds, as after a lookup that got no answer. Other records get this problem. */
    public void assumeOutage(String problem) {
        outage.put(true, problem);
    }

    /** Whether {@link #decode} would return a result. It asks no registry. */
    public static boolean namesSchema(ByteBuffer data, @Nullable ByteBuffer header) {
        return framed(data, header) != null;
    }

    /**
     * Returns null for bytes that name no schema. It may wait for the registry.
     *
     * @param subject where the schema probably is; it decides the context
     * @param header the record's {@link SchemaId#KEY_HEADER} or {@link SchemaId#VALUE_HEADER}, if it has one
     */
    public @Nullable Result decode(String subject, ByteBuffer data, @Nullable ByteBuffer header) {
        SchemaId.Framed framed = framed(data, header);
        if (framed == null) {
            return null;
        }
        Key key = new Key(framed.id(), subject);
        Known known = schemas.getIfPresent(key);
        if (known != null) {
            return decode(key, known, framed.payload());
        }
        String problem = Optional.ofNullable(misses.getIfPresent(key)).orElse(outage.getIfPresent(true));
        if (problem == null) {
            try {
                return decode(key, load(key), framed.payload());
            } catch (RegistryException e) {
                problem = e.isNotFound() ? "the registry does not have this schema" : e.text();
                if (e.isOutage()) {
                    outage.put(true, problem);
                } else {
                    misses.put(key, problem);
                }
            } catch (InvalidSchemaException e) {
                problem = String.valueOf(e.getMessage());
                misses.put(key, problem);
            }
        }
        return new Result(name(key.id()), null, null, problem, null, List::of);
    }

    /** Small numbers in eight bytes look like id 0, which registries do not assign. */
    private static SchemaId.@Nullable Framed framed(ByteBuffer data, @Nullable ByteBuffer header) {
        SchemaId.Framed framed = SchemaId.read(data, header);
        return framed != null && framed.id() instanceof SchemaId.Id id && id.id() <= 0 ? null : framed;
    }

    private static Result decode(Key key, Known known, ByteBuffer payload) {
        String id = known.version().id() < 0
                ? name(key.id())
                : Integer.toString(known.version().id());
        return decode(id, known.version(), known.schema(), payload);
    }

    static Result decode(String id, SchemaVersion version, PayloadDecoder schema, ByteBuffer payload) {
        try {
            return new Result(
                    id,
                    version,
                    schema.decode(payload),
                    null,
                    schema.ambiguity(payload),
                    () -> otherForms(schema, payload));
        } catch (InvalidDataException e) {
            return new Result(id, version, null, String.valueOf(e.getMessage()), null, List::of);
        }
    }

    private static List<String> otherForms(PayloadDecoder schema, ByteBuffer payload) {
        try {
            return schema.otherForms(payload);
        } catch (InvalidDataException tooLarge) {
            // The payload has been decoded once, so only the limit on size is left to exceed.
            return List.of();
        }
    }

    private Known load(Key key) throws InvalidSchemaException {
        SchemaVersion version = key.id() instanceof SchemaId.Id id
                ? registry.byId(id.id(), key.subject())
                : registry.byGuid(((SchemaId.Guid) key.id()).guid(), key.subject());
        SchemaResolver resolver = new SchemaResolver(registry, limits);
        Known known = new Known(version, resolver.parse(version), resolver.chars());
        schemas.put(key, known);
        return known;
    }

    private static String name(SchemaId id) {
        return id instanceof SchemaId.Id number
                ? Integer.toString(number.id())
                : ((SchemaId.Guid) id).guid().toString();
    }
}
