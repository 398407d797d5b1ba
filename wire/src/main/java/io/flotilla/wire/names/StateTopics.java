package io.flotilla.wire.names;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognizes the topics in which applications keep their own state. Only their names tie them to those applications. */
public final class StateTopics {
    /** A foreign-key join without a name has its topics' names in capitals, with a number. */
    private static final String REPARTITION = "repartition|(?i:subscription-(registration|response))(-\\d+)?-topic";

    /** What Kafka Streams appends to an application's id. */
    private static final Pattern STREAMS_SUFFIX = Pattern.compile("-.+-(changelog|" + REPARTITION + ")");

    private static final Pattern CHANGELOG_TOPIC = Pattern.compile(".+-.+-changelog");
    private static final Pattern REPARTITION_TOPIC = Pattern.compile(".+-(" + REPARTITION + ")");

    private static final Pattern MIRROR_MAKER_TOPIC = Pattern.compile("(mm2-.+|.+\\.checkpoints)\\.internal");

    private static final Pattern CONNECT_TOPIC =
            Pattern.compile("(?<stem>.*)(?<kind>config|offset|status)(?:e?s)?(?:[-_.](?:storage|topic))*");

    private static final int CONNECT_KINDS = 3;

    private StateTopics() {}

    /** Returns the topics that belong to applications, each with the kind of its application, such as {@code Kafka Connect}. */
    public static SortedMap<String, String> owners(Collection<String> topics) {
        SortedMap<String, String> owners = new TreeMap<>();
        connectTopics(topics).forEach(name -> owners.put(name.group(), "Kafka Connect"));
        for (String topic : topics) {
            if (CHANGELOG_TOPIC.matcher(topic).matches() || isPurgedByStreams(topic)) {
                owners.put(topic, "Kafka Streams");
            } else if (MIRROR_MAKER_TOPIC.matcher(topic).matches()) {
                owners.put(topic, "MirrorMaker");
            } else if (topic.startsWith("_confluent-ksql-")) {
                owners.put(topic, "ksqlDB");
            } else if (topic.equals("_schemas")) {
                owners.put(topic, "a schema registry");
            }
        }
        return owners;
    }

    /** Whether Kafka Streams deletes a topic's records itself, once it has processed them. It gives such topics endless retention. */
    public static boolean isPurgedByStreams(String topic) {
        return REPARTITION_TOPIC.matcher(topic).matches();
    }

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

    /** Returns the topics with Connect's connectors and source offsets; workers rebuild the status topic. */
    public static List<String> ofConnect(Collection<String> topics) {
        return connectTopics(topics)
                .filter(name -> !name.group("kind").equals("status"))
                .map(Matcher::group)
                .sorted()
                .toList();
    }

    /** Operators choose the names, so this goes by convention: a name contains "connect", or all three kinds share a stem. */
    private static Stream<Matcher> connectTopics(Collection<String> topics) {
        Map<String, List<Matcher>> byStem = topics.stream()
                .map(CONNECT_TOPIC::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.groupingBy(name -> name.group("stem")));
        return byStem.entrySet().stream()
                .filter(stem -> stem.getKey().matches(".*connect(?!ion|ed).*")
                        || stem.getValue().size() >= CONNECT_KINDS)
                .flatMap(stem -> stem.getValue().stream());
    }
}
