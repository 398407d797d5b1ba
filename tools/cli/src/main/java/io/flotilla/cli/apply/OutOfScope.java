package io.flotilla.cli.apply;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.GroupKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A part of a file that reaches outside a scope.
 *
 * @param kind that of the {@link Change.Step} which applies it
 * @param name that of its {@link Change}; null for the cluster's rules
 * @param setting null unless only this setting reaches outside
 */
record OutOfScope(String kind, @Nullable String name, Map.@Nullable Entry<String, String> setting) {
    /** Lists all such parts of a file. */
    static List<OutOfScope> find(Definitions file, Scope scope) {
        List<OutOfScope> found = new ArrayList<>();
        file.topics().forEach((name, topic) -> {
            String table = topic.settings().getOrDefault(IcebergTopic.TABLE.name(), "");
            if (!scope.covers(name)) {
                found.add(new OutOfScope("topic", name, null));
            } else if (!table.isEmpty() && !coversTable(scope, table)) {
                found.add(new OutOfScope("topic", name, Map.entry(IcebergTopic.TABLE.name(), table)));
            }
        });
        file.groups().forEach((id, settings) -> {
            String letters = settings.getOrDefault(GroupKeys.DEAD_LETTER_TOPIC.name(), "");
            if (!scope.covers(id)) {
                found.add(new OutOfScope("group", id, null));
            } else if (!letters.isEmpty() && !scope.covers(letters)) {
                found.add(new OutOfScope("group", id, Map.entry(GroupKeys.DEAD_LETTER_TOPIC.name(), letters)));
            }
        });
        file.acls().stream()
                .filter(acl -> !scope.covers(acl))
                .forEach(acl -> found.add(new OutOfScope("acl", AclDifference.describe(acl), null)));
        file.quotas().keySet().stream()
                .filter(target -> !scope.covers(target))
                .forEach(target -> found.add(new OutOfScope("quota", target.toString(), null)));
        if (file.topicRules() != null && !scope.prefixes().isEmpty()) {
            found.add(new OutOfScope("cluster", null, null));
        }
        return found;
    }

    /** A table without a namespace may also be named as the default tables of the scope's topics are. */
    private static boolean coversTable(Scope scope, String table) {
        return scope.covers(table)
                || (!table.contains(".")
                        && scope.prefixes().stream()
                                .map(prefix -> prefix.toLowerCase(Locale.ROOT).replaceAll("[.-]", "_"))
                                .anyMatch(table::startsWith));
    }

    boolean isAppliedBy(Change change) {
        return change.step().kind.equals(kind)
                && (name == null || name.equals(change.name()))
                && (setting == null
                        || change.details().stream()
                                .anyMatch(detail -> detail.name().equals(setting.getKey())));
    }

    @Override
    public String toString() {
        if (name == null) {
            return TopicRulesSection.KEY + " of the whole cluster";
        }
        return kind + " " + name + (setting == null ? "" : ": " + setting.getKey() + "=" + setting.getValue());
    }
}
