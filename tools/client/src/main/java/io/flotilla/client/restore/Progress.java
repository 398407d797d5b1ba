package io.flotilla.client.restore;

/** Hears how far a step of a restore is. */
public interface Progress {
    /** {@code fraction} goes from 0 to 1 in each step. */
    void show(double fraction, String text);
}
