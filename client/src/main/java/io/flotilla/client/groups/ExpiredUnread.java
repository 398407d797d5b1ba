package io.flotilla.client.groups;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Records of a topic that retention deleted before a group had finished them.
 *
 * @param records counts offsets
 * @param ageMs since the last such deletion
 */
@NullMarked
public record ExpiredUnread(String topic, long records, long ageMs) {
    /** Adds up the counts of the brokers that answer, ordered by topic. */
    public static List<ExpiredUnread> of(KafkaClient client, String group) {
        Map<String, ExpiredUnread> byTopic = new TreeMap<>();
        for (MetadataResponse.Broker broker :
                client.retrying(() -> client.metadata(List.of(), false)).brokers()) {
            for (DescribeExpiredResponse.Topic topic : ask(client, broker, group)) {
                byTopic.merge(
                        topic.name(),
                        new ExpiredUnread(topic.name(), topic.records(), topic.ageMs()),
                        ExpiredUnread::plus);
            }
        }
        return List.copyOf(byTopic.values());
    }

    private static List<DescribeExpiredResponse.Topic> ask(
            KafkaClient client, MetadataResponse.Broker broker, String group) {
        HostPort address = new HostPort(broker.host(), broker.port());
        try {
            return client.probe(
                            broker.nodeId(), address, new DescribeExpiredRequest(group), DescribeExpiredResponse.class)
                    .topics();
        } catch (ClientException e) {
            // An older release closes the connection.
            return List.of();
        }
    }

    private ExpiredUnread plus(ExpiredUnread other) {
        return new ExpiredUnread(topic, records + other.records, Math.min(ageMs, other.ageMs));
    }

    /** What happened and what to do, for people. */
    public String note() {
        return "%s of %s expired unread, most recently %s ago. Raise the topic's retention, or hold it with retention.hold.groups."
                .formatted(Amounts.count(records, "record"), topic, Amounts.duration(Duration.ofMillis(ageMs)));
    }
}
