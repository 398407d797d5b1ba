package io.flotilla.broker.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Recognizes the topics in which Kafka Streams and Kafka Connect keep their state. Only their names tie them to their groups. */
@NullMarked
public final class StateTopics {
    /** What Kafka Streams appends to an application's id. */
    private static final Pattern STREAMS_SUFFIX =
            Pattern.compile("-.+-(changelog|repartition|(?i:subscription-(registration|response))(-\\d+)?-topic)");

    private static final Pattern CONNECT_TOPIC =
            Pattern.compile("(?<stem>.*)(?<kind>config|offset|status)(?:e?s)?(?:[-_.](?:storage|topic))*");

    private static final int CONNECT_KINDS = 3;

    private StateTopics() {}

    /** Returns the Streams group that owns a topic. The longest id wins, so {@code billing} does not get the state of {@code billing-v2}. */
    public static Optional<String> streamsGroup(String topic, Set<String> groups) {
        for (int end = topic.lastIndexOf('-'); end > 0; end = topic.lastIndexOf('-', end - 1)) {
            if (groups.contains(topic.substring(0, end))
                    && STREAMS_SUFFIX.matcher(topic.substring(end)).matches()) {
                return Optional.of(topic.substring(0, end));
            }
        }
        return Optional.empty();
    }

    /** Whether a group has the default name of a sink connector's. */
    public static boolean isConnectGroup(String group) {
        return group.startsWith("connect-");
    }

    /**
     * Returns the topics with Connect's connectors and source offsets; workers rebuild the status topic. Operators choose the names, so
     * this goes by convention: a name contains "connect", or all three kinds share a stem.
     */
    public static List<String> ofConnect(Collection<String> topics) {
        Map<String, List<Matcher>> byStem = topics.stream()
                .map(CONNECT_TOPIC::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.groupingBy(name -> name.group("stem")));
        return byStem.entrySet().stream()
                .filter(stem -> stem.getKey().matches(".*connect(?!ion|ed).*")
                        || stem.getValue().size() >= CONNECT_KINDS)
                .flatMap(stem -> stem.getValue().stream())
                .filter(name -> !name.group("kind").equals("status"))
                .map(Matcher::group)
                .sorted()
                .toList();
    }
}
