package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The results of asking several brokers in parallel, by broker id. Each asked broker is in exactly one of the maps. For one thread. */
@NullMarked
public final class BrokerSurvey<T> {
    /** A survey ends after this many request time-outs. That also bounds name lookups, which have none. */
    private static final int MAX_WAITS = 3;

    private final Brokers brokers;

    /** The brokers that were not asked, because the cluster counts them as down. */
    private final List<Integer> down;

    private final SortedMap<Integer, T> answers = new TreeMap<>();
    private final SortedMap<Integer, ClientException> failures = new TreeMap<>();

    BrokerSurvey(Brokers brokers, List<Integer> down) {
        this.brokers = brokers;
        this.down = down;
    }

    /**
     * Like {@link Brokers#askAll(Function)}, for a diagnosis: asks these brokers, fenced or not, and blocks for at most 15 s.
     */
    public static <T> BrokerSurvey<T> of(
            KafkaClient client, List<DescribeClusterResponse.Broker> brokers, Function<BrokerProbe, T> question) {
        List<BrokerProbe> probes = brokers.stream()
                .map(broker -> new BrokerProbe(
                        client, broker.brokerId(), new HostPort(broker.host(), broker.port()), broker.isFenced()))
                .toList();
        return new BrokerSurvey<T>(client.brokers(), List.of()).ask(probes, BrokerProbe.waitMs(client), question);
    }

    public SortedMap<Integer, T> answers() {
        return answers;
    }

    /** {@link ClientException#isOlderRelease} tells a broker that cannot answer from one that did not. */
    public SortedMap<Integer, ClientException> failures() {
        return failures;
    }

    /** Returns the brokers without an answer, those that are down included, in order. */
    public List<Integer> missing() {
        return Stream.concat(down.stream(), failures.keySet().stream()).sorted().toList();
    }

    /** Throws unless every asked broker has answered. */
    public BrokerSurvey<T> requireAll() {
        throwIf(failure -> !failure.retriable());
        throwIf(failure -> true);
        return this;
    }

    /** Like {@link #warn}, but throws a failure that no retry would cure, such as a denial. Returns the answers. */
    public SortedMap<Integer, T> orWarn(String what) {
        throwIf(failure -> !failure.retriable());
        warn(what);
        return answers;
    }

    /**
     * Warns the user of each broker that is down, silent or too old.
     *
     * @param what the answer, as {@code the list of groups}
     */
    public void warn(String what) {
        down.forEach(id -> brokers.warn(id, "is down", what));
        failures.forEach((id, failure) -> {
            if (failure.retriable()) {
                brokers.warn(id, failure, what);
            }
        });
    }

    /** Throws the first failure of a kind. */
    public void throwIf(Predicate<ClientException> kind) {
        failures.forEach((id, failure) -> {
            if (kind.test(failure)) {
                throw failure.at(id);
            }
        });
    }

    /** Asks each broker on a thread of its own. */
    BrokerSurvey<T> ask(List<BrokerProbe> probes, int waitMs, Function<BrokerProbe, T> question) {
        long deadlineNanos = System.nanoTime() + MAX_WAITS * TimeUnit.MILLISECONDS.toNanos(waitMs);
        Map<BrokerProbe, CompletableFuture<T>> asked = new LinkedHashMap<>();
        for (BrokerProbe probe : probes) {
            asked.put(probe, CompletableFuture.supplyAsync(() -> question.apply(probe), BrokerSurvey::startThread));
        }
        asked.forEach((probe, answer) -> {
            try {
                answers.put(probe.id(), await(probe, answer, deadlineNanos));
                probe.release();
            } catch (ClientException e) {
                failures.put(probe.id(), e);
                var _ = answer.whenComplete((late, failure) -> probe.close());
            }
        });
        return this;
    }

    private static <T> T await(BrokerProbe probe, CompletableFuture<T> answer, long deadlineNanos) {
        try {
            return answer.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClientException failure
                    ? failure
                    : ClientException.fatal("talking to " + probe.address() + ": " + e.getCause());
        } catch (TimeoutException e) {
            throw ClientException.timeout("talking to " + probe.address() + ": no complete answer in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ClientException.fatal("interrupted");
        }
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "flotilla-survey");
        thread.setDaemon(true);
        thread.start();
    }
}
