package io.flotilla.registry.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.avro.AvroSchema;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Parses schemas with their references, and remembers the registered ones. Thread-safe; never call it on an event loop. */
public final class ParsedSchemas {
    /** In characters of source text; a parsed schema takes some tens of bytes for each. */
    private static final long MAX_CACHED_CHARS = 2 << 20;

    private static final int MAX_CACHED_NAMES = 200_000;

    /** The texts by which schemas are compared. */
    enum Form {
        PRINTED,
        NORMALIZED,
        /** Normalized, and for Avro with the referenced types written out. */
        RESOLVED;

        String digestOf(Schema schema) {
            if (this == RESOLVED && schema instanceof AvroSchema avro) {
                return digest(avro.resolvedAndNormalized());
            }
            return digest(this == PRINTED ? schema.text() : schema.normalizedText());
        }
    }

    private record Parsed(Schema schema, int chars) {}

    private final SchemaLimits limits;

    // Weak keys compare by identity. What a version refers to cannot change while it exists.
    private final Cache<Content, Parsed> schemas = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHED_CHARS)
            .<Content, Parsed>weigher((content, parsed) -> parsed.chars())
            .build();

    private final Cache<Content, List<String>> typeNames = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHED_NAMES)
            .<Content, List<String>>weigher((content, names) -> 1 + names.size())
            .build();

    /** Comparing with a digest needs no parsed schema. */
    private final Map<Form, Cache<Content, String>> digests = new EnumMap<>(Form.class);

    public ParsedSchemas(SchemaLimits limits) {
        this.limits = limits;
        for (Form form : Form.values()) {
            digests.put(
                    form,
                    Caffeine.newBuilder().weakKeys().executor(Runnable::run).build());
        }
    }

    /**
     * Returns a registered version, parsed.
     *
     * @throws RegistryException if it does not parse, as one from an outside registry may not
     */
    public Schema of(RegistryState state, Version version) {
        Parsed parsed = schemas.getIfPresent(version.content());
        if (parsed == null) {
            try {
                Sources sources = new Sources(state, limits);
                parsed = new Parsed(
                        Schemas.parseStored(sources.of(version.subject().context(), version.content()), limits),
                        sources.chars());
            } catch (InvalidSchemaException e) {
                throw invalid(version, e);
            }
            schemas.put(version.content(), parsed);
        }
        return parsed.schema();
    }

    /** Returns the {@linkplain Schema#names record types} that a version declares; none if it does not parse. */
    public List<String> typeNames(RegistryState state, Version version) {
        List<String> names = typeNames.getIfPresent(version.content());
        if (names == null) {
            try {
                names = of(state, version).names();
            } catch (RegistryException e) {
                return List.of();
            }
            typeNames.put(version.content(), names);
        }
        return names;
    }

    /** Like {@link #typeNames}, but returns none rather than parse, so an event loop may call it. */
    public List<String> cachedTypeNames(Version version) {
        return Objects.requireNonNullElse(typeNames.getIfPresent(version.content()), List.of());
    }

    /** Returns the versions that a registered one refers to, directly or not. */
    public Collection<Version> referenced(RegistryState state, Version version) {
        Sources sources = sources(state);
        try {
            sources.of(version.subject().context(), version.content());
        } catch (InvalidSchemaException e) {
            throw invalid(version, e);
        }
        return sources.referenced();
    }

    private static RegistryException invalid(Version version, InvalidSchemaException cause) {
        return Code.INVALID_SCHEMA.because("Version " + version.number() + " of subject '" + version.subject()
                + "' is invalid: " + cause.getMessage());
    }

    Sources sources(RegistryState state) {
        return new Sources(state, limits);
    }

    /** Parses a user's schema; {@code lenient} accepts what other registries may have stored. */
    Schema parse(SchemaSource source, boolean lenient) throws InvalidSchemaException {
        return lenient ? Schemas.parseStored(source, limits) : Schemas.parse(source, limits);
    }

    /** Returns {@link Form#digestOf} a version; empty if it does not parse. */
    String digestOf(RegistryState state, Version version, Form form) {
        Cache<Content, String> cache = requireNonNull(digests.get(form));
        String known = cache.getIfPresent(version.content());
        if (known == null) {
            try {
                known = form.digestOf(of(state, version));
            } catch (RegistryException e) {
                known = "";
            }
            cache.put(version.content(), known);
        }
        return known;
    }

    /** Whether a registered version parses, but only because it is registered. */
    boolean hasFlaws(RegistryState state, Version version) {
        try {
            of(state, version);
            parse(sources(state).of(version.subject().context(), version.content()), false);
            return false;
        } catch (RegistryException unreadable) {
            return false;
        } catch (InvalidSchemaException flaw) {
            return true;
        }
    }

    private static String digest(String text) {
        try {
            return new String(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), ISO_8859_1);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
