package io.flotilla.broker.api.share;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.ListBlockedQueuesResponse.Kept;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse.Reader;
import io.flotilla.wire.message.RedriveGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Counts the letters that no redrive has sent in the built-in dead-letter topics that this broker leads. Thread-safe. */
public record KeptLetters(Partitions partitions, GroupPositions positions) {
    /** The health check must not wait for a broker that is down. Without a redrive's position, a count may be too high. */
    private static final long TIMEOUT_MS = 1_000;

    private record Log(BuiltInDeadLetterTopic topic, UUID id, long start, long end) {
        String redriveGroup() {
            return RedriveGroups.of(topic.group());
        }

        /** A redrive deletes the letters that it has sent, but a standby keeps them. */
        Kept unsent(List<Reader> readers) {
            long sent = readers.stream()
                    .filter(reader ->
                            reader.topicId().equals(id) && reader.groupId().equals(redriveGroup()))
                    .mapToLong(Reader::offset)
                    .reduce(start, Math::max);
            return new Kept(topic.group(), topic.source(), end - sent, topic.rejected());
        }
    }

    CompletableFuture<List<Kept>> count(Predicate<BuiltInDeadLetterTopic> visible) {
        List<Log> logs = logsWithLetters(visible);
        if (logs.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        ListReadersRequest request = ListReadersRequest.builder()
                .holders(logs.stream().map(Log::redriveGroup).distinct().toList())
                .partitions(logs.stream()
                        .map(log -> new ListReadersRequest.Partition(log.id(), 0, 0))
                        .toList())
                .build();
        return positions
                .ask(request, TIMEOUT_MS)
                .thenApply(found -> logs.stream()
                        .map(log -> log.unsent(found.readers()))
                        .filter(kept -> kept.letters() > 0)
                        .toList());
    }

    private List<Log> logsWithLetters(Predicate<BuiltInDeadLetterTopic> visible) {
        List<Log> logs = new ArrayList<>();
        for (TopicInfo topic : partitions.image().topics()) {
            BuiltInDeadLetterTopic.parse(topic.name()).filter(visible).ifPresent(builtIn -> {
                ReplicaView replica = partitions.find(topic, false, 0).replica();
                if (replica != null && replica.isLeading() && replica.logStartOffset() < replica.highWatermark()) {
                    logs.add(new Log(builtIn, topic.id(), replica.logStartOffset(), replica.highWatermark()));
                }
            });
        }
        return logs;
    }
}
