package io.flotilla.client.queues;

import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What a redrive did with some letters. Immutable. */
public final class RedriveCounts {
    static final RedriveCounts NONE = new RedriveCounts(Map.of());

    enum Outcome {
        ORIGINAL,
        COPY,
        COPY_WITHOUT_HEADERS,
        GONE,
        EXPIRED,
        UNVERIFIED,
        UNMARKED,
        FOREIGN,
        REPEATED_LETTER,
        SENT_BEFORE_ABORT
    }

    private final Map<Outcome, Long> counts;

    private RedriveCounts(Map<Outcome, Long> counts) {
        this.counts = counts;
    }

    static RedriveCounts one(Outcome outcome) {
        return new RedriveCounts(Map.of(outcome, 1L));
    }

    RedriveCounts plus(RedriveCounts other) {
        Map<Outcome, Long> sum = new EnumMap<>(Outcome.class);
        sum.putAll(counts);
        other.counts.forEach((outcome, count) -> sum.merge(outcome, count, Long::sum));
        return new RedriveCounts(sum);
    }

    /** Sent from the original record, because the letter has no whole copy. */
    public long originals() {
        return count(Outcome.ORIGINAL);
    }

    /** Sent from the letter's copy. */
    public long copies() {
        return count(Outcome.COPY) + count(Outcome.COPY_WITHOUT_HEADERS);
    }

    /** Skipped, because the original is gone and the letter has no copy. */
    public long gone() {
        return count(Outcome.GONE);
    }

    /** Not sent, because the record at the letter's offset may be another job, or a client may have made up the letter. */
    public long unverified() {
        return count(Outcome.UNVERIFIED) + count(Outcome.UNMARKED);
    }

    /** Skipped, because the job was sent already. */
    public long duplicates() {
        return count(Outcome.REPEATED_LETTER) + count(Outcome.SENT_BEFORE_ABORT);
    }

    public long sent() {
        return originals() + copies();
    }

    List<String> cautions() {
        List<String> cautions = new ArrayList<>();
        counts.forEach((outcome, count) -> {
            String jobs = Amounts.count(count, "job");
            String letters = Amounts.count(count, "letter");
            switch (outcome) {
                case COPY_WITHOUT_HEADERS ->
                    cautions.add("Without headers: " + jobs
                            + " whose original is gone, and whose letter has only the key and value.");
                case GONE -> cautions.add("Skipped: " + letters + " without a copy, whose original is gone.");
                case UNVERIFIED ->
                    cautions.add("Unverified and not sent: " + letters + " with neither a checksum nor a copy.");
                case UNMARKED ->
                    cautions.add("Unverified and not sent: " + letters + " that a client or an older release wrote.");
                case EXPIRED ->
                    cautions.add("Skipped: " + Amounts.count(count, "rejected job") + " that the topic no longer has.");
                case FOREIGN ->
                    cautions.add("Not sent: " + letters
                            + " for a topic that the group has not read. The redrive will stop at the first.");
                case SENT_BEFORE_ABORT ->
                    cautions.add("Not sent again: " + jobs + " that an interrupted redrive wrote."
                            + " Keep share.isolation.level until the group has caught up.");
                case ORIGINAL, COPY, REPEATED_LETTER -> {}
            }
        });
        return cautions;
    }

    long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }
}
