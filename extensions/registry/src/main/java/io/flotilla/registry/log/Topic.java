package io.flotilla.registry.log;

import io.flotilla.wire.message.AppendStateLogResponse;
import io.flotilla.wire.message.ReadStateLogResponse;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The registry's topic, as one broker reaches it. Thread-safe; futures complete on any thread. */
public interface Topic {
    /**
     * Where the topic is.
     *
     * @param leader a broker's id
     * @param mirrored whether it is a mirror that is not promoted yet
     * @param restored whether it came from a backup as a plain topic, which reserves no ids
     * @param takeovers rises whenever this cluster takes over records whose schema ids another registry gave; 0 if it never has
     */
    record Location(UUID id, int leader, boolean mirrored, boolean restored, int takeovers) {}

    /**
     * Finds the topic.
     *
     * @return empty if it did not exist at the time of the call. Fails with a {@link RegistryException} if the registry cannot use it,
     *     and otherwise if a retry may help.
     */
    CompletableFuture<Optional<Location>> locate();

    /** Creates the topic unless it exists. Fails as {@link #locate} does. */
    CompletableFuture<Void> create();

    /** Fails if the leader does not answer in time. */
    CompletableFuture<ReadStateLogResponse> read(Location location, long offset);

    /** Appends a batch if the log ends at the offset. Fails if the leader does not answer in time. */
    CompletableFuture<AppendStateLogResponse> append(Location location, long endOffset, byte[] batch);
}
