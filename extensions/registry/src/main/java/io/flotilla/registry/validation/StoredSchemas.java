package io.flotilla.registry.validation;

import io.flotilla.broker.env.Clock;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.IdFloor;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaFinder;
import io.flotilla.schemas.model.SchemaId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds schemas for Iceberg tables. A row is final, so "unknown" must be too. Thread-safe. */
public final class StoredSchemas implements SchemaFinder {
    /** A link copies a topic and its schemas independently, so a record can arrive this long before its schema. */
    static final long MIRROR_WAIT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Registries count ids up, or skip to the clock. One further ahead is rather a value that starts with a zero byte, and is not worth a wait. */
    private static final int MAX_IDS_AHEAD = 200_000;

    /** Bounds the memory, and the delay that a topic of random ids can cause. */
    private static final int MAX_AWAITED_IDS = 100;

    private final RecentState recent;
    private final ParsedSchemas parsed;
    private final Clock clock;
    private final Executor parser;
    private final Map<SchemaId, Long> awaitedSinceNanos = new ConcurrentHashMap<>();

    public StoredSchemas(RecentState recent, ParsedSchemas parsed, Clock clock, Executor parser) {
        this.recent = recent;
        this.parsed = parsed;
        this.clock = clock;
        this.parser = parser;
    }

    @Override
    public CompletableFuture<Optional<Found>> find(String topic, SchemaId id, long sinceNanos) {
        return recent.since(sinceNanos)
                .thenApplyAsync(
                        state -> {
                            Optional<Version> version = version(state, topic, id);
                            if (version.isPresent()) {
                                awaitedSinceNanos.remove(id);
                            } else if (mayStillArrive(state, id)) {
                                throw new IllegalStateException(
                                        "The mirrored schema registry does not have " + Scan.describe(id) + " yet");
                            }
                            return version.map(found -> parse(state, topic, id, found));
                        },
                        parser);
    }

    @Override
    public CompletableFuture<Optional<Found>> latest(String topic, long sinceNanos) {
        Subject subject = new Subject(Subject.DEFAULT_CONTEXT, topic + "-value");
        return recent.since(sinceNanos)
                .thenApplyAsync(
                        state -> Optional.ofNullable(state.latest(state.resolveAlias(subject), false))
                                .map(version -> parse(state, topic, new SchemaId.Id(version.id()), version)),
                        parser);
    }

    private Found parse(RegistryState state, String topic, SchemaId id, Version version) {
        try {
            Schema schema = parsed.of(state, version);
            Set<Subject> holders = Stream.concat(Stream.of(version), state.withContent(version.content()))
                    .map(Version::subject)
                    .collect(Collectors.toSet());
            Stream<String> byRecordName = schema.names().stream().flatMap(name -> Stream.of(name, topic + "-" + name));
            boolean foreign = Stream.concat(Stream.of(topic + "-value"), byRecordName)
                    .flatMap(name -> subjects(state, name))
                    .noneMatch(holders::contains);
            return new Found(id, schema, foreign);
        } catch (RegistryException e) {
            throw new CompletionException(new InvalidSchemaException(e.getMessage()));
        }
    }

    /** Returns the subjects of this name in all contexts, and those that they are aliases for. */
    private static Stream<Subject> subjects(RegistryState state, String name) {
        return state.contexts().stream()
                .map(context -> new Subject(context, name))
                .flatMap(subject -> Stream.of(subject, state.resolveAlias(subject)));
    }

    /** Each context has its own ids, so the one that has the id under the topic's subject comes first. */
    private static Optional<Version> version(RegistryState state, String topic, SchemaId id) {
        if (!(id instanceof SchemaId.Id number)) {
            return state.withGuid(((SchemaId.Guid) id).guid()).findFirst();
        }
        return subjects(state, topic + "-value")
                .flatMap(subject -> Stream.ofNullable(state.withId(subject, number.id())))
                .findFirst()
                .or(() -> state.withId(Subject.DEFAULT_CONTEXT, number.id()).findFirst());
    }

    private boolean mayStillArrive(RegistryState state, SchemaId id) {
        long ahead =
                id instanceof SchemaId.Id number ? (long) number.id() - state.highestId(Subject.DEFAULT_CONTEXT) : 1;
        boolean followsClock =
                id instanceof SchemaId.Id number && Math.abs(number.id() - IdFloor.at(clock.millis())) <= MAX_IDS_AHEAD;
        if (!state.isMirrored() || ahead <= 0 || (ahead > MAX_IDS_AHEAD && !followsClock)) {
            return false;
        }
        if (awaitedSinceNanos.size() < MAX_AWAITED_IDS) {
            awaitedSinceNanos.putIfAbsent(id, clock.nanoTime());
        }
        Long since = awaitedSinceNanos.get(id);
        return since != null && clock.nanoTime() - since < MIRROR_WAIT_NANOS;
    }
}
