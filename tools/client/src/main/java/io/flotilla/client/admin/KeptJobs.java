package io.flotilla.client.admin;

import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How many jobs of a topic wait for a redrive in a share group's built-in dead-letter topic. */
@NullMarked
public record KeptJobs(String group, String topic, long count) {
    /** Returns those in one broker's response. */
    static List<KeptJobs> in(ListBlockedQueuesResponse response) {
        return response.kept().stream()
                .map(kept -> new KeptJobs(kept.groupId(), kept.topic(), kept.letters()))
                .toList();
    }
}
