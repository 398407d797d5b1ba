package io.flotilla.broker.share.deadletter;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersRequest.Bound;
import io.flotilla.wire.message.FindLettersResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Asks the leaders of built-in dead-letter topics about their letters. Thread-safe; futures complete on any thread. */
public record LetterSearch(
        MetadataCache metadata, LeaderTable leaders, ControllerClient brokers, EventLoop loop, Clock clock) {
    private static final long COMMIT_WAIT_MS = 20;

    /** Returns those of a topic's partitions in which a record below the given offset has a copy. Fails if it cannot tell in time. */
    public CompletableFuture<Set<Integer>> partitionsWithCopies(
            String source, Map<Integer, Long> below, long deadlineNanos) {
        MetadataImage image = metadata.image();
        List<Bound> bounds = below.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .map(each -> new Bound(each.getKey(), each.getValue()))
                .toList();
        if (bounds.isEmpty()
                || !FormatGate.LETTERS_FOLLOW_JOBS.isOpenAt(image.features().formatVersion())) {
            return CompletableFuture.completedFuture(Set.of());
        }
        Set<Integer> found = ConcurrentHashMap.newKeySet();
        List<Search> searches = image.followersOf(source).stream()
                .filter(topic -> topic.kind() == TopicKind.DEAD_LETTERS)
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(partition -> new Search(topic, partition, bounds, found, deadlineNanos)))
                .toList();
        return Futures.gather(searches, search -> run(search, 0, Long.MAX_VALUE))
                .thenApply(_ -> found);
    }

    private record Search(TopicInfo topic, int partition, List<Bound> bounds, Set<Integer> found, long deadlineNanos) {}

    private CompletableFuture<Void> run(Search search, long fromOffset, long knownEnd) {
        return ask(search.topic(), search.partition(), fromOffset, search.bounds())
                .thenCompose(part -> {
                    search.found().addAll(part.partitions());
                    long end = Math.min(knownEnd, part.endOffset());
                    if (part.nextOffset() >= end
                            || search.found().size() == search.bounds().size()) {
                        return Futures.done();
                    }
                    if (clock.nanoTime() - search.deadlineNanos() >= 0) {
                        throw new IllegalStateException(
                                "the search of " + search.topic().name() + " took too long");
                    }
                    CompletableFuture<Void> due = new CompletableFuture<>();
                    long waitMs = part.nextOffset() > fromOffset ? 0 : COMMIT_WAIT_MS;
                    loop.execute(() -> loop.schedule(() -> due.complete(null), waitMs));
                    return due.thenCompose(_ -> run(search, part.nextOffset(), end));
                });
    }

    CompletableFuture<Long> bytes(TopicInfo topic, int partition) {
        return ask(topic, partition, 0, List.of()).thenApply(FindLettersResponse::bytes);
    }

    CompletableFuture<FindLettersResponse> ask(TopicInfo topic, int partition, long fromOffset, List<Bound> below) {
        LeaderTable.Leader leader = leaders.leader(new PartitionId(topic.id(), partition));
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("partition " + partition + " has no leader"));
        }
        return brokers.<FindLettersResponse>askBroker(
                        leader.brokerId(),
                        ApiKey.FIND_LETTERS,
                        new FindLettersRequest(topic.name(), partition, fromOffset, below))
                .thenApply(response -> {
                    if (response.errorCode() != ErrorCode.NONE.code()) {
                        throw new IllegalStateException("its leader answers " + ErrorCode.of(response.errorCode()));
                    }
                    return response;
                });
    }
}
