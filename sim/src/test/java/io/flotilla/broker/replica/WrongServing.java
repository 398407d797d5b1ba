package io.flotilla.broker.replica;

import io.flotilla.broker.sharestate.DeliveryState;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.ShareStateStore;
import java.util.concurrent.CompletableFuture;

/** Replicas that break one promise each, for the simulator to catch. In this package because only it can break them. */
public final class WrongServing {
    private WrongServing() {}

    /** Reports success at once, until an earlier write has failed. */
    private static ShareStateStore.Writer writingBehind(ShareStateStore.Writer writer) {
        return new ShareStateStore.Writer() {
            private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

            @Override
            public CompletableFuture<Void> write(ShareState state) {
                last = last.thenCompose(done -> writer.write(state));
                return last.isDone() ? last : CompletableFuture.completedFuture(null);
            }
        };
    }

    private static ShareState withoutReleases(ShareState state) {
        return new ShareState(
                state.startOffset(),
                state.ranges().stream()
                        .filter(range -> range.state() != DeliveryState.AVAILABLE)
                        .toList());
    }

    public static final ServingRules MAJORITY_FOUNDS = new ServingRules() {
        @Override
        public boolean mayFound(int emptyVoters, int voters) {
            return emptyVoters > voters / 2;
        }
    };

    public static final ServingRules SILENT_HOLDER_IGNORED = new ServingRules() {
        @Override
        long unknownHolderPosition() {
            return Long.MAX_VALUE;
        }
    };

    public static final ServingRules LAGGING_FOLLOWER_KEEPS_CONSUMERS = new ServingRules() {
        @Override
        boolean redirectsConsumers(boolean ordered) {
            return false;
        }
    };

    public static final ServingRules UNBOUNDED_FOLLOWER = new ServingRules() {
        @Override
        public long followerBytes(long plannedBytes) {
            return Long.MAX_VALUE;
        }
    };

    public static final ServingRules RESIGNATION_NOT_ANNOUNCED = new ServingRules() {
        @Override
        boolean announces(boolean leads) {
            return leads;
        }
    };

    public static final ServingRules FETCH_BEYOND_THE_HIGH_WATERMARK = new ServingRules() {
        @Override
        long readable(long highWatermark, long logEndOffset) {
            return logEndOffset;
        }
    };

    public static final ServingRules ACKNOWLEDGED_BEFORE_COMMIT = new ServingRules() {
        @Override
        boolean mayAcknowledge(long lastIndex, long committedIndex) {
            return true;
        }
    };

    public static final ServingRules REPETITION_ACKNOWLEDGED_BEFORE_COMMIT = new ServingRules() {
        @Override
        boolean mayAcknowledgeAgain(long lastIndex, long committedIndex) {
            return true;
        }
    };

    public static final ServingRules SHARE_ACKNOWLEDGED_BEFORE_COMMIT = new ServingRules() {
        @Override
        public ShareStateStore shareStore(ShareStateStore store) {
            return (key, term) -> store.read(key, term)
                    .thenApply(loaded -> new ShareStateStore.Loaded(loaded.state(), writingBehind(loaded.writer())));
        }
    };

    /** A new leader takes released records for new ones, and so does not restart their waits. */
    public static final ServingRules BACKOFF_FORGOTTEN_AT_FAILOVER = new ServingRules() {
        @Override
        public ShareStateStore shareStore(ShareStateStore store) {
            return (key, term) -> store.read(key, term)
                    .thenApply(loaded -> new ShareStateStore.Loaded(withoutReleases(loaded.state()), loaded.writer()));
        }
    };

    /** A leader ignores where the group's coordinator starts a partition, and asks the reset policy at the first fetch. */
    public static final ServingRules QUEUE_STARTS_AT_FIRST_FETCH = new ServingRules() {
        @Override
        public ShareStateStore shareStore(ShareStateStore store) {
            return (key, term) -> store.read(key, term)
                    .thenApply(loaded -> loaded.state().equals(ShareState.startingAt(0))
                            ? new ShareStateStore.Loaded(ShareState.UNSTARTED, loaded.writer())
                            : loaded);
        }
    };

    public static final ServingRules LATE_BATCH_NOT_CHECKED = new ServingRules() {
        @Override
        boolean checksLateBatches() {
            return false;
        }
    };

    public static final ServingRules STABLE_OFFSET_AHEAD = new ServingRules() {
        @Override
        long lastStableOffset(long stable, long highWatermark) {
            return highWatermark;
        }
    };

    public static final ServingRules SEQUENCES_NOT_CHECKED = new ServingRules() {
        @Override
        boolean checksSequences() {
            return false;
        }
    };
}
