package io.flotilla.cli.apply;

import io.flotilla.broker.security.acl.Acl;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes what {@link DefinitionsReader} reads, sorted, and laid out so that a change shows as few lines. */
final class DefinitionsWriter {
    /** Text that every YAML reader takes for text without quotes. */
    private static final Pattern PLAIN = Pattern.compile(
            "(?!(?i:y|n|yes|no|on|off|null|true|false)$)[A-Za-z_]([\\w.,:/@=-]*[\\w.-])?|[1-9][0-9]*(ms|[smhd]|[KMGT]iB)");

    private static final Pattern LITERAL =
            Pattern.compile("true|false|0|-?[1-9][0-9]{0,14}|(0|[1-9][0-9]{0,6})\\.[0-9]{1,8}");

    private DefinitionsWriter() {}

    static String json(Definitions definitions) {
        return Json.of(tree(definitions)) + "\n";
    }

    static String yaml(Definitions definitions) {
        List<String> sections = new ArrayList<>();
        tree(definitions).forEach((name, value) -> {
            StringBuilder out = new StringBuilder();
            write(out, "", "", Map.of(name, value));
            sections.add(out.toString());
        });
        return sections.isEmpty() ? "topics: {}\n" : String.join("\n", sections);
    }

    private static Map<String, Object> tree(Definitions definitions) {
        Map<String, Object> topics = new LinkedHashMap<>();
        definitions
                .topics()
                .forEach((name, topic) -> topics.put(
                        name,
                        withoutEmpty(Json.object(
                                "partitions", topic.partitions(),
                                "replication-factor", topic.replicationFactor(),
                                "settings", values(topic.settings())))));
        Map<String, Object> groups = new LinkedHashMap<>();
        definitions.groups().forEach((id, settings) -> groups.put(id, Map.of("settings", values(settings))));
        List<Object> quotas = new ArrayList<>();
        definitions.quotas().forEach((target, limits) -> quotas.add(quota(target, limits)));
        return withoutEmpty(Json.object(
                "scope",
                definitions.scope().prefixes(),
                "incomplete",
                definitions.incomplete().stream().map(Kind::toString).toList(),
                TopicRulesSection.KEY,
                TopicRulesSection.tree(Objects.requireNonNullElse(definitions.topicRules(), List.of())),
                "topics",
                topics,
                "groups",
                groups,
                "acls",
                acls(definitions.acls()),
                "quotas",
                quotas));
    }

    private static Map<String, Object> withoutEmpty(Map<String, Object> fields) {
        fields.values().removeIf(value -> value == null || value.equals(List.of()) || value.equals(Map.of()));
        return fields;
    }

    private static Map<String, Object> values(Map<String, String> settings) {
        Map<String, Object> values = new LinkedHashMap<>();
        settings.forEach((name, plain) -> {
            String text = SettingValues.withUnit(name, plain);
            values.put(name, LITERAL.matcher(text).matches() ? new Json.Raw(text) : text);
        });
        return values;
    }

    private static Map<String, Object> quota(QuotaTarget target, Map<String, Double> limits) {
        Map<String, Object> entry = new LinkedHashMap<>();
        for (Entity part : target.parts()) {
            boolean isDefault = part.entityName() == null;
            entry.put((isDefault ? "default-" : "") + part.entityType(), isDefault ? true : part.entityName());
        }
        limits.forEach((name, limit) -> entry.putAll(values(Map.of(name, SettingValues.plain(limit)))));
        return entry;
    }

    /** One entry for each principal, resource and host, with a principal's entries together. */
    private static List<Map<String, Object>> acls(SortedSet<Acl> acls) {
        Map<List<Object>, List<Acl>> groups = acls.stream()
                .sorted(Comparator.comparing(acl -> acl.principal().toString()))
                .collect(Collectors.groupingBy(
                        acl -> List.of(acl.principal(), acl.pattern(), acl.host()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return groups.values().stream().map(DefinitionsWriter::acl).toList();
    }

    private static Map<String, Object> acl(List<Acl> group) {
        Acl first = group.get(0);
        return withoutEmpty(Json.object(
                "principal",
                first.principal().toString(),
                Definitions.key(first.pattern().type(), first.pattern().prefixed()),
                first.pattern().name(),
                "host",
                first.host().equals("*") ? null : first.host(),
                "allow",
                operations(group, true),
                "deny",
                operations(group, false)));
    }

    private static List<String> operations(List<Acl> group, boolean allows) {
        return group.stream()
                .filter(acl -> acl.allows() == allows)
                .map(acl -> Definitions.word(acl.operation()))
                .toList();
    }

    private static void write(StringBuilder out, String firstIndent, String indent, Map<?, ?> fields) {
        String start = firstIndent;
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            out.append(start).append(scalar(field.getKey())).append(':');
            start = indent;
            switch (field.getValue()) {
                case Map<?, ?> nested -> write(out.append('\n'), indent + "  ", indent + "  ", nested);
                case List<?> list
                when list.get(0) instanceof Map -> {
                    out.append('\n');
                    list.forEach(item -> write(out, indent + "  - ", indent + "    ", (Map<?, ?>) item));
                }
                case List<?> list ->
                    out.append(list.stream()
                            .map(item -> item.toString().contains(",") ? quoted(item) : scalar(item))
                            .collect(Collectors.joining(", ", " [", "]\n")));
                case null, default ->
                    out.append(' ').append(scalar(field.getValue())).append('\n');
            }
        }
    }

    private static String scalar(Object value) {
        return value instanceof String text && PLAIN.matcher(text).matches() ? text : quoted(value);
    }

    /** JSON's scalars are YAML's too. */
    private static String quoted(Object value) {
        return Escapes.line(Json.line(value));
    }
}
