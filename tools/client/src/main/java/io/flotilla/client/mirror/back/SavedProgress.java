package io.flotilla.client.mirror.back;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the metadata of a partition's claim on Kafka says. The components mean what they do in {@link ReturnPartition}. Without a shift,
 * the text is that of 0.5.0.
 */
record SavedProgress(long confirmed, long shift, long purgedTo) {
    private static final Pattern TEXT = Pattern.compile("(\\S+) (\\d{1,18})(?: (\\d{1,18}) (\\d{1,18}))?");

    /** Returns nothing unless {@link #text} wrote the metadata for this topic. */
    static Optional<SavedProgress> parse(String metadata, UUID topicId) {
        Matcher words = TEXT.matcher(metadata);
        if (!words.matches() || !words.group(1).equals(topicId.toString())) {
            return Optional.empty();
        }
        long confirmed = Long.parseLong(words.group(2));
        return Optional.of(
                words.group(3) == null
                        ? new SavedProgress(confirmed, 0, 0)
                        : new SavedProgress(confirmed, Long.parseLong(words.group(3)), Long.parseLong(words.group(4))));
    }

    String text(UUID topicId) {
        return topicId + " " + confirmed + (shift == 0 ? "" : " " + shift + " " + purgedTo);
    }
}
