package io.flotilla.broker.share;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.sharestate.ShareStateStore;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores a window with one write in flight; all changes made meanwhile share the next one. Lives on the partition's loop. */
final class StateWrites {
    private final Window window;
    private final ShareStateStore.Writer writer;
    private final EventLoop loop;
    private final Runnable onCommit;
    private final Consumer<Throwable> onFailure;

    private boolean writing;

    /** The outcome of the write that waits for the one in flight. */
    private @Nullable CompletableFuture<ErrorCode> next;

    /** Once a write has failed, the window may differ from the stored state for good, and nothing more is written. */
    private ErrorCode failure = ErrorCode.NONE;

    StateWrites(
            Window window,
            ShareStateStore.Writer writer,
            EventLoop loop,
            Runnable onCommit,
            Consumer<Throwable> onFailure) {
        this.window = window;
        this.writer = writer;
        this.loop = loop;
        this.onCommit = onCommit;
        this.onFailure = onFailure;
    }

    /** Stores the window in a write that begins no earlier than now. Completes on the loop, with the error for a consumer. */
    CompletionStage<ErrorCode> store() {
        if (failure != ErrorCode.NONE) {
            return CompletableFuture.completedFuture(failure);
        }
        CompletableFuture<ErrorCode> done = next == null ? new CompletableFuture<>() : next;
        if (writing) {
            next = done;
        } else {
            write(done);
        }
        return done;
    }

    boolean isIdle() {
        return !writing;
    }

    private void write(CompletableFuture<ErrorCode> done) {
        writing = true;
        next = null;
        Futures.then(writer.write(window.beginWrite()), loop, nothing -> committed(done), cause -> failed(done, cause));
    }

    private void committed(CompletableFuture<ErrorCode> done) {
        writing = false;
        window.committed();
        if (next != null) {
            write(next);
        }
        done.complete(ErrorCode.NONE);
        onCommit.run();
    }

    private void failed(CompletableFuture<ErrorCode> done, Throwable cause) {
        ErrorCode error =
                cause instanceof CoordinatorException refusal ? refusal.error() : ErrorCode.COORDINATOR_NOT_AVAILABLE;
        // These are Kafka's errors. Whatever else kept the coordinator from storing the state, the client may go on.
        failure = switch (error) {
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
            case GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION -> error;
            default -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
        };
        onFailure.accept(cause);
        done.complete(failure);
        if (next != null) {
            next.complete(failure);
        }
    }
}
