package io.flotilla.broker.group.offsets;

import org.jspecify.annotations.NullMarked;

/**
 * Where a committed offset came from. An offset keeps it {@linkplain #packed packed}, which saves heap in each of millions of offsets, and
 * only this type reads that form.
 */
@NullMarked
public sealed interface Origin {
    /** A client of this cluster committed it, and no mirror link had a part in it. */
    enum Local implements Origin {
        CLIENT
    }

    /** A mirror link wrote it in this round, which is positive. */
    record Copied(long round) implements Origin {}

    /** A client of this cluster committed it, after a mirror link had copied the group's progress up to the handover offset. */
    record TakenOver(long handover) implements Origin {}

    /** Decodes the two fields of an offset's record. */
    static Origin of(long copyRound, long handover) {
        if (copyRound > 0) {
            return new Copied(copyRound);
        }
        return handover < 0 ? Local.CLIENT : new TakenOver(handover);
    }

    /** Returns the record's field {@code copyRound}. */
    default long copyRoundField() {
        return this instanceof Copied(long round) ? round : 0;
    }

    /** Returns the record's field {@code handover}. */
    default long handoverField() {
        return this instanceof TakenOver(long handover) ? handover : -1;
    }

    static Origin unpack(long packed) {
        return of(packed, ~packed);
    }

    default long packed() {
        return switch (this) {
            case Local.CLIENT -> 0;
            case Copied(long round) -> round;
            case TakenOver(long handover) -> ~handover;
        };
    }
}
