package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.TrimLock;
import io.flotilla.broker.share.Status.State;
import io.flotilla.broker.share.deadletter.DeadLetter;
import io.flotilla.broker.share.deadletter.LetterRefusedException;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one share partition's undeliverable records to the group's dead-letter topic, at least once: a record is finished only after its
 * dead letter is committed, and uses up a lock until then. A letter that is refused waits aside, and the others pass it.
 * If the group names no topic, the letters go to a {@link BuiltInDeadLetterTopic}. Rejected records have a mover of their own, so that
 * neither topic holds up the other's letters. Lives on the partition's loop.
 */
final class DeadLetterMover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);
    private static final int MAX_LETTERS_PER_WRITE = 1_000;

    /** Fewer failures in a row are routine: the topic is being created, or its leader changes. */
    private static final int FAILURES_UNTIL_BLOCKED = 3;

    /** Once their built-in topic has failed for this long, rejected records no longer stop the queue. */
    private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Whether it moves the rejected records, or those that ran out of deliveries. */
    private final boolean rejected;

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

    private long firstFailureNanos;
    private String lastFailure = "";

    /**
     * Creates an idle mover.
     *
     * @param onChanged runs when the window has changed
     * @param onMovable runs when {@link #move} or deliveries can go on although the window is the same
     */
    DeadLetterMover(
            boolean rejected,
            String groupId,
            ReplicaView replica,
            Window window,
            ShareServices services,
            Runnable onChanged,
            Runnable onMovable) {
        this.rejected = rejected;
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
                .filter(span -> isOwn(span.status()))
                .mapToLong(Span::first)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private boolean isOwn(Status status) {
        return status.isUndeliverable() && (status.state() == State.REJECTED) == rejected;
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
                .filter(span -> isOwn(span.status()) && span.status().isAtLimit())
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

    private void confirmed(List<DeadLetter> letters, List<Span> atLimit) {
        window.setConfigUnconfirmed(false);
        Delivery config = services.configs().apply(groupId);
        atLimit.forEach(span -> window.update(span.first(), span.last(), part -> applyLimit(part, config)));
        Optional<String> named = config.deadLetterTopic();
        if (letters.isEmpty() || (named.isEmpty() && !config.keptJobs().includes(rejected))) {
            finish(letters);
            succeeded();
            return;
        }
        if (!atLimit.isEmpty()) {
            onChanged.run();
        }
        BuiltInDeadLetterTopic builtIn = BuiltInDeadLetterTopic.of(replica.topic(), groupId);
        write(letters, named.orElse((rejected ? builtIn.ofRejected() : builtIn).name()), config);
    }

    private void write(List<DeadLetter> letters, String topic, Delivery config) {
        TrimLock lock = replica.retention().trimLock();
        if (!lock.tryBeginWrite()) {
            writing = false;
            backingOff = true;
            return;
        }
        CompletionStage<Integer> written = Futures.done()
                .thenCompose(_ -> services.deadLetters()
                        .write(groupId, replica, letters, topic, config.deadLetterCopiesRecord()));
        Futures.then(
                written,
                replica.loop(),
                count -> {
                    lock.endWrite();
                    services.metrics().deadLetters().add(count);
                    finish(letters.subList(0, count));
                    succeeded();
                },
                cause -> {
                    lock.endWrite();
                    failed(topic, letters, cause, config);
                });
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
            long count = isOwn(status) && status.isDeadLetter() ? span.size() : 0;
            for (int i = 0; i < count && letters.size() < MAX_LETTERS_PER_WRITE; i++) {
                DeadLetter letter = new DeadLetter(span.first() + i, status.deliveries(), rejected);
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

    private void failed(String topic, List<DeadLetter> letters, Throwable cause, Delivery config) {
        services.metrics().deadLetterFailures().increment();
        boolean expendable = rejected && config.deadLetterTopic().isEmpty();
        if (expendable || !(cause instanceof LetterRefusedException)) {
            backOff("cannot write dead letters to " + topic + ": " + cause.getMessage());
            if (expendable) {
                discardIfStalled(config);
            }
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

    /** On Kafka, a worker that rejects what it does not want never stops its queue. */
    private void discardIfStalled(Delivery config) {
        if (services.clock().nanoTime() - firstFailureNanos >= MAX_STALL_NANOS
                && window.unfinished() >= config.maxLocks()) {
            lastFailure = "discards rejected jobs, because it " + lastFailure;
            services.logThrottle().log(LOG.atWarn(), "{}: share group {} {}", replica.name(), groupId, lastFailure);
            finish(waiting());
            onChanged.run();
        }
    }

    private void backOff(String problem) {
        if (failures == 0) {
            firstFailureNanos = services.clock().nanoTime();
        }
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
