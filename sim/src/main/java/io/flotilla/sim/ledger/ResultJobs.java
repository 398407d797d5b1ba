package io.flotilla.sim.ledger;

import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import io.flotilla.sim.workloads.share.QueueWorker.Outcome;

/** Works off the ledger's results. Some jobs fail once, and wait in backoff while the worker finishes later ones. */
record ResultJobs(Consumed consumed) implements QueueWorker.Jobs {
    private static final int ONE_FAILURE_IN = 8;

    @Override
    public Outcome work(Delivery job) {
        if (consumed.finished.contains(job.key())) {
            consumed.repeated.add(job.key());
        }
        if (job.count() == 1 && job.key().hashCode() % ONE_FAILURE_IN == 0) {
            return Outcome.RELEASE;
        }
        consumed.worked.add(job.key());
        return Outcome.ACCEPT;
    }

    @Override
    public void finished(Delivery job) {
        consumed.finished.add(job.key());
    }
}
