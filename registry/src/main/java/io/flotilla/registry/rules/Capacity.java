package io.flotilla.registry.rules;

import io.flotilla.registry.state.Key;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;

/**
 * How much the registry may hold. Deletions and what an outside registry wrote are never refused.
 *
 * @param maxEntries of versions, and separately of configurations and modes
 * @param maxTextSize see {@link RegistryState#textSize}
 */
public record Capacity(int maxEntries, long maxTextSize) {
    /** Throws unless there is space for a record with this key and this much more text. */
    void require(RegistryState state, Key key, long moreText) {
        boolean isVersion = key.type() == Key.Type.SCHEMA;
        int entries = isVersion ? state.versionCount() : state.settingCount();
        if (!state.has(key) && entries >= maxEntries) {
            throw full(
                    entries + (isVersion ? " versions" : " configurations and modes"), "schema.registry.max.schemas");
        }
        if (moreText > 0 && state.textSize() + moreText > maxTextSize) {
            throw full(state.textSize() + " bytes of text", "schema.registry.max.total.bytes");
        }
    }

    private static RegistryException full(String held, String property) {
        return Code.NOT_PERMITTED.because(
                "The registry is full: it holds " + held + ". Delete some permanently, or raise " + property + ".");
    }
}
