package io.flotilla.cli.apply;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.cli.options.CommandException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A value in a YAML or JSON file. Scalars stay the text that the user wrote, and no object is ever constructed from the file.
 * Every method throws {@link CommandException}, with the file and the line, if the value has another shape.
 */
final class YamlValue {
    private static final String MERGE = "<<";
    private static final int MAX_MERGES = 32;
    private static final Pattern PASTED = Pattern.compile("^[\\u2018\\u201c\\u201e]|[\\u00a0\\u200b\\ufeff]");

    private final String file;
    private final YamlNode node;

    /** Where the value is named: its key, or else the value itself. The node of an alias lies at its anchor. */
    private final YamlNode label;

    private YamlValue(String file, YamlNode node, YamlNode label) {
        this.file = file;
        this.node = node;
        this.label = label;
    }

    /** Returns the documents of a source: at least one. */
    static Stream<YamlValue> documents(Source source) {
        String file = source.name();
        String text = source.text();
        // JSON may be indented with tabs, and has none inside strings.
        text = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        List<YamlNode> roots = YamlParser.parse(file, text);
        if (roots.isEmpty()) {
            throw new CommandException(file + " is empty; `flotilla export` writes a file to start from");
        }
        return roots.stream().map(root -> new YamlValue(file, root, root));
    }

    CommandException error(String problem) {
        return YamlParser.error(file, node.line(), problem);
    }

    /** Returns the error for something that this value and an earlier one both define. */
    CommandException duplicate(String what, YamlValue first) {
        return YamlParser.error(
                file,
                label.line(),
                "duplicate " + what + ", also at " + first.file + ":" + first.label.line() + "; merge the two entries");
    }

    boolean isBlank() {
        return node instanceof YamlNode.Scalar scalar
                && scalar.plain()
                && scalar.text().isEmpty();
    }

    String text() {
        if (!(node instanceof YamlNode.Scalar scalar)) {
            throw error("expected a single value");
        }
        if (isBlank()) {
            throw error("the value is missing; write \"\" for empty text");
        }
        if (scalar.plain() && PASTED.matcher(scalar.text()).find()) {
            throw error("'" + scalar.text()
                    + "' has typographic quotes or an invisible character; retype it, or put it in \"\"");
        }
        return scalar.text();
    }

    /** The items of a list. A single value counts as a list of one. */
    List<YamlValue> items(int max) {
        if (node instanceof YamlNode.Mapping) {
            throw error("expected a list; start each entry with \"- \"");
        }
        if (!(node instanceof YamlNode.Sequence list)) {
            return isBlank() ? List.of() : List.of(this);
        }
        requireAtMost(max, list.items().size());
        return list.items().stream()
                .map(item -> new YamlValue(file, item, item))
                .toList();
    }

    /** A single value, or a list's items joined by commas. */
    String joined(int max) {
        return node instanceof YamlNode.Sequence
                ? items(max).stream().map(YamlValue::text).collect(Collectors.joining(","))
                : text();
    }

    /** The entries of a mapping whose keys the user chooses. */
    Map<String, YamlValue> entries(int max) {
        return entries(max, key -> {});
    }

    /** The entries of a mapping that may have only these keys. */
    Map<String, YamlValue> fields(List<String> known) {
        return entries(Integer.MAX_VALUE, key -> key.requireOneOf("key", key.text(), known));
    }

    /** Like {@link #fields}, but leaves out keys that start with {@code x-}, which only hold anchors. */
    Map<String, YamlValue> sections(List<String> known) {
        Map<String, YamlValue> sections = entries(Integer.MAX_VALUE, key -> {
            if (!key.text().startsWith("x-")) {
                key.requireOneOf("key", key.text(), known);
            }
        });
        sections.keySet().retainAll(known);
        return sections;
    }

    void requireOneOf(String what, String word, List<String> known) {
        if (!known.contains(word)) {
            String nearest = NearestName.of(word.toLowerCase(Locale.ROOT), known);
            throw error("unknown %s '%s'; %s"
                    .formatted(
                            what,
                            word,
                            nearest == null ? "use " + String.join(", ", known) : "did you mean " + nearest + "?"));
        }
    }

    /** A mapping's own entries win over merged ones, and an earlier merged mapping wins over a later one. */
    private Map<String, YamlValue> entries(int max, Consumer<YamlValue> keyCheck) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        List<YamlValue> pending = new ArrayList<>(List.of(this));
        for (int merged = 0; !pending.isEmpty(); merged++) {
            if (merged > MAX_MERGES) {
                throw error("this merges itself, or more than " + MAX_MERGES + " mappings");
            }
            Map<String, YamlValue> own = pending.remove(0).ownEntries(max, keyCheck);
            YamlValue merge = own.remove(MERGE);
            if (merge != null) {
                pending.addAll(0, merge.node instanceof YamlNode.Mapping ? List.of(merge) : merge.items(MAX_MERGES));
            }
            own.forEach(entries::putIfAbsent);
            requireAtMost(max, entries.size());
        }
        return entries;
    }

    private Map<String, YamlValue> ownEntries(int max, Consumer<YamlValue> keyCheck) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        if (isBlank()) {
            return entries;
        }
        if (!(node instanceof YamlNode.Mapping mapping)) {
            throw error("expected lines of the form \"name: value\"");
        }
        List<YamlNode> children = mapping.keysAndValues();
        requireAtMost(max, children.size() / 2);
        for (int i = 0; i < children.size(); i += 2) {
            YamlValue key = new YamlValue(file, children.get(i), children.get(i));
            if (!key.text().equals(MERGE)) {
                keyCheck.accept(key);
            }
            YamlValue first = entries.put(key.text(), new YamlValue(file, children.get(i + 1), key.node));
            if (first != null) {
                throw key.duplicate("key '" + key.text() + "'", first);
            }
        }
        return entries;
    }

    private void requireAtMost(int max, int entries) {
        if (entries > max) {
            throw error("at most " + max + " entries are allowed here");
        }
    }
}
