package io.flotilla.broker.objectstore.write;

import org.jspecify.annotations.Nullable;

/** The last {@link CutUpload} of one leader, for the jobs that it hurries. Used on the replica's loop. */
final class PendingCut {
    private @Nullable CutUpload upload;

    /** Replaces the last one, whose cut is saved or void by then. */
    CutUpload mark(Leadership leader, long savedOffset) {
        upload = new CutUpload(leader, savedOffset);
        return upload;
    }

    boolean urges(long offset) {
        return upload != null && upload.urges(offset);
    }

    boolean isCompletedBy(long offset) {
        return upload != null && upload.isCompletedBy(offset);
    }

    void check(long savedOffset) {
        if (upload != null) {
            upload.check(savedOffset);
        }
    }
}
