package io.flotilla.broker.objectstore.write;

/**
 * Why an object with records stays in the store, and for how long.
 *
 * @param untilMs in milliseconds since the epoch, or {@link #INDEFINITE}
 */
public record Hold(Reason reason, long untilMs) {
    /** The hold lasts until an operator acts, or the log moves on. */
    public static final long INDEFINITE = Long.MAX_VALUE;

    /** VerifyBackup sends these names. */
    public enum Reason {
        IN_USE("it also holds live records, and awaits its rewrite"),
        REPLACED("a reader may still hold a list that names it"),
        UNDO_WINDOW("the deletion can still be undone"),
        SUPERSEDED_HISTORY("a history from before a restore or recovery needs it"),
        LOAN("a restored topic reads it"),
        OTHER_HISTORY("it may be the only copy of records that a restore or recovery lost; delete it by hand"),
        OTHER_OWNER("it belongs to the topic that this one was restored from"),
        SWEEP("it awaits the next sweep"),
        DELETION_REFUSED("the store refuses to delete objects"),
        STORAGE_CLASS("it also holds live records, and brokers rewrite only objects of the standard storage class"),
        UNREADABLE("it also holds live records, and is unreadable"),
        REWRITES_OFF("it also holds live records, and a rewrite needs uploads and running cleanup");

        private final String description;

        Reason(String description) {
            this.description = description;
        }

        /** For operators. */
        public String description() {
            return description;
        }
    }

    static Hold indefinite(Reason reason) {
        return new Hold(reason, INDEFINITE);
    }

    /** Returns the hold that ends later. */
    Hold max(Hold other) {
        return other.untilMs > untilMs ? other : this;
    }

    Hold extendedBy(long ms) {
        return new Hold(reason, untilMs + Math.min(ms, INDEFINITE - untilMs));
    }
}
