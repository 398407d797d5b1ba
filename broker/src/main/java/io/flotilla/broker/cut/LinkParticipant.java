package io.flotilla.broker.cut;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.StoredRecords;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes part in the cuts of mirror links. Their marks only note offsets: they start no upload, and defer no trim. */
public final class LinkParticipant {
    private record Marked(ReplicaView replica, Mark mark) {}

    private final EventLoop loop;
    private final MetadataCache metadata;
    private final CutParticipant steps;

    private @Nullable Part latest;

    /** @param loop the metadata loop */
    public LinkParticipant(EventLoop loop, MetadataCache metadata, CutParticipant steps) {
        this.loop = loop;
        this.metadata = metadata;
        this.steps = steps;
    }

    /** Answers a step. Never fails. Any thread. */
    public CompletableFuture<TakeCutResponse> handle(TakeCutRequest request) {
        return steps.answer(() -> {
            if (latest == null || latest.cutId() != request.cutId()) {
                latest = new Part(request.cutId());
            }
            return steps.run(request, latest);
        });
    }

    private final class Part extends CutPart {
        private List<Marked> marked = List.of();

        Part(long cutId) {
            super(cutId);
        }

        @Override
        protected CutScope scope() {
            return CutScope.forLinks(metadata.image(), true);
        }

        @Override
        protected CompletableFuture<Void> mark() {
            return Futures.gather(
                            steps.leaders(scope().logs()),
                            replica -> CompletableFuture.supplyAsync(() -> markLog(replica), replica.loop()))
                    .thenAcceptAsync(marks -> marked = present(marks), loop);
        }

        @Override
        protected CompletableFuture<List<Mark>> confirmMarks() {
            List<Marked> all = marked;
            marked = List.of();
            return all.isEmpty()
                    ? completedFuture(List.of())
                    : Futures.gather(all, each -> each.replica().loop().call(() -> confirm(each)))
                            .thenApplyAsync(LinkParticipant::present, loop);
        }
    }

    private static <T> List<T> present(List<Optional<T>> all) {
        return all.stream().flatMap(Optional::stream).toList();
    }

    private static Optional<Marked> markLog(ReplicaView replica) {
        if (!replica.isLeading()) {
            return Optional.empty();
        }
        StoredRecords log = replica.stored();
        return Optional.of(new Marked(
                replica,
                new Mark(
                        replica.id().topicId(),
                        replica.id().partition(),
                        log.logStartOffset(),
                        log.lastStableOffset(),
                        log.offsetAfter(log.committedIndex()),
                        replica.term(),
                        log.backup().hasTransactions())));
    }

    private static CompletableFuture<Optional<Mark>> confirm(Marked marked) {
        ReplicaView replica = marked.replica();
        return replica.confirm()
                .handle((isConfirmed, failure) -> Optional.of(marked.mark())
                        .filter(mark -> failure == null
                                && isConfirmed
                                && replica.isLeading()
                                && replica.term() == mark.term()));
    }
}
