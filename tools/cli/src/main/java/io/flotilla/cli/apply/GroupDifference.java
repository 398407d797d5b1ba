package io.flotilla.cli.apply;

import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.cli.apply.Change.Detail;
import io.flotilla.cli.apply.Change.Step;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.groups.ConfiguredGroups;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Adds the changes of groups' settings to a plan, after those of topics. */
final class GroupDifference {
    private final Planner planner;

    GroupDifference(Planner planner) {
        this.planner = planner;
    }

    void add() {
        var wanted = planner.file.groups();
        SortedSet<String> ids = new TreeSet<>(wanted.keySet());
        if (planner.prunes(Kind.GROUPS)) {
            ids.addAll(ConfiguredGroups.readAll(planner.client, id -> true)
                    .settings()
                    .keySet());
        }
        ConfiguredGroups live = ConfiguredGroups.read(planner.client, List.copyOf(ids));
        for (String id : ids) {
            if (live.denied().contains(id)) {
                planner.plan.problems.add("group " + id + ": reading its settings needs DESCRIBE_CONFIGS on it");
            } else {
                compare(
                        id,
                        live.settings().getOrDefault(id, new TreeMap<>()),
                        wanted.getOrDefault(id, new TreeMap<>()));
            }
        }
    }

    private void compare(String id, Map<String, String> now, Map<String, String> wanted) {
        List<Detail> details = SettingValues.difference(
                now,
                wanted,
                key -> !isDefaultCopy(key, now, wanted) && planner.mayPrune(Kind.GROUPS, scope -> scope.covers(id)));
        if (details.isEmpty()) {
            return;
        }
        List<Detail> checkable =
                details.stream().filter(detail -> !awaitsTopic(detail)).toList();
        planner.plan.changes.add(new Change(Step.ALTER_GROUP, id, details, List.of(), validateOnly -> {
            try {
                alter(id, details, validateOnly);
            } catch (ClientException e) {
                // Brokers check the rights on a dead-letter topic first, and those do not depend on the plan.
                if (!validateOnly || e.isDenial() || checkable.equals(details)) {
                    throw e;
                }
                alter(id, checkable, true);
            }
        }));
    }

    /** Brokers turn copies on when a group names a dead-letter topic, so a file need not list that setting. */
    private static boolean isDefaultCopy(String key, Map<String, String> now, Map<String, String> wanted) {
        return key.equals(GroupKeys.DEAD_LETTER_COPY.name())
                && Boolean.parseBoolean(now.get(key))
                && wanted.containsKey(GroupKeys.DEAD_LETTER_TOPIC.name());
    }

    private void alter(String id, List<Detail> details, boolean validateOnly) {
        new Configs(planner.client).alter(Configs.Resource.GROUP, id, SettingValues.change(details), validateOnly);
    }

    /** Brokers refuse a dead-letter topic until the plan has created or enabled it. */
    private boolean awaitsTopic(Detail detail) {
        return detail.name().equals(GroupKeys.DEAD_LETTER_TOPIC.name())
                && planner.plan.changes.stream()
                        .filter(change -> change.step() == Step.CREATE_TOPIC || change.step() == Step.ALTER_SETTINGS)
                        .anyMatch(change -> change.name().equals(detail.to()));
    }
}
