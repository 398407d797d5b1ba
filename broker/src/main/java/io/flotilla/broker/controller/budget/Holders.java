package io.flotilla.broker.controller.budget;

import io.flotilla.broker.coordinator.Holder;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataSize.Kind;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.text.ControlCharacters;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Who holds the metadata of one image. The log does not name users, so topics and groups count under the prefix of the ACL that covers
 * them, or else under the start of their names. Counting reads every topic and configured group. Sizes are bytes. Immutable.
 */
@NullMarked
final class Holders {
    private static final int NAMED = 3;
    private static final int MAX_SHOWN_LENGTH = 64;

    /** Beyond this, further names that no ACL's prefix covers count as one holder. */
    private static final int MAX_HOLDERS = 4_096;

    private static final Pattern TEAM_PREFIX = Pattern.compile("[\\w-]{1,48}\\.");

    private record Key(ResourceType type, String pattern) {}

    /** @param member one of the names, whose rights stand for all */
    private record Usage(String member, long bytes) {}

    private final Acls acls;
    private final MetadataSize size;
    private final Map<Key, Usage> usages = new HashMap<>();

    Holders(MetadataImage image) {
        this.acls = image.acls();
        this.size = image.size();
        for (TopicInfo topic : image.topics()) {
            ConfigResource resource = new ConfigResource(ConfigResource.TOPIC, topic.name());
            long bytes = MetadataSize.ofTopic(topic.name(), topic.partitions());
            add(resource, bytes + MetadataSize.ofSettings(resource, topic.stored()));
        }
        for (String group : image.configuredGroups()) {
            ConfigResource resource = new ConfigResource(ConfigResource.GROUP, group);
            add(resource, MetadataSize.ofSettings(resource, image.groupConfigs(group)));
        }
    }

    /** Returns what the topics or groups hold whose names are like this one. */
    long bytesLike(ConfigResource resource) {
        Usage usage = usages.get(keyOf(resource));
        return usage == null ? 0 : usage.bytes();
    }

    /** Returns what all topics and groups hold that a team may change; 0 for a sender whose rights have no such bounds. */
    long bytesOfTeam(Permissions sender) {
        return usages.entrySet().stream()
                .filter(entry -> mayChange(
                                sender, entry.getKey().type(), entry.getValue().member())
                        && !mayChange(sender, entry.getKey().type(), ResourcePattern.WILDCARD))
                .mapToLong(entry -> entry.getValue().bytes())
                .sum();
    }

    /** Lists the largest holders. It leaves out the names that the reader may not describe. */
    String largest(Permissions reader) {
        Stream<Map.Entry<String, Long>> named = usages.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().bytes()))
                .limit(NAMED)
                .map(entry -> Map.entry(
                        title(entry.getKey(), entry.getValue(), reader),
                        entry.getValue().bytes()));
        Stream<Map.Entry<String, Long>> others = size.byKind().entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(Kind.GROUP_SETTINGS) > 0)
                .map(entry -> Map.entry(entry.getKey().title(), entry.getValue()));
        return Stream.concat(named, others)
                .sorted(Comparator.comparingLong(entry -> -entry.getValue()))
                .limit(NAMED)
                .map(entry -> entry.getKey() + " (" + format(entry.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }

    static String format(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1024.0 / 1024);
    }

    private void add(ConfigResource resource, long bytes) {
        usages.merge(
                keyOf(resource),
                new Usage(resource.name(), bytes),
                (before, added) -> new Usage(before.member(), before.bytes() + added.bytes()));
    }

    private Key keyOf(ConfigResource resource) {
        ResourceType type = resource.type() == ConfigResource.TOPIC ? ResourceType.TOPIC : ResourceType.GROUP;
        String prefix = acls.longestPrefix(type, resource.name());
        if (!prefix.isEmpty()) {
            return new Key(type, prefix + "*");
        }
        Matcher team = TEAM_PREFIX.matcher(resource.name());
        Key key = new Key(
                type,
                team.lookingAt()
                        ? team.group() + "*"
                        : Holder.of(null, resource.name()).pattern());
        return usages.size() < MAX_HOLDERS || usages.containsKey(key) ? key : new Key(type, "*");
    }

    private static boolean mayChange(Permissions sender, ResourceType type, String name) {
        return sender.has(Operation.ALTER_CONFIGS, type, name)
                || (type == ResourceType.TOPIC && sender.has(Operation.CREATE, type, name));
    }

    private static String title(Key key, Usage usage, Permissions reader) {
        String kind = key.type() == ResourceType.TOPIC ? "topics" : "group settings";
        if (!reader.has(Operation.DESCRIBE, key.type(), usage.member())) {
            return "other users' " + kind;
        }
        String pattern = ControlCharacters.hide(key.pattern());
        return kind + " "
                + (pattern.length() > MAX_SHOWN_LENGTH ? pattern.substring(0, MAX_SHOWN_LENGTH) + "*" : pattern);
    }
}
