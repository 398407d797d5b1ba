package io.flotilla.raft.core;

import io.flotilla.raft.message.Purged;

/** Logs with one trait each. */
enum KindOfLog implements LogTraits {
    PLAIN,
    COMPACTED,
    COMPACTED_AND_OUTDATED,
    STALE,
    TIERED,
    METADATA;

    @Override
    public boolean hasTombstones() {
        return this == COMPACTED || this == COMPACTED_AND_OUTDATED;
    }

    @Override
    public boolean isOutdated() {
        return this == COMPACTED_AND_OUTDATED;
    }

    @Override
    public boolean hasManifest() {
        return this == TIERED;
    }

    @Override
    public boolean isMetadata() {
        return this == METADATA;
    }

    @Override
    public boolean continueFrom(long index, Purged leader) {
        return this != STALE;
    }
}
