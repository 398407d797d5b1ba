package io.flotilla.client.queues;

import io.flotilla.client.TopicPartition;

/** The redrive must stop before a letter, until the user has decided about it. The message says how. */
final class UnsendableException extends Exception {
    static final String UNVERIFIED_ADVICE =
            "If the jobs' topic was neither re-created nor cut back by a restore or recovery"
                    + " since they failed, use `flotilla group redrive --unverified send`; otherwise `--unverified skip`";

    static final String UNMARKED_ADVICE =
            "Any writer of the dead-letter topic can make up such a letter. If you trust them all to"
                    + " write to the jobs' topic, use `flotilla group redrive --unverified send`; otherwise `--unverified skip`";

    static final String DUPLICATES_ADVICE =
            "Send the jobs to another topic, or accept the duplicates with `flotilla group redrive --allow-duplicates`";

    private static final long serialVersionUID = 1;

    private UnsendableException(String message) {
        super(message);
    }

    static UnsendableException otherReaders(String readers) {
        return new UnsendableException(readers + ". " + DUPLICATES_ADVICE);
    }

    static UnsendableException unverified(DeadLetter letter) {
        return new UnsendableException(
                "%s has neither a checksum nor a copy, so offset %d of %s may hold another job. %s"
                        .formatted(
                                name(letter),
                                letter.origin().offset(),
                                letter.origin().partition(),
                                UNVERIFIED_ADVICE));
    }

    static UnsendableException unmarked(DeadLetter letter) {
        return new UnsendableException(
                "%s would write to %s, but it lacks a broker's mark, so a client or an older release wrote it. %s"
                        .formatted(name(letter), letter.origin().partition().topic(), UNMARKED_ADVICE));
    }

    static UnsendableException foreign(DeadLetter letter, DeadLetterQueue queue) {
        return new UnsendableException(
                "%s names %s, which group %s has not read; if its own topic was re-created, start its workers first%s"
                        .formatted(name(letter), letter.origin().partition(), queue.group(), howToSkip(letter, queue)));
    }

    /** After a dry run, the seek would also skip the letters before this one. */
    static UnsendableException tooLarge(DeadLetter letter, DeadLetterQueue queue, String target, boolean dryRun) {
        return new UnsendableException(
                "the job of %s exceeds max.message.bytes of %s; raise that, or choose another topic%s"
                        .formatted(name(letter), target, dryRun ? "" : howToSkip(letter, queue)));
    }

    static UnsendableException full(TopicPartition partition) {
        return new UnsendableException(
                "more jobs would fill over half of the retention.bytes of " + partition
                        + ", which could delete them unread; redrive again once the workers have caught up, or raise that setting");
    }

    private static String name(DeadLetter letter) {
        return "the letter at offset " + letter.offset() + " of " + letter.partition();
    }

    private static String howToSkip(DeadLetter letter, DeadLetterQueue queue) {
        return ". To skip it, move group %s with `flotilla group seek GROUP --create consumer --topic %s --partition %d --to-offset %d`"
                .formatted(
                        queue.redriveId(),
                        letter.partition().topic(),
                        letter.partition().partition(),
                        letter.offset() + 1);
    }
}
