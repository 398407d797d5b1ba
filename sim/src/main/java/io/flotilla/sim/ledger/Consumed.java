package io.flotilla.sim.ledger;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** What the queue's workers and the lagging group have done on any cluster, by the records' keys. */
final class Consumed {
    /** The jobs that a worker has done, and then tried to accept. */
    final Set<String> worked = new HashSet<>();

    /** The jobs whose acceptance a broker has confirmed. */
    final Set<String> finished = new HashSet<>();

    /** The jobs that were delivered after they were {@link #finished}. */
    final Set<String> repeated = new TreeSet<>();

    /** The entries that the lagging group has handled. */
    final Set<String> reported = new HashSet<>();
}
