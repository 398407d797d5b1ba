package io.flotilla.broker.replica;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The safety rules of a failover that ends at a cut. Not a setting: brokers run {@link #MIRRORS}. Tests in this package override one rule
 * at a time to prove that the simulation notices.
 */
@NullMarked
public class MirrorRules {
    /** The correct rules. */
    public static final MirrorRules MIRRORS = new MirrorRules();

    MirrorRules() {}

    /** A leader holds transactions back, because a failover can remove only what nothing has used. */
    public boolean holds() {
        return true;
    }

    /** A cut counts only once every mirror has its records. */
    public boolean awaitsAllMirrors() {
        return true;
    }

    /** A gap rules out earlier cuts, because the record that replaced a key's value may lie beyond them. */
    public boolean notesGaps() {
        return true;
    }

    /** A held partition keeps the records that the source has trimmed since the cut, because rewound groups need them. */
    public boolean defersTrims() {
        return true;
    }

    /** A replica holds until its own files no longer have the removed records. */
    boolean holdsUntilRemoved() {
        return true;
    }

    /** A partition that has removed records reports a shorter copy, so that the old primary, which has them, cannot continue it. */
    public boolean reportsRemovals() {
        return true;
    }

    /** How long a source may answer before the link gives up a cut that it cannot replace. Held records can be neither compacted nor uploaded. */
    public long cutPatienceMs() {
        return TimeUnit.MINUTES.toMillis(15);
    }

    /** A hold ends after this time without a transaction, so that a failover keeps all records of a partition that seldom has one. */
    public long holdQuietMs() {
        return TimeUnit.MINUTES.toMillis(1);
    }
}
