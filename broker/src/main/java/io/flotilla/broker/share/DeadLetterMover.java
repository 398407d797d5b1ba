package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.share.Status.State;
import io.flotilla.broker.share.deadletter.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one share partition's undeliverable records to the group's dead-letter topic, at least once: a record is finished only after its
 * dead letter is committed, and uses up a lock until then. Lives on the partition's loop.
 */
final class DeadLetterMover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);
    private static final int MAX_LETTERS_PER_WRITE = 1_000;

    private final String groupId;
    private final Replica replica;
    private final Window window;
    private final ShareServices services;
    private final Runnable onFinished;

    private boolean writing;

    /** Set from a failed write until the next tick. */
    private boolean backingOff;

    /** {@code onFinished} runs when records in the window were finished. */
    DeadLetterMover(String groupId, Replica replica, Window window, ShareServices services, Runnable onFinished) {
        this.groupId = groupId;
        this.replica = replica;
        this.window = window;
        this.services = services;
        this.onFinished = onFinished;
    }

    /** Starts a write if records wait for one. */
    void move() {
        List<DeadLetter> letters = writing || backingOff ? List.of() : waiting();
        if (letters.isEmpty()) {
            return;
        }
        Delivery config = services.configs().apply(groupId);
        if (config.deadLetterTopic().isEmpty()) {
            finish(letters);
            return;
        }
        String topic = config.deadLetterTopic().get();
        writing = true;
        Futures.then(
                services.deadLetters().write(groupId, replica, letters, topic, config.deadLetterCopiesRecord()),
                replica.loop(),
                count -> {
                    writing = false;
                    services.metrics().deadLetters().add(count);
                    finish(letters.subList(0, count));
                },
                cause -> failed(topic, cause));
    }

    /** Retries after a failure. */
    void tick() {
        backingOff = false;
        move();
    }

    boolean isIdle() {
        return !writing && !backingOff;
    }

    private List<DeadLetter> waiting() {
        List<DeadLetter> letters = new ArrayList<>();
        for (Span span : window.spans()) {
            Status status = span.status();
            long count = status.isDeadLetter() ? Math.min(span.size(), MAX_LETTERS_PER_WRITE - letters.size()) : 0;
            for (int i = 0; i < count; i++) {
                letters.add(new DeadLetter(span.first() + i, status.deliveries(), status.state() == State.REJECTED));
            }
        }
        return letters;
    }

    private void finish(List<DeadLetter> letters) {
        letters.forEach(letter -> window.update(letter.offset(), letter.offset(), span -> Status.FINISHED));
        onFinished.run();
    }

    private void failed(String topic, Throwable cause) {
        writing = false;
        backingOff = true;
        services.metrics().deadLetterFailures().increment();
        services.logThrottle()
                .log(
                        LOG.atWarn(),
                        "{}: share group {} failed to write to its dead-letter topic {}, and will retry: {}",
                        replica.name(),
                        groupId,
                        topic,
                        cause.getMessage());
    }
}
