package io.flotilla.broker.replica;

import org.jspecify.annotations.NullMarked;

/** Standbys that break one rule of a failover each, for the simulator to catch. Only this package can override the rules. */
@NullMarked
public enum WrongMirror {
    NO_HOLD,
    RELEASES_BEFORE_ALL_HAVE_THE_CUT,
    IGNORES_GAPS,
    FOLLOWS_TRIMS,
    SERVES_BEFORE_THE_REWRITE,
    ADOPTS_AFTER_A_REMOVAL;

    public MirrorRules rules() {
        return new MirrorRules() {
            @Override
            public boolean holds() {
                return WrongMirror.this != NO_HOLD;
            }

            @Override
            public boolean awaitsAllMirrors() {
                return WrongMirror.this != RELEASES_BEFORE_ALL_HAVE_THE_CUT;
            }

            @Override
            public boolean notesGaps() {
                return WrongMirror.this != IGNORES_GAPS;
            }

            @Override
            public boolean defersTrims() {
                return WrongMirror.this != FOLLOWS_TRIMS;
            }

            @Override
            boolean holdsUntilRemoved() {
                return WrongMirror.this != SERVES_BEFORE_THE_REWRITE;
            }

            @Override
            public boolean reportsRemovals() {
                return WrongMirror.this != ADOPTS_AFTER_A_REMOVAL;
            }
        };
    }
}
