package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.undo.Undoable;
import io.flotilla.broker.objectstore.write.DeletedTopics;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has the metadata leader run the waiting time of deleted topics. It writes the time into a topic's saved settings, where restores and
 * later leaders find it, and releases the topic for {@link DeletedTopics} when the time is over. Runs on the metadata loop.
 */
final class KeptTopics {
    private final BackupContext context;

    /** @param name null if the store has no readable settings of the topic */
    private record Mark(@Nullable String name, long deletedMs) {}

    /** What this term has found in the store or written there; the time is 0 for a topic that was never saved. */
    private final Map<UUID, Mark> marks = new HashMap<>();

    private int term;

    KeptTopics(BackupContext context) {
        this.context = context;
    }

    /** Takes one topic at a time, and stops at the first failure. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        CompletableFuture<Void> done = completedFuture(null);
        if (revision == null) {
            return done;
        }
        marks.keySet().removeIf(topic -> term != revision.term() || !image.isKept(topic));
        term = revision.term();
        long nowMs = context.nowMs();
        long delayMs = context.layers().apply(image).value(UploadProperties.DELETE_DELAY_MS);
        for (UUID topic : image.remoteDeletions().stream().filter(image::isKept).toList()) {
            Mark mark = marks.get(topic);
            if (mark == null) {
                done = done.thenCompose(nothing -> context.call(
                                store -> mark(new Backups(store), image.clusterId(), topic, revision, nowMs))
                        .thenAccept(marked -> marks.put(topic, marked)));
            } else if (image.heirOf(topic) == null && (mark.deletedMs() == 0 || nowMs - mark.deletedMs() >= delayMs)) {
                done = done.thenCompose(nothing ->
                        context.controller().run(machine -> machine.backups().release(topic)));
            }
        }
        return done;
    }

    /** The topics in their waiting time; empty unless this broker leads the metadata. */
    List<Undoable> undoable() {
        MetadataImage image = context.image();
        long delayMs = context.layers().apply(image).value(UploadProperties.DELETE_DELAY_MS);
        List<Undoable> waiting = new ArrayList<>();
        marks.forEach((topic, mark) -> {
            if (mark.name() != null && image.isKept(topic) && image.heirOf(topic) == null) {
                waiting.add(Undoable.of(mark.name(), "topic deleted", mark.deletedMs(), delayMs));
            }
        });
        return context.revision(image) == null ? List.of() : waiting;
    }

    private Mark mark(Backups backups, String clusterId, UUID id, Revision revision, long nowMs) throws IOException {
        try {
            SavedTopic topic = backups.topic(clusterId, id).orElse(null);
            if (topic == null || topic.deletedMs() != 0) {
                return topic == null ? new Mark(null, 0) : new Mark(topic.name(), topic.deletedMs());
            }
            backups.saveTopic(
                    context.writer(),
                    clusterId,
                    id,
                    revision,
                    MetadataBackups.stamped(topic, topic.savedMs(), nowMs, topic.stopped()));
            return new Mark(topic.name(), nowMs);
        } catch (CorruptObjectException e) {
            // The operator may still put the object back, so the records get their full time.
            return new Mark(null, nowMs);
        }
    }
}
