package io.flotilla.cli.apply;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.SettingUnits;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads files, and checks all that needs no cluster. The first mistake is a {@link CommandException} with its line. */
final class DefinitionsReader {
    private static final int MAX_ENTRIES = 200_000;
    /** Of settings, operations and prefixes. It also bounds what aliases can multiply. */
    private static final int MAX_DETAILS = 100;

    private static final List<String> QUOTAS = List.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate");
    private static final List<String> OPERATIONS =
            Arrays.stream(Operation.values()).map(Definitions::word).toList();
    private static final List<String> RESOURCES = Arrays.stream(ResourceType.values())
            .flatMap(type -> Stream.of(Definitions.key(type, false), Definitions.key(type, true)))
            .toList();
    private static final List<String> ACL_KEYS = Stream.concat(
                    Stream.of("principal", "allow", "deny", "host"), RESOURCES.stream())
            .toList();
    private static final List<String> QUOTA_KEYS = Stream.concat(
                    QuotaTarget.TYPES.stream().flatMap(type -> Stream.of(type, "default-" + type)), QUOTAS.stream())
            .toList();

    private final Set<Kind> incomplete = EnumSet.noneOf(Kind.class);
    private final SortedMap<String, Definitions.Topic> topics = new TreeMap<>();
    private final SortedSet<Acl> acls = new TreeSet<>();
    private final SortedMap<QuotaTarget, SortedMap<String, Double>> quotas = new TreeMap<>();
    private final SortedMap<String, SortedMap<String, String>> groups = new TreeMap<>();
    private @Nullable List<TopicRule> topicRules;

    /** Of the documents that name one. */
    private final Set<Scope> scopes = new LinkedHashSet<>();

    /** The definition of each topic and group, and of the rules, by its description. */
    private final Map<String, YamlValue> defined = new HashMap<>();

    private final Map<QuotaTarget, YamlValue> quotaEntries = new TreeMap<>();

    private int documents;

    private DefinitionsReader() {}

    /** Reads files and folders, and standard input for {@code -}. Together they speak for the scopes that any of them names. */
    static Definitions read(List<Path> arguments, InputStream standardInput) throws IOException {
        try {
            return readAll(arguments, standardInput);
        } catch (OutOfMemoryError e) {
            // Each file has a limit, but many files or aliases add up. All that was read is garbage by now.
            throw new CommandException(
                    "the definitions do not fit the command's heap; apply each scope alone, or set FLOTILLA_OPTS=-Xmx2g");
        }
    }

    private static Definitions readAll(List<Path> arguments, InputStream standardInput) throws IOException {
        DefinitionsReader reader = new DefinitionsReader();
        for (Path file : Source.files(arguments)) {
            YamlValue.documents(Source.read(file, standardInput)).forEach(reader::document);
        }
        List<Scope> named = List.copyOf(reader.scopes);
        return new Definitions(
                new Scope(named.stream()
                        .flatMap(scope -> scope.prefixes().stream())
                        .distinct()
                        .toList()),
                reader.documents > 1 ? named : List.of(),
                reader.incomplete,
                reader.topics,
                reader.acls,
                reader.quotas,
                reader.groups,
                reader.topicRules);
    }

    private void document(YamlValue document) {
        Map<String, YamlValue> sections = document.sections(
                List.of("topics", "acls", "quotas", "groups", TopicRulesSection.KEY, "scope", "incomplete"));
        sections.forEach(this::section);
        documents += sections.isEmpty() ? 0 : 1;
        YamlValue rules = sections.get(TopicRulesSection.KEY);
        if (rules != null && sections.containsKey("scope")) {
            throw rules.error("topic-rules replace the whole cluster's rules; move them to a file without a scope");
        }
    }

    private void define(String resource, YamlValue value) {
        YamlValue first = defined.put(resource, value);
        if (first != null) {
            throw value.duplicate(resource, first);
        }
    }

    private void section(String name, YamlValue value) {
        switch (name) {
            case "topics" -> value.entries(MAX_ENTRIES).forEach(this::topic);
            case "acls" -> value.items(MAX_ENTRIES).forEach(this::acl);
            case "quotas" -> value.items(MAX_ENTRIES).forEach(this::quota);
            case "groups" -> value.entries(MAX_ENTRIES).forEach(this::group);
            case TopicRulesSection.KEY -> {
                define(name, value);
                topicRules = TopicRulesSection.read(value);
            }
            case "scope" -> scope(value);
            default -> value.items(MAX_DETAILS).forEach(this::incomplete);
        }
    }

    private void scope(YamlValue value) {
        List<String> scope =
                value.items(MAX_DETAILS).stream().map(YamlValue::text).toList();
        if (scope.isEmpty() || scope.contains("")) {
            throw value.error("an empty scope would cover everything; name a prefix, or remove the key");
        }
        scopes.add(new Scope(scope));
    }

    private void incomplete(YamlValue kind) {
        kind.requireOneOf(
                "kind",
                kind.text(),
                Arrays.stream(Kind.values()).map(Kind::toString).toList());
        incomplete.add(Kind.valueOf(kind.text().toUpperCase(Locale.ROOT)));
    }

    private void topic(String name, YamlValue value) {
        String problem = TopicNames.problem(name);
        if (problem != null) {
            throw value.error(problem);
        }
        Map<String, YamlValue> fields = value.fields(List.of("partitions", "replication-factor", "settings"));
        define("topic " + name, value);
        topics.put(
                name,
                new Definitions.Topic(
                        count(fields.get("partitions"), Integer.MAX_VALUE),
                        count(fields.get("replication-factor"), Short.MAX_VALUE),
                        settings(fields)));
    }

    private void group(String id, YamlValue value) {
        if (id.isEmpty()) {
            throw value.error("a group's id must not be empty");
        }
        define("group " + id, value);
        groups.put(id, settings(value.fields(List.of("settings"))));
    }

    private static SortedMap<String, String> settings(Map<String, YamlValue> fields) {
        SortedMap<String, String> settings = new TreeMap<>();
        YamlValue given = fields.get("settings");
        if (given != null) {
            given.entries(MAX_DETAILS).forEach((key, setting) -> settings.put(key, withoutUnit(key, setting)));
        }
        return settings;
    }

    private static String withoutUnit(String name, YamlValue value) {
        try {
            return SettingUnits.plain(name, value.joined(MAX_DETAILS));
        } catch (IllegalArgumentException e) {
            throw value.error(String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable Integer count(@Nullable YamlValue value, int max) {
        if (value == null) {
            return null;
        }
        // No leading zero: other tools would read 010 as eight.
        if (!value.text().matches("[1-9][0-9]{0,9}") || Long.parseLong(value.text()) > max) {
            throw value.error("'" + value.text() + "' must be a plain number from 1 to " + max);
        }
        return Integer.valueOf(value.text());
    }

    private void acl(YamlValue entry) {
        Map<String, YamlValue> fields = entry.fields(ACL_KEYS);
        YamlValue principal = fields.get("principal");
        YamlValue host = fields.get("host");
        if (principal == null) {
            throw entry.error("an ACL needs a principal, such as User:alice");
        }
        ResourcePattern pattern = pattern(entry, fields);
        int given = 0;
        for (String permission : List.of("allow", "deny")) {
            YamlValue operations = fields.get(permission);
            for (YamlValue operation : operations == null ? List.<YamlValue>of() : operations.items(MAX_DETAILS)) {
                acls.add(new Acl(
                        pattern,
                        principal(principal),
                        host == null ? "*" : host.text(),
                        operation(operation),
                        permission.equals("allow")));
                given++;
            }
        }
        if (given == 0) {
            throw entry.error("an ACL needs operations, such as allow: [read, write]");
        }
    }

    private static ResourcePattern pattern(YamlValue entry, Map<String, YamlValue> fields) {
        List<ResourcePattern> found = new ArrayList<>();
        for (ResourceType type : ResourceType.values()) {
            for (boolean prefixed : List.of(false, true)) {
                YamlValue name = fields.get(Definitions.key(type, prefixed));
                if (name == null) {
                    continue;
                }
                if (type == ResourceType.CLUSTER && !name.text().equals(ResourceType.CLUSTER_NAME)) {
                    throw name.error("write cluster: " + ResourceType.CLUSTER_NAME);
                }
                if (name.text().isEmpty()) {
                    throw name.error("the name is empty; \"*\" stands for all");
                }
                found.add(new ResourcePattern(type, prefixed, name.text()));
            }
        }
        if (found.size() != 1) {
            throw entry.error("an ACL needs exactly one resource, such as topic, topic-prefix, group or cluster");
        }
        return found.get(0);
    }

    private static Principal principal(YamlValue value) {
        try {
            return Principal.parse(value.text());
        } catch (IllegalArgumentException e) {
            throw value.error("'" + value.text() + "' is no principal; write it as in User:alice or Group:sales");
        }
    }

    private static Operation operation(YamlValue value) {
        String word = value.text().toLowerCase(Locale.ROOT).replace('_', '-');
        value.requireOneOf("operation", word, OPERATIONS);
        return Operation.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    private void quota(YamlValue entry) {
        List<Entity> parts = new ArrayList<>();
        SortedMap<String, Double> limits = new TreeMap<>();
        entry.fields(QUOTA_KEYS).forEach((key, value) -> {
            if (QUOTAS.contains(key)) {
                limits.put(key, limit(key, value));
            } else if (QuotaTarget.TYPES.contains(key)) {
                parts.add(new Entity(key, value.text()));
            } else if (SettingValues.isTrue(value.text())) {
                parts.add(new Entity(key.substring("default-".length()), null));
            } else {
                throw value.error(key + " must be true, or left out");
            }
        });
        if (parts.isEmpty() || limits.isEmpty()) {
            throw entry.error("a quota needs a user, client-id or ip, and a limit such as producer_byte_rate");
        }
        QuotaTarget target = new QuotaTarget(parts);
        YamlValue first = quotaEntries.put(target, entry);
        if (first != null) {
            throw entry.duplicate("quotas of " + target, first);
        }
        quotas.put(target, limits);
    }

    private static double limit(String name, YamlValue value) {
        String number = withoutUnit(name, value);
        if (!number.matches("[0-9]{1,19}(\\.[0-9]{1,30})?")) {
            throw value.error(name + ": '" + number + "' must be a plain number, or a size such as 10MiB");
        }
        return Double.parseDouble(number);
    }
}
