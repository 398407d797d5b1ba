package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.share.Status.State;
import io.flotilla.broker.share.deadletter.DeadLetter;
import io.flotilla.broker.share.deadletter.LetterRefusedException;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one share partition's undeliverable records to the group's dead-letter topic, at least once: a record is finished only after its
 * dead letter is committed, and uses up a lock until then. A letter that is refused waits aside, and the others pass it.
 * If the group names no topic, a rejected record is discarded, and one that ran out of deliveries goes to a
 * {@link BuiltInDeadLetterTopic}. Lives on the partition's loop.
 */
final class DeadLetterMover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);
    private static final int MAX_LETTERS_PER_WRITE = 1_000;

    /** Fewer failures in a row are routine: the topic is being created, or its leader changes. */
    private static final int FAILURES_UNTIL_BLOCKED = 3;

    private final String groupId;
    private final ReplicaView replica;
    private final Window window;
    private final ShareServices services;
    private final Runnable onChanged;
    private final Runnable onMovable;
    private final DeadRecords.Key series;
    private final Runnable endRetentionHold;

    /** The letters that were refused alone, with the cause, in the order of their retries. Each holds a lock, which bounds them. */
    private final Map<DeadLetter, String> refused = new LinkedHashMap<>();

    /** Letters up to this offset go one by one, to find the one for which their batch was refused. */
    private long singlyThrough = -1;

    /** Whether a refused letter is due for a retry: once per tick, and again after each that succeeds. */
    private boolean retryDue;

    private boolean writing;

    /** Set from a failure of the whole topic until the next tick. */
    private boolean backingOff;

    /** Failures of the whole topic in a row. */
    private int failures;

    private String lastFailure = "";

    /**
     * Creates an idle mover.
     *
     * @param onChanged runs when the window has changed
     * @param onMovable runs when {@link #move} or deliveries can go on although the window is the same
     */
    DeadLetterMover(
            String groupId,
            ReplicaView replica,
            Window window,
            ShareServices services,
            Runnable onChanged,
            Runnable onMovable) {
        this.groupId = groupId;
        this.replica = replica;
        this.window = window;
        this.services = services;
        this.onChanged = onChanged;
        this.onMovable = onMovable;
        this.series = new DeadRecords.Key(groupId, replica.topic());
        services.metrics().dead().opened(series);
        this.endRetentionHold = replica.retention().holdForLetters(this::firstUndeliverable);
    }

    private long firstUndeliverable() {
        return window.spans().stream()
                .filter(span -> span.status().isUndeliverable())
                .mapToLong(Span::first)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    void close() {
        services.metrics().dead().closed(series);
        endRetentionHold.run();
    }

    /** Decides about the records that wait, once the metadata is current: a stale topic or delivery limit would lose them. */
    void move() {
        if (writing || backingOff) {
            return;
        }
        List<DeadLetter> letters = next();
        List<Span> atLimit = window.spans().stream()
                .filter(span -> span.status().isAtLimit())
                .toList();
        if (letters.isEmpty() && atLimit.isEmpty()) {
            return;
        }
        writing = true;
        Futures.then(services.refreshed().get(), replica.loop(), current -> confirmed(letters, atLimit), cause -> {
            window.setConfigUnconfirmed(true);
            backOff("cannot confirm its dead-letter topic and delivery limit: " + cause.getMessage());
            onMovable.run();
        });
    }

    private void confirmed(List<DeadLetter> due, List<Span> atLimit) {
        window.setConfigUnconfirmed(false);
        Delivery config = services.configs().apply(groupId);
        atLimit.forEach(span -> window.update(span.first(), span.last(), part -> applyLimit(part, config)));
        Optional<String> named = config.deadLetterTopic();
        Map<Boolean, List<DeadLetter>> byKept =
                due.stream().collect(Collectors.partitioningBy(letter -> named.isPresent() || !letter.rejected()));
        List<DeadLetter> letters = Objects.requireNonNull(byKept.get(true));
        finish(Objects.requireNonNull(byKept.get(false)));
        if (letters.isEmpty()) {
            succeeded();
            return;
        }
        if (!atLimit.isEmpty() || letters.size() < due.size()) {
            onChanged.run();
        }
        String topic = named.orElseGet(
                () -> BuiltInDeadLetterTopic.of(replica.topic(), groupId).name());
        boolean copy = named.isEmpty() || config.deadLetterCopiesRecord();
        Futures.then(
                services.deadLetters().write(groupId, replica, letters, topic, copy),
                replica.loop(),
                count -> {
                    services.metrics().deadLetters().add(count);
                    finish(letters.subList(0, count));
                    succeeded();
                },
                cause -> failed(topic, letters, cause));
    }

    private Status applyLimit(Span span, Delivery config) {
        if (span.status().deliveries() < config.deliveryLimit()) {
            return Backoff.start(
                    span.status().unlocked(State.AVAILABLE),
                    config.waits(),
                    services.clock().nanoTime());
        }
        services.metrics().exhausted().add(span.size());
        return span.status().unlocked(State.EXHAUSTED);
    }

    /** Retries after a failure. */
    void tick() {
        backingOff = false;
        retryDue = true;
        move();
    }

    boolean isIdle() {
        return !writing && !backingOff && refused.isEmpty();
    }

    /** Returns why letters cannot be written, or null. */
    @Nullable
    String blockedBy() {
        return failures >= FAILURES_UNTIL_BLOCKED
                ? lastFailure
                : refused.values().stream().findFirst().orElse(null);
    }

    private List<DeadLetter> next() {
        List<DeadLetter> letters = waiting();
        if (letters.isEmpty() && retryDue && !refused.isEmpty()) {
            retryDue = false;
            return List.of(refused.keySet().iterator().next());
        }
        return letters.isEmpty() || letters.get(0).offset() > singlyThrough ? letters : letters.subList(0, 1);
    }

    private List<DeadLetter> waiting() {
        List<DeadLetter> letters = new ArrayList<>();
        for (Span span : window.spans()) {
            Status status = span.status();
            long count = status.isDeadLetter() ? span.size() : 0;
            for (int i = 0; i < count && letters.size() < MAX_LETTERS_PER_WRITE; i++) {
                DeadLetter letter =
                        new DeadLetter(span.first() + i, status.deliveries(), status.state() == State.REJECTED);
                if (!refused.containsKey(letter)) {
                    letters.add(letter);
                }
            }
        }
        return letters;
    }

    private void finish(List<DeadLetter> letters) {
        services.metrics().dead().add(series, letters.size());
        for (DeadLetter letter : letters) {
            retryDue |= refused.remove(letter) != null;
            window.update(letter.offset(), letter.offset(), span -> Status.FINISHED);
        }
    }

    private void succeeded() {
        writing = false;
        failures = 0;
        onChanged.run();
    }

    private void failed(String topic, List<DeadLetter> letters, Throwable cause) {
        services.metrics().deadLetterFailures().increment();
        if (!(cause instanceof LetterRefusedException)) {
            backOff("cannot write dead letters to " + topic + ": " + cause.getMessage());
            return;
        }
        writing = false;
        failures = 0;
        DeadLetter last = letters.getLast();
        if (letters.size() > 1) {
            singlyThrough = last.offset();
        } else {
            refused.remove(last);
            refused.put(
                    last,
                    warn("cannot write the dead letter of offset %d to %s: %s"
                            .formatted(last.offset(), topic, cause.getMessage())));
        }
        onMovable.run();
    }

    private void backOff(String problem) {
        writing = false;
        backingOff = true;
        failures = Math.min(failures + 1, FAILURES_UNTIL_BLOCKED);
        lastFailure = failures < FAILURES_UNTIL_BLOCKED ? problem : warn(problem);
    }

    private String warn(String problem) {
        services.logThrottle()
                .log(LOG.atWarn(), "{}: share group {} {}; it will retry", replica.name(), groupId, problem);
        return problem;
    }
}
