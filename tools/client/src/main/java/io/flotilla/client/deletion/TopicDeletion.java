package io.flotilla.client.deletion;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.FailedJobs;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.names.StateTopics;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Previews the deletion of topics. It waits for no leader. */
public final class TopicDeletion {
    private static final int MAX_ASKED = 1_000;
    private static final int MAX_TOPICS_WITH_USERS = 10;

    private TopicDeletion() {}

    /** Leaves out the topics that do not exist, or that the user may not describe: brokers refuse to delete them. */
    public static Preview preview(KafkaClient client, Collection<String> names) {
        Topics topics = new Topics(client);
        List<MetadataResponse.Topic> existing;
        List<TopicDetails> found;
        try {
            existing = topics.existing(names);
            found = topics.details(existing, false);
        } catch (ClientException e) {
            // A failed count must not block the deletion.
            return Preview.all(names.stream()
                    .map(name ->
                            Preview.of("Topic " + name + " is deleted with its records, which could not be counted."))
                    .toList());
        }
        Preview preview = Preview.all(found.stream().map(TopicDeletion::loss).toList());
        for (FailedJobs jobs : FailedJobs.of(client, Set.copyOf(names))) {
            preview = preview.and(Preview.of(jobs.describe() + ". Deleting the topic deletes them too."));
        }
        preview = preview.and(ReaderLoss.ofDeletion(client, existing));
        Map<String, String> owners =
                StateTopics.owners(found.stream().map(TopicDetails::name).toList());
        for (String owner : owners.values().stream().distinct().toList()) {
            List<String> owned = owners.keySet().stream()
                    .filter(topic -> owner.equals(owners.get(topic)))
                    .toList();
            preview = preview.withAlarm("The state of %s is probably in %s%s."
                    .formatted(owner, owned.get(0), owned.size() > 1 ? " and " + (owned.size() - 1) + " more" : ""));
        }
        List<String> users =
                users(client, found.stream().map(TopicDetails::name).toList());
        return preview.and(new Preview(List.of(), List.of(), users));
    }

    /** Names who has used the topics, and says what the brokers could not tell. */
    private static List<String> users(KafkaClient client, List<String> names) {
        if (names.isEmpty()) {
            return List.of();
        }
        Map<String, TopicUsers> users;
        try {
            users = TopicUsers.ofAllowed(client, names.subList(0, Math.min(names.size(), MAX_ASKED)));
        } catch (ClientException e) {
            return List.of("The writers and readers are unknown: " + e.getMessage() + ".");
        }
        List<List<String>> used = users.entrySet().stream()
                .map(topic -> topic.getValue().recent(topic.getKey()))
                .filter(sentences -> !sentences.isEmpty())
                .toList();
        List<String> notes = new ArrayList<>();
        used.stream().limit(MAX_TOPICS_WITH_USERS).forEach(notes::addAll);
        if (used.size() > MAX_TOPICS_WITH_USERS) {
            notes.add("Clients have also used " + Amounts.count(used.size() - MAX_TOPICS_WITH_USERS, "other topic")
                    + ".");
        }
        users.values().stream()
                .findFirst()
                .ifPresent(any -> notes.add(any.coverage()
                        + (used.isEmpty() && !any.watched().isEmpty() ? " They saw no writer or reader." : "")));
        if (users.size() < names.size()) {
            notes.add("The writers and readers of %s are unknown; %s."
                    .formatted(
                            Amounts.count(names.size() - users.size(), "topic"),
                            names.size() > MAX_ASKED
                                    ? "there are too many to check"
                                    : "listing them needs DESCRIBE_CONFIGS"));
        }
        return notes;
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
