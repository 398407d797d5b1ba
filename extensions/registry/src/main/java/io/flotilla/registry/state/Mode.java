package io.flotilla.registry.state;

/** Which changes a subject, a context or the whole registry takes. */
public enum Mode {
    READWRITE,
    READONLY,
    /** Read-only, whatever the modes of the contexts and subjects below say. */
    READONLY_OVERRIDE,
    /** Registrations bring their ids and versions, and skip the compatibility check. */
    IMPORT;

    public boolean isReadOnly() {
        return this == READONLY || this == READONLY_OVERRIDE;
    }
}
