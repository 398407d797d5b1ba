package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeLagResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The groups that a search for a topic's readers missed, mostly because the user may not describe them. Brokers say how far these are
 * behind, and not who they are. Leaves out share groups. Failures are {@link ClientException}s. For one thread.
 */
@NullMarked
public final class UnseenGroups {
    private final KafkaClient client;
    private final List<String> seen;
    private final boolean mayExist;

    public UnseenGroups(KafkaClient client, Groups.Progresses found) {
        this.client = client;
        this.seen = found.groups().stream().map(Group::id).toList();
        this.mayExist = !found.sawAll() || !client.retrying(() -> ClusterRights.mayDescribe(client));
    }

    /** Returns each coordinator's lowest offset in each partition. Fails unless all coordinators answer. */
    public List<Group.Progress> furthestBehind(String topic) {
        if (!mayExist) {
            return List.of();
        }
        return client
                .retrying(() ->
                        client.brokers().askAll(probe -> ask(probe, topic)).requireAll())
                .answers()
                .values()
                .stream()
                .flatMap(answer -> answer.partitions().stream())
                .map(lag -> GroupInspector.progress(new TopicPartition(topic, lag.partition()), lag, List.of()))
                .toList();
    }

    private DescribeLagResponse ask(BrokerProbe probe, String topic) {
        DescribeLagResponse answer = probe.askPatiently(new DescribeLagRequest(seen, topic, true));
        ClientException.check(answer.errorCode(), "looking for the groups of topic " + topic, null);
        if (!answer.ofOthers()) {
            throw ClientException.fatal("this broker's release cannot check the groups that you may not describe");
        }
        return answer;
    }
}
