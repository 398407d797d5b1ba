package io.flotilla.client.topics;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.names.StateTopics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Previews the deletion of topics. It waits for no leader. */
@NullMarked
public final class TopicDeletion {
    private TopicDeletion() {}

    /** Leaves out the topics that do not exist, or that the user may not describe: brokers refuse to delete them. */
    public static Preview preview(KafkaClient client, Collection<String> names) {
        Topics topics = new Topics(client);
        List<TopicDetails> found;
        try {
            found = topics.details(topics.existing(names), false);
        } catch (ClientException e) {
            // A failed count must not block the deletion.
            return Preview.all(names.stream()
                    .map(name ->
                            Preview.of("Topic " + name + " is deleted with its records, which could not be counted."))
                    .toList());
        }
        Preview preview = Preview.all(found.stream().map(TopicDeletion::loss).toList());
        Map<String, String> owners =
                StateTopics.owners(found.stream().map(TopicDetails::name).toList());
        for (String owner : owners.values().stream().distinct().toList()) {
            List<String> owned = owners.keySet().stream()
                    .filter(topic -> owner.equals(owners.get(topic)))
                    .toList();
            preview = preview.withAlarm("The state of %s is probably in %s%s."
                    .formatted(owner, owned.get(0), owned.size() > 1 ? " and " + (owned.size() - 1) + " more" : ""));
        }
        return preview;
    }

    private static Preview loss(TopicDetails topic) {
        long records = 0;
        int uncounted = 0;
        for (TopicDetails.Partition partition : topic.partitions()) {
            Long start = partition.start();
            Long end = partition.end();
            if (start == null || end == null) {
                uncounted++;
            } else {
                records += end - start;
            }
        }
        return Preview.of("Topic %s is deleted with %s%s."
                .formatted(
                        topic.name(),
                        Preview.records(records),
                        uncounted == 0
                                ? ""
                                : ", and those of " + Amounts.count(uncounted, "partition")
                                        + " that could not be counted"));
    }
}
