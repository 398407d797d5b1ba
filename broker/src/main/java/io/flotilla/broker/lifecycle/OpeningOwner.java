package io.flotilla.broker.lifecycle;

import io.flotilla.log.model.Remains;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Whoever wants a replica opened, which may take long when its log is damaged. Any thread. */
interface OpeningOwner {
    /** Whether it is still wanted. */
    boolean wants();

    /** The brokers that have replicas of the partition, this one among them, as far as is known now. */
    List<Integer> replicas();

    /**
     * To be called before a replica goes on although a directory that is away may have a log of it too. Other members of a group would know
     * better if that came back; where this broker has the only replica, the cluster metadata is told, and {@link FoundLogs} goes by it.
     *
     * @return completes, on any thread, when that is noted; fails when nobody could be told
     */
    CompletableFuture<Void> noteGoingOn();

    /**
     * The log cannot be opened as it is.
     *
     * @param remains what it could go on with, or null where that is not the question
     */
    void damaged(String what, Remains remains);
}
