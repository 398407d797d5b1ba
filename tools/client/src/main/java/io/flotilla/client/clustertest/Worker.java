package io.flotilla.client.clustertest;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client with its own thread and connections. It repeats one step, and outlasts every error of the cluster. */
abstract class Worker {
    /** Short, because a broker that hangs costs each client this much of an outage. */
    static final int TIMEOUT_MS = 3_000;

    private static final long BACKOFF_MS = 50;
    /** A broker that is cut off from the others may answer with stale metadata for ever. */
    private static final long SWITCH_BROKER_MS = 2_000;

    private final Thread thread = new Thread(this::run, getClass().getSimpleName());
    private final Supplier<KafkaClient> connections;
    private @Nullable KafkaClient client;
    private long switchAtMs;
    private volatile boolean stopping;
    /** The first since the last success. */
    private volatile @Nullable ClientException failure;

    private volatile @Nullable Throwable crash;

    Worker(Supplier<KafkaClient> connections) {
        this.connections = connections;
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Does some work, on the worker's thread. After a {@link ClientException} it runs again. */
    abstract void step(KafkaClient kafka);

    /** Whether the worker should go on although it was asked to stop. */
    boolean isBusy() {
        return false;
    }

    /** Runs after the last step. */
    void end() {}

    final void start() {
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!(stopping && !isBusy()) && !Thread.currentThread().isInterrupted()) {
                attempt();
            }
            end();
        } catch (ClientException e) {
            failure = e;
        } catch (RuntimeException | Error e) {
            crash = e;
        } finally {
            if (client != null) {
                client.close();
            }
        }
    }

    private void attempt() {
        try {
            if (client == null) {
                client = connections.get();
                client.setTimeoutMs(TIMEOUT_MS);
            }
            step(client);
        } catch (ClientException e) {
            if (e.error() == ErrorCode.CONCURRENT_TRANSACTIONS) {
                // Kafka's usual answer while it writes the last transaction's markers; it would hide a real cause.
                KafkaClient.pause(BACKOFF_MS);
                return;
            }
            if (failure == null) {
                failure = e;
                switchAtMs = nowMs() + SWITCH_BROKER_MS;
            } else if (nowMs() >= switchAtMs && client != null) {
                client.switchBroker();
                switchAtMs = nowMs() + SWITCH_BROKER_MS;
            }
            KafkaClient.pause(BACKOFF_MS);
        }
    }

    final void succeeded() {
        failure = null;
    }

    /** Returns the first error since the last success. Any thread. */
    final @Nullable ClientException failure() {
        return failure;
    }

    /** Throws what ended the thread unexpectedly, so that a missing client cannot pass for a verdict. Any thread. */
    final void rethrowCrash() {
        if (crash != null) {
            throw new IllegalStateException(thread.getName() + " crashed: " + crash, crash);
        }
    }

    /** Lets the worker finish what it has begun. */
    final void stop() {
        stopping = true;
    }

    /** Ends the worker after its current request. */
    final void abandon() {
        thread.interrupt();
    }

    final boolean isAlive() {
        return thread.isAlive();
    }
}
