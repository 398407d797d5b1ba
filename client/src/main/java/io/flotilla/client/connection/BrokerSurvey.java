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
import org.jspecify.annotations.NullMarked;

/** The results of asking several brokers in parallel, by broker id. Each broker is in exactly one of the maps. */
@NullMarked
public record BrokerSurvey<T>(SortedMap<Integer, T> answers, SortedMap<Integer, ClientException> failures) {
    /** A survey ends after this many request time-outs. That also bounds name lookups, which have none. */
    private static final int MAX_WAITS = 3;

    /**
     * Asks each broker, fenced or not, on a thread of its own. Blocks for at most 15 s.
     *
     * @param question may throw {@link ClientException}, and must send its requests through the probe
     */
    public static <T> BrokerSurvey<T> of(
            KafkaClient client, List<DescribeClusterResponse.Broker> brokers, Function<BrokerProbe, T> question) {
        long deadlineNanos = System.nanoTime() + MAX_WAITS * TimeUnit.MILLISECONDS.toNanos(BrokerProbe.waitMs(client));
        Map<BrokerProbe, CompletableFuture<T>> asked = new LinkedHashMap<>();
        for (DescribeClusterResponse.Broker broker : brokers) {
            BrokerProbe probe = new BrokerProbe(
                    client, broker.brokerId(), new HostPort(broker.host(), broker.port()), broker.isFenced());
            asked.put(probe, CompletableFuture.supplyAsync(() -> question.apply(probe), BrokerSurvey::startThread));
        }
        BrokerSurvey<T> survey = new BrokerSurvey<>(new TreeMap<>(), new TreeMap<>());
        asked.forEach((probe, answer) -> {
            try {
                survey.answers.put(probe.id(), await(probe, answer, deadlineNanos));
                probe.release();
            } catch (ClientException e) {
                survey.failures.put(probe.id(), e);
                var unused = answer.whenComplete((late, failure) -> probe.close());
            }
        });
        return survey;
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
