package io.flotilla.client.groups;

import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.text.Amounts;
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
    /** Adds up the counts of the brokers that answer, ordered by topic, and warns of the others. */
    public static List<ExpiredUnread> of(KafkaClient client, String group) {
        Map<String, ExpiredUnread> byTopic = new TreeMap<>();
        BrokerSurvey<DescribeExpiredResponse> survey =
                client.brokers().askAll(probe -> probe.ask(new DescribeExpiredRequest(group, false)));
        for (DescribeExpiredResponse answer :
                survey.orWarn("the count of expired records").values()) {
            for (DescribeExpiredResponse.Topic topic : answer.topics()) {
                byTopic.merge(
                        topic.name(),
                        new ExpiredUnread(topic.name(), topic.records(), topic.ageMs()),
                        ExpiredUnread::plus);
            }
        }
        return List.copyOf(byTopic.values());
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
