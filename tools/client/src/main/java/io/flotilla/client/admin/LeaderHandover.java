package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.text.Amounts;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What maintenance does with a broker's leaders.
 *
 * @param staying those without an in-sync replica on another active broker
 */
@NullMarked
public record LeaderHandover(int moving, int staying) {
    /** Takes the leaders of topics that the user may not describe to move, if another broker is active. Throws {@link ClientException}. */
    public static LeaderHandover of(KafkaClient client, int broker) {
        Balancing.Status status = new Balancing(client).status();
        int leaders = status.broker(broker).map(Balancing.Broker::leaders).orElse(0);
        List<Integer> successors = status.brokers().stream()
                .filter(other -> other.id() != broker && other.alive() && other.state() == BrokerState.ACTIVE)
                .map(Balancing.Broker::id)
                .toList();
        if (successors.isEmpty()) {
            return new LeaderHandover(0, leaders);
        }
        int staying = (int) client.retrying(() -> client.metadata(null, false)).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition ->
                        partition.leaderId() == broker && Collections.disjoint(partition.isrNodes(), successors))
                .count();
        return new LeaderHandover(Math.max(0, leaders - staying), staying);
    }

    /** Says in one or two sentences which leaders move. */
    public String describe() {
        return "Maintenance moves " + (moving == 0 ? "no leader" : Amounts.count(moving, "leader"))
                + " to other brokers." + caution().map(" "::concat).orElse("");
    }

    /** Returns a sentence about the leaders that stay; empty if all move. */
    public Optional<String> caution() {
        return staying == 0
                ? Optional.empty()
                : Optional.of("The broker keeps leading " + Amounts.count(staying, "partition")
                        + " that no other active broker has in sync.");
    }
}
