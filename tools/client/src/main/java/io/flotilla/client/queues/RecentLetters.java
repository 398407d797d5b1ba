package io.flotilla.client.queues;

import io.flotilla.wire.record.Record;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Recognizes a letter that a new leader or a promoted standby wrote again. In doubt a letter counts as new, so that no job is lost. For one thread. */
public final class RecentLetters {
    private static final int MAX_LETTERS = 20_000;
    /** A later letter means that the job failed again, as after a seek. */
    private static final Duration MAX_GAP = Duration.ofMinutes(10);

    private record Key(DeadLetter.Origin origin, String topicId, String checksum, int copyHash) {
        static Key of(DeadLetter letter) {
            Record copy = letter.copy();
            return new Key(
                    letter.origin(),
                    // A mirror has the same jobs under another topic id.
                    letter.checksum().isEmpty() ? letter.topicId() : "",
                    letter.checksum(),
                    copy == null ? 0 : Objects.hash(copy.key(), copy.value()));
        }
    }

    private final Map<Key, Long> timestamps = new LinkedHashMap<>();

    public void add(DeadLetter letter) {
        timestamps.put(Key.of(letter), letter.timestamp());
        if (timestamps.size() > MAX_LETTERS) {
            timestamps.remove(timestamps.keySet().iterator().next());
        }
    }

    /** Without a checksum, an original that is newer than the earlier letter belongs to a re-created topic. */
    public boolean includes(DeadLetter letter, @Nullable Record original) {
        Long earlier = timestamps.get(Key.of(letter));
        return earlier != null
                && letter.timestamp() - earlier <= MAX_GAP.toMillis()
                && (original == null || !letter.checksum().isEmpty() || original.timestamp() <= earlier);
    }
}
