package io.flotilla.sim.workloads;

/** Something that clients do with the cluster, from the beginning of a simulation to its end. */
public interface Workload {
    void start();

    /** All faults are over: do a little more, then finish what was begun. */
    void conclude();

    /** What is not finished yet, in words, or null when all is. */
    String unfinished();

    /** Like {@link #unfinished}, without the checks that need an answer from every broker. */
    default String unfinishedWithMajority() {
        return unfinished();
    }
}
