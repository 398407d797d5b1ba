package io.flotilla.cli.records;

import io.flotilla.client.records.NewRecord;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Warns of keys and values without a schema id in a topic that has a subject for them. It asks the registry in the background. */
@NullMarked
final class SubjectCheck implements AutoCloseable {
    /** How long after the first lookup began the end of a command still waits for the registry. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String topic;
    private final Supplier<Optional<RegistryClient>> registry;
    private final Consumer<String> warnings;
    private final List<Thread> lookups = new ArrayList<>();
    private boolean askedForKeys;
    private boolean askedForValues;
    private long deadlineNanos;
    private volatile boolean closed;

    /** @param warnings is called from other threads */
    SubjectCheck(String topic, Supplier<Optional<RegistryClient>> registry, Consumer<String> warnings) {
        this.topic = topic;
        this.registry = registry;
        this.warnings = warnings;
    }

    void check(NewRecord record, long line) {
        if (!askedForKeys && isUnframed(record.key(), record.headers(), SchemaId.KEY_HEADER)) {
            askedForKeys = true;
            start(true, line);
        }
        if (!askedForValues && isUnframed(record.value(), record.headers(), SchemaId.VALUE_HEADER)) {
            askedForValues = true;
            start(false, line);
        }
    }

    private static boolean isUnframed(byte @Nullable [] data, List<RecordHeader> headers, String idHeader) {
        return data != null
                && SchemaId.read(ByteBuffer.wrap(data), null) == null
                && headers.stream().noneMatch(header -> header.key().equals(idHeader));
    }

    private void start(boolean isKey, long line) {
        if (lookups.isEmpty()) {
            deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
        }
        Thread lookup = new Thread(() -> lookUp(isKey, line), "subject-check");
        lookup.setDaemon(true);
        lookup.start();
        lookups.add(lookup);
    }

    private void lookUp(boolean isKey, long line) {
        String subject = Subjects.of(topic, isKey);
        if (exists(subject) && !closed) {
            warnings.accept(
                    "topic %s has the subject %s, but the %s of line %d is not encoded, so deserializers will fail on it; use %s"
                            .formatted(
                                    topic,
                                    subject,
                                    isKey ? "key" : "value",
                                    line,
                                    isKey ? "--key-subject " + subject : "--encode"));
        }
    }

    private boolean exists(String subject) {
        try {
            return registry.get()
                    .filter(client -> !client.versions(subject, false).isEmpty())
                    .isPresent();
        } catch (RuntimeException absentOrUnavailable) {
            // The command needs no registry, so no fault of one or of its settings concerns the user.
            return false;
        }
    }

    /** Waits briefly for the lookups, and gives up on the rest. */
    @Override
    public void close() {
        try {
            for (Thread lookup : lookups) {
                TimeUnit.NANOSECONDS.timedJoin(lookup, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closed = true;
    }
}
