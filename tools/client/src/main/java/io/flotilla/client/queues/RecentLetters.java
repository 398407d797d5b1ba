package io.flotilla.client.queues;

import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Recognizes a letter that a new leader or a promoted standby wrote again. In doubt a letter counts as new, so that no job is lost. For one thread. */
public final class RecentLetters {
    /** A new leader repeats only letters that held a lock. These are the default locks of 100 partitions, and take 16 MiB. */
    static final int MAX_LETTERS = 200_000;

    /** By the hash of the job. */
    private final SequencedMap<Long, Long> timestamps = new LinkedHashMap<>();

    public void add(DeadLetter letter) {
        timestamps.put(hash(letter), letter.timestamp());
        if (timestamps.size() > MAX_LETTERS) {
            timestamps.pollFirstEntry();
        }
    }

    /** Without a checksum, an original that is newer than the earlier letter belongs to a re-created topic. */
    public boolean includes(DeadLetter letter, @Nullable Record original) {
        Long earlier = timestamps.get(hash(letter));
        return earlier != null && (original == null || !letter.checksum().isEmpty() || original.timestamp() <= earlier);
    }

    private static long hash(DeadLetter letter) {
        Record copy = letter.copy();
        String job = String.join(
                " ",
                letter.origin().partition().toString(),
                Long.toString(letter.origin().offset()),
                // A mirror has the same jobs under another topic id.
                letter.checksum().isEmpty() ? letter.topicId() : letter.checksum(),
                copy == null ? "" : DeadLetterHeaders.checksum(new Record(0, 0, copy.key(), copy.value(), List.of())));
        UUID digest = UUID.nameUUIDFromBytes(job.getBytes(StandardCharsets.UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
