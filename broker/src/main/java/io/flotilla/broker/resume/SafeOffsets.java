package io.flotilla.broker.resume;

import io.flotilla.wire.message.SavedOffsets.Offset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The {@link SafeProgress} of committed offsets, in the form in which backups save it. Not thread-safe. */
public final class SafeOffsets {
    private record Key(String group, UUID topicId, int partition) {
        Key(Offset offset) {
            this(offset.group(), offset.topicId(), offset.partition());
        }
    }

    private final SafeProgress<Key, SafeOffset> progress;

    /** Continues from what an earlier coordinator saved. */
    public SafeOffsets(List<Offset> saved) {
        progress = new SafeProgress<>(rewound(saved), new SafeOffset(0, ""));
    }

    /**
     * Returns the offsets to save, each with its distance from the safe one.
     *
     * @param unsaved from a survey that began after {@code committed} was read
     */
    public List<Offset> advance(List<Offset> committed, UnsavedRecords unsaved) {
        Map<Key, SafeOffset> safe = progress.advance(rewound(committed), unsaved);
        return committed.stream()
                .map(offset -> withRewind(offset, Objects.requireNonNull(safe.get(new Key(offset)))))
                .toList();
    }

    /** See {@link SafeProgress#overdue}. */
    public UnsavedRecords overdue() {
        return progress.overdue();
    }

    private static Map<Key, SafeOffset> rewound(List<Offset> offsets) {
        Map<Key, SafeOffset> rewound = new HashMap<>();
        offsets.forEach(offset -> rewound.put(
                new Key(offset),
                new SafeOffset(
                        offset.offset() - offset.rewind(),
                        offset.rewind() == 0 ? offset.metadata() : offset.rewoundMetadata())));
        return rewound;
    }

    private static Offset withRewind(Offset offset, SafeOffset safe) {
        long rewind = offset.offset() - safe.offset();
        return rewind == 0
                ? offset
                : new Offset(
                        offset.group(),
                        offset.topicId(),
                        offset.partition(),
                        offset.offset(),
                        offset.metadata(),
                        rewind,
                        safe.metadata());
    }
}
