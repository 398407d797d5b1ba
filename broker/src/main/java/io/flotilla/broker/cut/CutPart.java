package io.flotilla.broker.cut;

import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What one broker adds to one cut. Backups and links mark logs in their own ways. Used on the metadata loop, where its futures complete. */
public abstract class CutPart {
    private final long cutId;

    /** Until the leaders are confirmed. */
    List<OffsetReader.Reading> unconfirmed = List.of();

    protected CutPart(long cutId) {
        this.cutId = cutId;
    }

    public final long cutId() {
        return cutId;
    }

    /** What the cut must reach, by this broker's metadata. */
    protected abstract CutScope scope();

    /** Marks the covered logs that this broker leads. Commits wait meanwhile. */
    protected abstract CompletableFuture<Void> mark();

    /** Completes with the marks whose leader a majority confirms, which then had no successor at the mark. */
    protected abstract CompletableFuture<List<Mark>> confirmMarks();

    /** Receives the confirmed offsets of each coordinator. */
    protected void offsetsConfirmed(List<PackedOffsets> offsets) {}
}
