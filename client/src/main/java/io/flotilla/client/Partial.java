package io.flotilla.client;

import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * What the brokers that answered know.
 *
 * @param missingBrokers the ids of those that were asked in vain
 */
@NullMarked
public record Partial<T>(List<T> items, List<Integer> missingBrokers) {
    /** Asks each broker once. */
    static <T> Partial<T> fromBrokers(KafkaClient client, IntFunction<List<T>> ask) {
        List<T> items = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        for (MetadataResponse.Broker broker :
                client.retrying(() -> client.metadata(List.of(), false)).brokers()) {
            try {
                items.addAll(ask.apply(broker.nodeId()));
            } catch (ClientException e) {
                if (!e.retriable()) {
                    throw e;
                }
                missing.add(broker.nodeId());
            }
        }
        return new Partial<>(items, missing);
    }

    Partial<T> sorted(Comparator<T> order) {
        return new Partial<>(items.stream().sorted(order).toList(), missingBrokers);
    }
}
