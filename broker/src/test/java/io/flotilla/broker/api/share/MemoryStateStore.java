package io.flotilla.broker.api.share;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.sharestate.ShareKey;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.ShareStateStore;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A store that keeps the contract in memory, and whose writes a test can hold up and lose. */
final class MemoryStateStore implements ShareStateStore {
    private final Map<ShareKey, ShareState> states = new HashMap<>();
    private final Map<ShareKey, Integer> epochs = new HashMap<>();
    private final List<Consumer<Fate>> held = new ArrayList<>();
    private boolean holding;
    int writes;

    enum Fate {
        COMMITTED,
        COMMITTED_WITHOUT_ANSWER,
        LOST,
        /** The coordinator fails unexpectedly. */
        BROKEN
    }

    @Override
    public CompletableFuture<Loaded> read(ShareKey key, int term) {
        int epoch = epochs.merge(key, 1, Integer::sum);
        return CompletableFuture.completedFuture(new Loaded(state(key), state -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            held.add(fate -> end(key, epoch, state, fate, done));
            if (!holding) {
                resume(Fate.COMMITTED);
            }
            return done;
        }));
    }

    private void end(ShareKey key, int epoch, ShareState state, Fate fate, CompletableFuture<Void> done) {
        if (epochs.get(key) != epoch) {
            done.completeExceptionally(new CoordinatorException(ErrorCode.FENCED_STATE_EPOCH, "fenced"));
            return;
        }
        if (fate == Fate.BROKEN) {
            done.completeExceptionally(new CoordinatorException(ErrorCode.UNKNOWN_SERVER_ERROR, "broken"));
            return;
        }
        if (fate != Fate.LOST) {
            states.put(key, state);
            writes++;
        }
        if (fate == Fate.COMMITTED) {
            done.complete(null);
        } else {
            done.completeExceptionally(new CoordinatorException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no answer"));
        }
    }

    ShareState state(ShareKey key) {
        return states.getOrDefault(key, ShareState.UNSTARTED);
    }

    /** Replaces a state as an administrator does. */
    void reset(ShareKey key, ShareState state) {
        epochs.merge(key, 1, Integer::sum);
        states.put(key, state);
    }

    void hold() {
        holding = true;
    }

    /** Ends the held writes; later ones commit. */
    void resume(Fate fate) {
        holding = false;
        List<Consumer<Fate>> ending = List.copyOf(held);
        held.clear();
        ending.forEach(write -> write.accept(fate));
    }
}
