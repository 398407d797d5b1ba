package io.flotilla.cli.topic;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.groups.RetentionHolder;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Prints warnings about the groups that hold a topic's retention. */
@NullMarked
record HoldWarnings(KafkaClient client, String topic, CommandSpec command) {
    /** Names the groups in a value of {@link RetentionHolder#SETTING} that have never read the topic. */
    void ofUnknownGroups(@Nullable String groups) {
        for (RetentionHolder holder : RetentionHolder.named(client, topic, groups)) {
            if (holder.holdsEverything()) {
                warn(
                        "group %s has no offset in topic %s, so it holds every record. Check its name with `flotilla group list`."
                                .formatted(holder.group(), topic));
            }
        }
    }

    /** Names the holders that lose records in a trim. */
    void ofTrim(List<Trim.Step> steps) {
        for (RetentionHolder holder : RetentionHolder.named(client, topic, setting())) {
            long records = steps.stream()
                    .mapToLong(step ->
                            Math.max(0, step.newStart() - Math.max(step.start(), holder.heldFrom(step.partition()))))
                    .sum();
            if (records > 0) {
                warn("the trim overrides %s: it deletes up to %s that group %s has not finished."
                        .formatted(RetentionHolder.SETTING, Amounts.count(records, "record"), holder.group()));
            }
        }
    }

    private @Nullable String setting() {
        try {
            return new Configs(client).values(Configs.Resource.TOPIC, topic).get(RetentionHolder.SETTING);
        } catch (ClientException e) {
            warn("could not check whether a group holds these records; " + e.getMessage());
            return null;
        }
    }

    private void warn(String text) {
        command.commandLine().getErr().println("warning: " + text);
    }
}
