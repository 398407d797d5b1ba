package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The jobs in one built-in dead-letter topic, for the previews of what happens to their source. */
@NullMarked
public record FailedJobs(BuiltInDeadLetterTopic topic, long count) {
    /** Finds the sources' failed jobs that the user may see. Leaves out those that it cannot count, which must not block the action. */
    public static List<FailedJobs> of(KafkaClient client, Set<String> sources) {
        Topics topics = new Topics(client);
        try {
            List<MetadataResponse.Topic> builtIn = topics.list().stream()
                    .filter(topic -> BuiltInDeadLetterTopic.parse(topic.name())
                            .filter(each -> sources.contains(each.source()))
                            .isPresent())
                    .toList();
            return builtIn.isEmpty()
                    ? List.of()
                    : topics.details(builtIn, false).stream()
                            .map(FailedJobs::in)
                            .filter(jobs -> jobs.count > 0)
                            .toList();
        } catch (ClientException e) {
            return List.of();
        }
    }

    private static FailedJobs in(TopicDetails topic) {
        long count = 0;
        for (TopicDetails.Partition partition : topic.partitions()) {
            Long start = partition.start();
            Long end = partition.end();
            count += start == null || end == null ? 0 : end - start;
        }
        return new FailedJobs(BuiltInDeadLetterTopic.parse(topic.name()).orElseThrow(), count);
    }

    /** Returns a sentence without its period. */
    public String describe() {
        return "Share group %s keeps %s of topic %s"
                .formatted(
                        topic.group(),
                        Amounts.count(count, topic.rejected() ? "rejected job" : "failed job"),
                        topic.source());
    }
}
