package io.flotilla.broker.sharestate;

import io.flotilla.broker.resume.Progress;
import io.flotilla.wire.message.ShareOffsetsRequest.Copy;
import java.util.Optional;

/**
 * What mirror links and failovers write to a share partition. A copy's state is its {@linkplain Progress#safe safe} progress, and the newest
 * lies beside it. A broker that knows only the state, or a coordinator that misses a failover, therefore repeats jobs and skips none.
 */
final class CopiedStates {
    private CopiedStates() {}

    /**
     * Returns the snapshot after a round's copy; empty if the stored one stands. A mirror's last round also rewrites an unchanged one, so that
     * no delayed request can follow it.
     */
    static Optional<Snapshot> copy(Snapshot stored, long round, Copy copy) {
        boolean isGuess = copy.ifAbsent() && copy.newest() == null;
        if (stored.copyRound() >= round || (isGuess && stored.state().isStarted())) {
            return Optional.empty();
        }
        ShareState reported =
                copy.safe() == null ? ShareState.startingAt(copy.startOffset()) : ShareState.decode(copy.safe());
        ShareState newest = copy.newest() == null ? reported : ShareState.decode(copy.newest());
        ShareState safe = Progress.safe(stored.state(), reported, newest);
        boolean isCurrent = stored.copyRound() > 0 && safe.equals(stored.state()) && newest.equals(stored.newest());
        return isCurrent && !copy.last() ? Optional.empty() : Optional.of(stored.copiedIn(round, safe, newest));
    }

    /** Returns the snapshot after a failover that chooses the newest progress; empty if this cluster has used the state. */
    static Optional<Snapshot> chooseNewest(Snapshot stored, long round) {
        return stored.copyRound() > 0 && stored.copyRound() < round
                ? Optional.of(stored.copiedIn(round, stored.newest(), stored.newest()))
                : Optional.empty();
    }
}
