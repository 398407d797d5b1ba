package io.flotilla.log.remote;

import java.util.List;

/** The content of a Raft entry that changes a partition's {@link Manifest} once it is committed. */
public sealed interface ManifestChange {
    /**
     * An object is in the store. It must start where the manifest ends, unless the offsets between have been deleted.
     *
     * @param epochs the leader epochs of its records, oldest first
     * @param logStartOffset a committed log start. It travels here so that every replica judges the entry alike.
     */
    record Uploaded(RemoteObject object, List<EpochStart> epochs, long logStartOffset) implements ManifestChange {}

    /** An object in the store replaces the run of objects that starts and ends where it does. */
    record Merged(RemoteObject object) implements ManifestChange {}

    /** Replicas may drop their local segments below an offset, which must not be beyond the manifest's end. */
    record LocalStart(long offset) implements ManifestChange {}

    /** The objects that end at or below an offset, all below the committed log start, are gone from the store. */
    record Deleted(long offset) implements ManifestChange {}

    /**
     * Tiering was switched off, and the manifest gives up all its objects. Every replica must hold the whole log locally.
     *
     * @param logStartOffset a committed log start
     */
    record Cleared(long logStartOffset) implements ManifestChange {}
}
