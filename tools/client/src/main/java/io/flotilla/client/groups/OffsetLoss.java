package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Previews the deletion of groups, after which they may skip records. {@link Seek} and {@link GroupPause} preview themselves. */
@NullMarked
public final class OffsetLoss {
    /** Describing a group takes several requests. */
    private static final int MAX_DESCRIBED = 20;

    private OffsetLoss() {}

    /** Leaves out the groups that do not exist. Of many groups, it gives only the number. */
    public static Preview ofDeletion(KafkaClient client, List<String> ids) {
        if (ids.size() > MAX_DESCRIBED) {
            return deletion(ids.size() + " groups are deleted with their offsets.");
        }
        return Preview.all(ids.stream().map(id -> ofDeletion(client, id)).toList());
    }

    private static Preview ofDeletion(KafkaClient client, String id) {
        try {
            return new Groups(client).find(id).map(OffsetLoss::ofDeletion).orElse(Preview.HARMLESS);
        } catch (ClientException e) {
            if (e.error() == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
                // DELETE includes DESCRIBE, so the broker will deny the deletion too.
                return Preview.HARMLESS;
            }
            // The deletion reports the failure if it meets it too.
            return deletion("Group " + id + " is deleted with its offsets, which could not be read.");
        }
    }

    /**
     * Harmless for a group that reads no partitions, and for one with members, which brokers refuse to delete. Brokers silently leave
     * out the offsets in topics that the user may not describe, so a group that shows none may still lose some.
     */
    public static Preview ofDeletion(Group group) {
        long offsets = group.partitions().stream()
                .filter(progress -> progress.offset() != null)
                .count();
        if (!group.members().isEmpty() || (offsets == 0 && !group.readsPartitions())) {
            return Preview.HARMLESS;
        }
        Long lag = group.lag();
        String visible = offsets == 0
                ? "none"
                : "offsets in " + Amounts.count(offsets, "partition")
                        + (lag == null ? "" : ", and " + Preview.records(lag) + " left to read");
        return deletion("Group %s is deleted with its offsets in all topics. In those that you may describe, it has %s."
                .formatted(group.id(), visible));
    }

    private static Preview deletion(String loss) {
        return Preview.of(loss)
                .withNote("Members that join later start as a new group, and so skip or repeat records.");
    }
}
