package io.flotilla.itests.differential.client;

/** The broker closed the connection or stayed silent. That is an answer like any other, but it ends the step. */
public final class NoAnswer extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoAnswer(String what) {
        super(what);
    }
}
