package io.flotilla.log.remote.store;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries a store while a broker starts. An outage never stops the start. A refusal stops it only if the store is new to the broker, when
 * wrong settings are the likely cause. Later it means expired credentials, and unattended restarts must not take down the cluster.
 *
 * @param isKnown whether the broker has started with this store before
 * @param timeout how long the start waits for the store and the credential service
 */
public record StartProbe(boolean isKnown, Duration timeout) {
    public static final StartProbe NEW_STORE = new StartProbe(false, Duration.ofSeconds(10));
    public static final StartProbe KNOWN_STORE = new StartProbe(true, NEW_STORE.timeout);

    private static final Logger LOG = LoggerFactory.getLogger(StartProbe.class);

    /** A call that changes nothing in the store, and fails if a setting is wrong. */
    public interface Call {
        void run() throws ObjectStoreException;
    }

    /**
     * Makes the call, and warns if it fails.
     *
     * @throws ObjectStoreException after closing the store, if the failure stops the start
     */
    public void run(StoreUrl url, ObjectStore store, Call call) throws ObjectStoreException {
        try {
            await(url, call);
        } catch (ObjectStoreException e) {
            if (e.isRetriable()) {
                LOG.warn("Object store {} is unreachable; starting anyway. {}", url, e.getMessage());
            } else if (isKnown) {
                LOG.warn(
                        "Object store {} refuses this broker, which has used it before; starting anyway. {}",
                        url,
                        e.getMessage());
            } else {
                store.close();
                throw e;
            }
        }
    }

    /** On a thread of its own, because an SDK's timeouts may not end a call to a credential service. */
    private void await(StoreUrl url, Call call) throws ObjectStoreException {
        FutureTask<Boolean> probe = new FutureTask<>(() -> {
            call.run();
            LOG.info("Object store {} is reachable", url);
            return true;
        });
        Thread thread = new Thread(probe, "flotilla-store-probe");
        thread.setDaemon(true);
        thread.start();
        try {
            probe.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ObjectStoreException failure
                    ? failure
                    : new ObjectStoreException(Kind.REFUSED, "Failed to set up the store's client: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new ObjectStoreException(
                    Kind.UNAVAILABLE,
                    "The store or the credential service did not answer within " + timeout.toMillis() + " ms",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ObjectStoreException(Kind.UNAVAILABLE, "Interrupted", e);
        }
    }
}
