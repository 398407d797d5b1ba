package io.flotilla.broker.objectstore.generation;

import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The generation that a restore of a partition takes.
 *
 * @param term of the leader that saved it
 * @param savedMs when its last records were stable, in milliseconds since the epoch; {@link #NEVER} before the first copy is complete
 * @param joined whether a rescue has joined it from several generations and manifests, whose objects may overlap
 * @param tieredNonces those objects of a joined generation that lie among the tiered ones
 * @param abortsUnfinished whether a download aborts the {@link UnfinishedTransactions}. A base says so itself, because replicas of every
 *     release must build the same log from it
 * @param endsAtCut whether a restore has ended it at a cut. Its objects may then overlap, and the last may reach beyond its end
 */
public record SavedGeneration(
        int term,
        long savedMs,
        Generation generation,
        boolean joined,
        Set<Long> tieredNonces,
        boolean abortsUnfinished,
        boolean endsAtCut) {
    public static final long NEVER = -1;
    public static final SavedGeneration NONE = new SavedGeneration(0, NEVER, Generation.EMPTY);

    // No count of nonces has these values.
    private static final int ABORTS_UNFINISHED = -1;
    private static final int ENDS_AT_CUT = -2;

    public SavedGeneration(int term, long savedMs, Generation generation) {
        this(term, savedMs, generation, false, Set.of());
    }

    public SavedGeneration(int term, long savedMs, Generation generation, boolean joined, Set<Long> tieredNonces) {
        this(term, savedMs, generation, joined, tieredNonces, false, false);
    }

    SavedGeneration abortingUnfinished() {
        return new SavedGeneration(term, savedMs, generation, joined, tieredNonces, true, endsAtCut);
    }

    SavedGeneration atCut(Generation part) {
        return new SavedGeneration(term, savedMs, part, joined, tieredNonces, abortsUnfinished, true);
    }

    public boolean exists() {
        return savedMs != NEVER;
    }

    /** The term of the leader that uploaded the last object; -1 without objects. */
    public int lastUploadTerm() {
        return generation.objects().stream()
                .mapToInt(object -> object.name().term())
                .max()
                .orElse(-1);
    }

    SavedGeneration with(Generation changed) {
        return new SavedGeneration(term, savedMs, changed, joined, tieredNonces, abortsUnfinished, endsAtCut);
    }

    /** Returns the same save with another list of objects. */
    public SavedGeneration withObjects(List<RemoteObject> objects) {
        return with(generation.withObjects(objects));
    }

    SavedGeneration after(List<RemoteObject> older) {
        return withObjects(
                Stream.concat(older.stream(), generation.objects().stream()).toList());
    }

    public void write(ByteBuf out) {
        generation.write(out.writeInt(term).writeLong(savedMs));
        if (abortsUnfinished) {
            out.writeInt(ABORTS_UNFINISHED);
        }
        if (endsAtCut) {
            out.writeInt(ENDS_AT_CUT);
        }
        if (joined) {
            out.writeInt(tieredNonces.size());
            tieredNonces.forEach(out::writeLong);
        }
    }

    static SavedGeneration read(ByteBuf in) {
        int term = in.readInt();
        long savedMs = in.readLong();
        Generation generation = Generation.read(in);
        boolean aborts = readFlag(in, ABORTS_UNFINISHED);
        boolean endsAtCut = readFlag(in, ENDS_AT_CUT);
        boolean joined = in.isReadable();
        Set<Long> tieredNonces = new HashSet<>();
        for (int left = joined ? in.readInt() : 0; left > 0; left--) {
            tieredNonces.add(in.readLong());
        }
        return new SavedGeneration(term, savedMs, generation, joined, tieredNonces, aborts, endsAtCut);
    }

    private static boolean readFlag(ByteBuf in, int flag) {
        boolean isSet = in.isReadable() && in.getInt(in.readerIndex()) == flag;
        in.skipBytes(isSet ? Integer.BYTES : 0);
        return isSet;
    }
}
