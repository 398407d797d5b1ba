package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicPartition;

/** The topics that come and go during one move of a {@link Trial}, and the model of which of them cannot return. No value repeats. */
final class SideTopics {
    /** A true cause for refusing a topic, and words that the refusal must have. */
    enum Cause {
        RECREATED("re-created"),
        EXPIRED("has deleted the records"),
        STRAY_PRODUCER("another producer");

        final String words;

        Cause(String words) {
            this.words = words;
        }
    }

    private static final int NAMES = 3;

    private final String prefix;
    private final String valuePrefix;
    private final TrialCluster kafka;
    private final TrialCluster flotilla;
    private final SortedMap<String, Topic> topics = new TreeMap<>();
    private int values;

    /** The latest topic of a name on Flotilla. */
    private static final class Topic {
        final List<String> values = new ArrayList<>();
        boolean promoted;
        boolean deleted;
        boolean hasStray;
        int start;
    }

    /** Starts with the topics that Kafka has, which the move promotes. */
    SideTopics(String prefix, int move, TrialCluster kafka, TrialCluster flotilla) throws Exception {
        this.prefix = prefix;
        this.valuePrefix = "move" + move + "-";
        this.kafka = kafka;
        this.flotilla = flotilla;
        for (String name : kafka.topics(prefix)) {
            Topic topic = new Topic();
            topic.promoted = true;
            topic.values.addAll(kafka.read(name));
            topics.put(name, topic);
        }
    }

    /** Takes one step, and describes it. */
    String change(RandomGenerator random) throws Exception {
        String name = prefix + random.nextInt(NAMES);
        int action = random.nextInt(10);
        Topic topic = topics.get(name);
        if (topic == null || topic.deleted) {
            return create(name, "create ");
        }
        // A topic gets at most one cause, so that the model knows which one is true.
        if (topic.hasStray || topic.start > 0 || action < 3) {
            write(name);
            return "write " + name;
        }
        if (action < 7 || !topic.promoted) {
            flotilla.delete(List.of(name));
            topic.deleted = true;
            return action % 2 == 0 ? "delete " + name : create(name, "re-create ");
        }
        if (action < 9) {
            write(name);
            topic.start = topic.values.size();
            flotilla.trim(new TopicPartition(name, 0), topic.start);
            return "trim " + name;
        }
        kafka.send(name, List.of(nextValue()));
        topic.hasStray = true;
        return "stray producer in " + name;
    }

    private String create(String name, String verb) throws Exception {
        flotilla.create(name, 1);
        topics.put(name, new Topic());
        write(name);
        return verb + name;
    }

    private void write(String name) throws Exception {
        List<String> added = List.of(nextValue(), nextValue());
        flotilla.send(name, added);
        topics.get(name).values.addAll(added);
    }

    private String nextValue() {
        return valuePrefix + values++;
    }

    /** Returns the topics that a return must refuse. That depends on how far {@code --follow} has come. */
    Map<String, Cause> mustBeRefused() throws Exception {
        Map<String, Cause> causes = new TreeMap<>();
        for (String name : living()) {
            Topic topic = topics.get(name);
            List<String> onKafka = kafka.read(name);
            if (topic.hasStray) {
                causes.put(name, Cause.STRAY_PRODUCER);
            } else if (!topic.values.containsAll(onKafka)) {
                causes.put(name, Cause.RECREATED);
            } else if (onKafka.size() < topic.start) {
                causes.put(name, Cause.EXPIRED);
            }
        }
        return causes;
    }

    /** Fails if a deleted topic has come back, or Kafka's copy of one that was not refused is not exact. */
    void assertReturned(Map<String, Cause> refused) throws Exception {
        assertThat(flotilla.topics(prefix)).as("topics on Flotilla").isEqualTo(living());
        for (String name : living()) {
            if (!refused.containsKey(name)) {
                assertThat(kafka.read(name)).as(name).isEqualTo(topics.get(name).values);
            }
        }
    }

    private List<String> living() {
        return topics.keySet().stream()
                .filter(name -> !topics.get(name).deleted)
                .toList();
    }
}
