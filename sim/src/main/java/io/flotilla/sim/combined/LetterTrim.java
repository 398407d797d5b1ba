package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersResponse;
import java.util.List;

/**
 * Deletes jobs and erases their dead letters. It mirrors the writes of {@code Trim}, whose blocking client cannot run in virtual time.
 * Where that refuses, because other jobs' letters are in between, it waits for a redrive. On the admin's loop.
 */
record LetterTrim(Stage stage, Admin admin, Partition jobs, long below) {
    private static final int TIMEOUT_MS = 2_500;
    private static final int RETRY_MS = 200;

    void run(Runnable done) {
        admin.trimUnlessRefused(jobs, below, done, () -> erase(() -> run(done)));
    }

    /** The letters of a run fit into one part of a search. */
    private void erase(Runnable next) {
        Partition letters = Shop.lettersOf(jobs.topic());
        if (!admin.directory().knows(letters)) {
            admin.client().after(RETRY_MS, next);
            return;
        }
        var request = new FindLettersRequest(
                letters.topic(), letters.number(), 0, List.of(new FindLettersRequest.Bound(jobs.number(), below)));
        admin.client()
                .call(admin.directory().leader(letters), request, FindLettersResponse.class, TIMEOUT_MS, found -> {
                    if (found == null || found.errorCode() != ErrorCode.NONE.code()) {
                        admin.directory().forget(letters);
                    } else if (found.found() > 0 && found.found() == found.lastFound() + 1 - found.startOffset()) {
                        stage.findings().reach(Reached.ERASED_LETTERS);
                        admin.trim(letters, found.lastFound() + 1, next);
                        return;
                    }
                    admin.client().after(RETRY_MS, next);
                });
    }
}
