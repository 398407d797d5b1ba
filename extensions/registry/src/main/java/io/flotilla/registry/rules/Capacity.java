package io.flotilla.registry.rules;

import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * How much the registry may hold. Deletions and what an outside registry wrote are never refused.
 *
 * @param maxEntries of versions, and separately of configurations and modes
 * @param maxTextSize see {@link RegistryState#textSize}; it may change with the broker's other use of its heap
 */
public record Capacity(int maxEntries, LongSupplier maxTextSize) {
    private static final String MAX_SCHEMAS = "schema.registry.max.schemas";

    public Capacity(int maxEntries, long maxTextSize) {
        this(maxEntries, () -> maxTextSize);
    }

    /**
     * How much of one limit is in use.
     *
     * @param unit what the limit counts, in the plural
     * @param bySubject what a subject uses; always 0 where no subject can stand out
     */
    public record Use(String property, String unit, long used, long limit, ToLongFunction<Subject> bySubject) {
        /** Rounded down. Above 100 if the limit was lowered, or an outside registry wrote more. */
        public long percent() {
            return 100 * used / limit;
        }

        private void require(long more) {
            if (more > 0 && used + more > limit) {
                throw Code.NOT_PERMITTED.because("The registry is full: it holds " + used + " " + unit
                        + ". Delete some permanently, or raise " + property + ".");
            }
        }
    }

    /** Returns the use of each limit, in constant time. */
    public List<Use> uses(RegistryState state) {
        return List.of(versions(state), settings(state), text(state));
    }

    /** Throws a {@link RegistryException} unless there is space for a record with this key and this much more text. */
    void require(RegistryState state, Key key, long moreText) {
        (key.type() == Key.Type.SCHEMA ? versions(state) : settings(state)).require(state.has(key) ? 0 : 1);
        text(state).require(moreText + (state.has(key) ? 0 : RegistryState.nameSize(key.subject())));
    }

    private Use versions(RegistryState state) {
        return new Use(
                MAX_SCHEMAS,
                "versions",
                state.versionCount(),
                maxEntries,
                subject -> state.versions(subject).size());
    }

    private Use settings(RegistryState state) {
        return new Use(MAX_SCHEMAS, "configurations and modes", state.settingCount(), maxEntries, subject -> 0);
    }

    private Use text(RegistryState state) {
        return new Use(
                "schema.registry.max.total.bytes",
                "bytes of text",
                state.textSize(),
                maxTextSize.getAsLong(),
                state::textSize);
    }
}
