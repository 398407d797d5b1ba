package io.flotilla.broker.share.deadletter;

import io.flotilla.broker.replica.ReplicaView;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Writes dead letters to topics. Thread-safe. */
public interface DeadLetterWriter {
    /**
     * Writes the first letters of a list, at least one. Call it on the source's loop.
     *
     * @param letters in the order of their offsets; all rejected, or none
     * @param copy whether they carry the key, value and headers of their records, where the source still has them
     * @return completes on any thread with the number that is committed. A failure has a message for the operator, and the letters may
     *     have been written all the same. It is a {@link LetterRefusedException} if one of the letters caused it
     */
    CompletionStage<Integer> write(
            String groupId, ReplicaView source, List<DeadLetter> letters, String topic, boolean copy);
}
