package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTopicUsageRequest;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The clients that have written to a topic and read it. Brokers keep this in memory, so each knows only the time since its start.
 *
 * @param writers the current ones first, by their bytes; the sum of unnamed clients comes last
 * @param readers in the same order
 * @param groupless the regular readers first, by how far they are behind
 * @param watched for each broker that answered, the time since its start
 * @param missing the brokers that are down, silent or too old
 */
public record TopicUsers(
        List<TopicUser> writers,
        List<TopicUser> readers,
        List<GrouplessReader> groupless,
        SortedMap<Integer, Duration> watched,
        List<Integer> missing) {
    private static final String WHAT = "the list of writers and readers";
    private static final int MAX_NAMED = 5;

    private static final Comparator<TopicUser> BUSIEST_FIRST = Comparator.comparing(
                    (TopicUser user) -> user.names() == null)
            .thenComparing(user -> !user.isCurrent())
            .thenComparingLong(user -> -user.bytes())
            .thenComparing(TopicUser::idle);

    /** Asks every broker once, and warns of those that do not answer. Throws {@link ClientException} without DESCRIBE_CONFIGS. */
    public static TopicUsers of(KafkaClient client, String topic) {
        TopicUsers users = ofAllowed(client, List.of(topic)).get(topic);
        if (users == null) {
            throw ClientException.denied(
                    "asking who uses topic " + topic, client.user(), Right.Operation.DESCRIBE_CONFIGS.onTopic(topic));
        }
        return users;
    }

    /** Like {@link #of}, for several topics. Leaves out those on which the user lacks the right. */
    public static Map<String, TopicUsers> ofAllowed(KafkaClient client, List<String> topics) {
        BrokerSurvey<List<DescribeTopicUsageResponse>> survey = client.brokers()
                .askAll(broker ->
                        topics.stream().map(topic -> ask(broker, topic)).toList());
        SortedMap<Integer, List<DescribeTopicUsageResponse>> answers = survey.orWarn(WHAT);
        Map<String, TopicUsers> users = new LinkedHashMap<>();
        for (int i = 0; i < topics.size(); i++) {
            SortedMap<Integer, DescribeTopicUsageResponse> ofTopic = new TreeMap<>();
            for (var answer : answers.entrySet()) {
                ofTopic.put(answer.getKey(), answer.getValue().get(i));
            }
            if (ofTopic.values().stream().noneMatch(TopicUsers::isDenial)) {
                users.put(topics.get(i), merge(ofTopic, survey.missing()));
            }
        }
        return users;
    }

    private static DescribeTopicUsageResponse ask(BrokerProbe broker, String topic) {
        DescribeTopicUsageResponse response = broker.ask(new DescribeTopicUsageRequest(topic));
        if (!isDenial(response)) {
            ClientException.check(response.errorCode(), "asking who uses topic " + topic, null);
        }
        return response;
    }

    private static boolean isDenial(DescribeTopicUsageResponse response) {
        return response.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
    }

    /** Sums up the answers of the brokers. */
    public static TopicUsers merge(SortedMap<Integer, DescribeTopicUsageResponse> answers, List<Integer> missing) {
        SortedMap<Integer, Duration> watched = new TreeMap<>();
        answers.forEach((broker, answer) -> watched.put(broker, Duration.ofMillis(answer.watchedMs())));
        return new TopicUsers(
                sum(answers.values(), true),
                sum(answers.values(), false),
                groupless(answers.values()),
                watched,
                missing);
    }

    /** One broker lists them all. While the metadata's leadership moves, two may. */
    private static List<GrouplessReader> groupless(Collection<DescribeTopicUsageResponse> answers) {
        return answers.stream()
                .map(DescribeTopicUsageResponse::readerLags)
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of())
                .stream()
                .map(GrouplessReader::of)
                .sorted(Comparator.comparing(GrouplessReader::regular)
                        .thenComparing(GrouplessReader::behind)
                        .reversed())
                .toList();
    }

    private static List<TopicUser> sum(Collection<DescribeTopicUsageResponse> answers, boolean writes) {
        return answers.stream()
                .flatMap(answer -> answer.clients().stream()
                        .filter(client -> client.writes() == writes)
                        .map(client -> TopicUser.of(client, answer.brokerRacks())))
                .collect(Collectors.toMap(
                        user -> Optional.ofNullable(user.names()), user -> user, TopicUser::plus, LinkedHashMap::new))
                .values()
                .stream()
                .sorted(BUSIEST_FIRST)
                .toList();
    }

    /** How long every broker that answered has watched; null if none answered. */
    public @Nullable Duration watchedByAll() {
        return watched.values().stream().min(Comparator.naturalOrder()).orElse(null);
    }

    /** Says in whole sentences how far the lists can be trusted. */
    public String coverage() {
        Duration shortest = watchedByAll();
        if (shortest == null) {
            return "No broker could say who uses the topic.";
        }
        String time = Amounts.duration(shortest);
        boolean same = watched.values().stream()
                .allMatch(each -> Amounts.duration(each).equals(time));
        return "The brokers have watched for %s%s, since they started.%s"
                .formatted(
                        same ? "" : "at least ",
                        time,
                        missing.isEmpty() ? "" : " The clients of " + Amounts.brokers(missing) + " are missing.");
    }

    /** Names the most recent writers and readers, with a sentence for each kind that the topic has. */
    public List<String> recent(String topic) {
        List<String> sentences = new ArrayList<>();
        // A client whose writes were all refused does not depend on the topic's records.
        List<TopicUser> accepted =
                writers.stream().filter(writer -> writer.batches() > 0).toList();
        if (!accepted.isEmpty()) {
            sentences.add("Topic " + topic + " was written by " + mostRecent(accepted) + ".");
        }
        if (!readers.isEmpty()) {
            sentences.add("Topic " + topic + " was read by " + mostRecent(readers) + ".");
        }
        return sentences;
    }

    private static String mostRecent(List<TopicUser> users) {
        return users.stream()
                        .sorted(Comparator.comparingLong(user -> user.idle().toMinutes()))
                        .limit(MAX_NAMED)
                        .map(user -> user.label() + " " + user.lastUse())
                        .collect(Collectors.joining(", "))
                + (users.size() > MAX_NAMED ? ", and " + (users.size() - MAX_NAMED) + " more" : "");
    }
}
