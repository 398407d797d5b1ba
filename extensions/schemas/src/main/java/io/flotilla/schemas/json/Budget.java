package io.flotilla.schemas.json;

/** The work that one validation or comparison may still do. Not thread-safe. */
final class Budget {
    /** Unchecked, so that it passes through the validation library. */
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Exhausted(String reason) {
            super(reason, null, false, false);
        }
    }

    private static final int MAX_DEPTH = 500;

    private long steps;
    private int depth;

    Budget(long steps) {
        this.steps = steps;
    }

    void spend(long cost) {
        steps -= cost;
        if (steps < 0) {
            throw new Exhausted("it takes too many steps");
        }
    }

    void enter() {
        if (++depth > MAX_DEPTH) {
            throw new Exhausted("it passes through more than " + MAX_DEPTH + " nested subschemas");
        }
    }

    void leave() {
        depth--;
    }
}
