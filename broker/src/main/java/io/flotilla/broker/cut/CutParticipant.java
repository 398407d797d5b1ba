package io.flotilla.broker.cut;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.cut.OffsetReader.Reading;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Coordinator;
import io.flotilla.wire.message.TakeCutResponse.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs the {@link CutStep}s that all cuts share, for what one broker leads. Runs on the metadata loop. */
public final class CutParticipant {
    private final EventLoop loop;
    private final MetadataCache metadata;
    private final Replicas replicas;
    private final TransactionCoordinators transactions;
    private final OffsetReader groups;

    /** @param loop the metadata loop */
    public CutParticipant(
            EventLoop loop,
            MetadataCache metadata,
            Replicas replicas,
            TransactionCoordinators transactions,
            OffsetReader groups) {
        this.loop = loop;
        this.metadata = metadata;
        this.replicas = replicas;
        this.transactions = transactions;
        this.groups = groups;
    }

    /** Starts a step on the metadata loop, and puts its failure into the response. Any thread. */
    public CompletableFuture<TakeCutResponse> answer(Supplier<CompletableFuture<TakeCutResponse>> step) {
        return loop.call(step)
                .exceptionally(failure -> TakeCutResponse.builder()
                        .failure(String.valueOf(Futures.cause(failure).getMessage()))
                        .build());
    }

    /** Runs a step up to the release, or a watch. Throws {@link IllegalArgumentException} for any other. */
    public CompletableFuture<TakeCutResponse> run(TakeCutRequest request, CutPart part) {
        long id = request.cutId();
        CutStep step = CutStep.of(request.step()).orElseThrow();
        TakeCutResponse.Builder response = TakeCutResponse.builder();
        CompletableFuture<?> done = switch (step) {
            case HOLD_COMMITS ->
                askCoordinators(each -> transactions.holdCommits(each, id, request.holdMs()), response);
            case READ_OFFSETS -> {
                part.unconfirmed = read(part.scope());
                yield request.defers()
                        ? Futures.gather(part.unconfirmed, Reading::read)
                        : confirmOffsets(part).thenAccept(readings -> list(readings, response));
            }
            case MARK_LOGS ->
                request.defers()
                        ? part.mark()
                        : part.mark()
                                .thenCompose(nothing -> part.confirmMarks())
                                .thenAccept(response::marks);
            case RELEASE -> {
                var released = askCoordinators(each -> transactions.releaseCommits(each, id), response);
                yield request.defers()
                        ? CompletableFuture.allOf(
                                released,
                                confirmOffsets(part).thenAccept(response::readings),
                                part.confirmMarks().thenAccept(response::marks))
                        : released;
            }
            case WATCH -> askCoordinators(each -> completedFuture(true), response);
            case POLL_UPLOADS, SAVED, REQUEST ->
                throw new IllegalArgumentException("only a backup has the step " + step);
        };
        return done.thenApply(nothing -> response.build());
    }

    /** The confirmed offsets of each coordinator that this broker leads. Completes on any thread. */
    public CompletableFuture<List<PackedOffsets>> offsets(CutScope scope) {
        return Futures.gather(read(scope), Reading::confirmed);
    }

    /** Lists the transaction coordinators here that answer true. */
    private CompletableFuture<?> askCoordinators(
            Function<PartitionId, CompletableFuture<Boolean>> question, TakeCutResponse.Builder response) {
        List<PartitionId> led = led(CutScope.transactionCoordinators(metadata.image()));
        return Futures.gather(led, question)
                .thenAcceptAsync(
                        answers -> {
                            List<Coordinator> found = new ArrayList<>();
                            for (int i = 0; i < led.size(); i++) {
                                PartitionId id = led.get(i);
                                if (answers.get(i)) {
                                    found.add(new Coordinator(id.topicId(), id.partition(), highWatermark(id)));
                                }
                            }
                            response.coordinators(found);
                        },
                        loop);
    }

    /** The replicas of these partitions that lead here. */
    List<ReplicaView> leaders(List<PartitionId> partitions) {
        return partitions.stream()
                .<ReplicaView>map(replicas::get)
                .filter(replica -> replica != null && replica.isLeading())
                .toList();
    }

    private List<PartitionId> led(List<PartitionId> coordinators) {
        return leaders(coordinators).stream().map(ReplicaView::id).toList();
    }

    private long highWatermark(PartitionId coordinator) {
        return Objects.requireNonNull(replicas.get(coordinator), "a coordinator has moved")
                .highWatermark();
    }

    private List<Reading> read(CutScope scope) {
        Map<String, UUID> topics = scope.covered().stream().collect(Collectors.toMap(TopicInfo::name, TopicInfo::id));
        return led(scope.groupCoordinators()).stream()
                .map(id -> groups.read(Objects.requireNonNull(scope.image().topic(id.topicId())), id, topics))
                .toList();
    }

    private CompletableFuture<List<TakeCutResponse.Reading>> confirmOffsets(CutPart part) {
        List<Reading> readings = part.unconfirmed;
        part.unconfirmed = List.of();
        return Futures.gather(readings, Reading::confirmed)
                .thenApplyAsync(
                        offsets -> {
                            part.offsetsConfirmed(offsets);
                            List<TakeCutResponse.Reading> confirmed = new ArrayList<>();
                            for (int i = 0; i < readings.size(); i++) {
                                PartitionId id = readings.get(i).coordinator();
                                confirmed.add(new TakeCutResponse.Reading(
                                        id.topicId(),
                                        id.partition(),
                                        highWatermark(id),
                                        offsets.get(i).bytes()));
                            }
                            return confirmed;
                        },
                        loop);
    }

    /** For a metadata leader of release 0.9.0, during a rolling upgrade. */
    private static void list(List<TakeCutResponse.Reading> readings, TakeCutResponse.Builder response) {
        List<Offset> offsets = new ArrayList<>();
        for (TakeCutResponse.Reading reading : readings) {
            new PackedOffsets(reading.offsets())
                    .forEach((group, topicId, partition, offset, metadata, shared) ->
                            offsets.add(new Offset(group, topicId, partition, offset, metadata, shared)));
        }
        response.offsets(offsets)
                .coordinators(readings.stream()
                        .map(each -> new Coordinator(each.topicId(), each.partition(), each.highWatermark()))
                        .toList());
    }
}
