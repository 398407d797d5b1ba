package io.flotilla.registry.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;

/** Parses schemas with their references, and remembers the registered ones. Thread-safe; never call it on an event loop. */
public final class ParsedSchemas {
    /** In characters of source text; a parsed schema takes some tens of bytes for each. */
    private static final long MAX_CACHED_CHARS = 2 << 20;

    /** Digests of the printed texts of a version. Comparing with them needs no parsed schema. */
    private record Prints(String text, String normalizedText) {}

    private record Parsed(Schema schema, int chars) {}

    private final SchemaLimits limits;

    // Weak keys compare by identity. What a version refers to cannot change while it exists.
    private final Cache<Content, Parsed> schemas = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .maximumWeight(MAX_CACHED_CHARS)
            .<Content, Parsed>weigher((content, parsed) -> parsed.chars())
            .build();
    private final Cache<Content, Prints> prints =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    public ParsedSchemas(SchemaLimits limits) {
        this.limits = limits;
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

    /** Returns a digest of the version's printed text, to compare with {@link #digest}; empty if it does not parse. */
    String print(RegistryState state, Version version, boolean normalized) {
        Prints known = prints.getIfPresent(version.content());
        if (known == null) {
            try {
                Schema schema = of(state, version);
                known = new Prints(digest(schema.text()), digest(schema.normalizedText()));
            } catch (RegistryException e) {
                known = new Prints("", "");
            }
            prints.put(version.content(), known);
        }
        return normalized ? known.normalizedText() : known.text();
    }

    static String digest(String text) {
        try {
            return new String(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), ISO_8859_1);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
