package io.flotilla.broker.tier.generation;

import io.flotilla.log.remote.Generation;
import io.netty.buffer.ByteBuf;

/**
 * The generation that a restore of a partition takes.
 *
 * @param term of the leader that saved it
 * @param savedMs when its last records were stable, in milliseconds since the epoch; {@link #NEVER} before the first copy is complete
 */
public record SavedGeneration(int term, long savedMs, Generation generation) {
    public static final long NEVER = -1;
    public static final SavedGeneration NONE = new SavedGeneration(0, NEVER, Generation.EMPTY);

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
        return new SavedGeneration(term, savedMs, changed);
    }

    void write(ByteBuf out) {
        generation.write(out.writeInt(term).writeLong(savedMs));
    }

    static SavedGeneration read(ByteBuf in) {
        return new SavedGeneration(in.readInt(), in.readLong(), Generation.read(in));
    }
}
