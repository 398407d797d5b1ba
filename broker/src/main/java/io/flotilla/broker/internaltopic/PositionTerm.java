package io.flotilla.broker.internaltopic;

/**
 * What a coordinator knew of a partition's leader term when it stored a position; see {@link Recoveries}. Records and offsets keep it
 * {@linkplain #packed packed}, and only this type reads that form.
 */
public sealed interface PositionTerm {
    /** The coordinator knew no term, or ran release 0.8.0 or older. */
    enum Unknown implements PositionTerm {
        UNKNOWN;

        @Override
        public int number() {
            return 0;
        }
    }

    /** The partition had a leader in this term, which is positive. */
    record Led(int number) implements PositionTerm {}

    /**
     * The position was read in this term or a later one, because the term's leader was gone or the position has passed a check. Only a
     * recovery calls for another check. The term is positive.
     */
    record OrLater(int number) implements PositionTerm {}

    /** Returns the term; 0, which no leader has, if it is unknown. */
    int number();

    static PositionTerm unknown() {
        return Unknown.UNKNOWN;
    }

    /** Returns {@link Unknown} for term 0. */
    static PositionTerm orLater(int number) {
        return number == 0 ? Unknown.UNKNOWN : new OrLater(number);
    }

    static PositionTerm unpack(int packed) {
        return packed > 0 ? new Led(packed) : orLater(-packed);
    }

    default int packed() {
        return this instanceof OrLater ? -number() : number();
    }
}
