package io.flotilla.cli.apply;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * A value in a YAML or JSON file. Scalars stay the text that the user wrote, and no object is ever constructed from the file.
 * Every method throws {@link CommandException}, with the file and the line, if the value has another shape.
 */
final class YamlValue {
    private static final String MERGE = "<<";
    private static final int MAX_MERGES = 32;
    private static final int MAX_DEPTH = 16;
    private static final int MAX_ALIASES = 100_000;
    private static final Pattern PASTED = Pattern.compile("^[\\u2018\\u201c\\u201e]|[\\u00a0\\u200b\\ufeff]");

    private final String file;
    private final Node node;

    /** Where the value is named: its key, or else the value itself. The node of an alias lies at its anchor. */
    private final Node label;

    private YamlValue(String file, Node node, Node label) {
        this.file = file;
        this.node = node;
        this.label = label;
    }

    /** Returns the documents of a source: at least one. */
    static List<YamlValue> documents(Source source) {
        String file = source.name();
        String text = source.text();
        // JSON may be indented with tabs, and has none inside strings.
        text = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Source.MAX_BYTES)
                .setMaxAliasesForCollections(MAX_ALIASES)
                .build();
        try {
            checkEvents(file, new Parse(settings).parseString(text));
            List<YamlValue> documents = new ArrayList<>();
            new Compose(settings)
                    .composeAllFromString(text)
                    .forEach(root -> documents.add(new YamlValue(file, root, root)));
            if (documents.isEmpty()) {
                throw new CommandException(file + " is empty; `flotilla export` writes a file to start from");
            }
            return documents;
        } catch (MarkedYamlEngineException e) {
            String context = e.getContext() == null || e.getContext().isEmpty() ? "" : e.getContext() + ": ";
            throw error(file, e.getProblemMark(), "invalid YAML: " + context + e.getProblem());
        } catch (YamlEngineException e) {
            throw new CommandException(file + ": invalid YAML: " + e.getMessage());
        }
    }

    /** Decodes UTF-8, or UTF-16 with a byte order mark. */
    static String decode(String file, byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        } catch (CharacterCodingException e) {
            throw new CommandException(file + " is not UTF-8; save it in that encoding");
        }
        return text.toString();
    }

    /** The composer recurses, so the depth is checked before it runs. */
    private static void checkEvents(String file, Iterable<Event> events) {
        int depth = 0;
        for (Event event : events) {
            Optional<String> tag = Optional.empty();
            if (event instanceof CollectionStartEvent start) {
                depth++;
                tag = start.getTag();
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            } else if (event instanceof ScalarEvent scalar) {
                tag = scalar.getTag();
            }
            if (depth > MAX_DEPTH) {
                throw error(file, event.getStartMark(), "values are nested more than " + MAX_DEPTH + " deep");
            }
            if (tag.isPresent()) {
                throw error(file, event.getStartMark(), "tags are not supported; quote a value that starts with !");
            }
        }
    }

    CommandException error(String problem) {
        return error(file, node.getStartMark(), problem);
    }

    /** Returns the error for something that this value and an earlier one both define. */
    CommandException duplicate(String what, YamlValue first) {
        return error(
                file,
                label.getStartMark(),
                "duplicate " + what + ", also at " + place(first.file, first.label.getStartMark())
                        + "; merge the two entries");
    }

    private static CommandException error(String file, Optional<Mark> mark, String problem) {
        return new CommandException(place(file, mark) + ": " + Escapes.line(problem));
    }

    private static String place(String file, Optional<Mark> mark) {
        return file + mark.map(at -> ":" + (at.getLine() + 1)).orElse("");
    }

    boolean isBlank() {
        return node instanceof ScalarNode scalar
                && scalar.isPlain()
                && scalar.getValue().isEmpty();
    }

    String text() {
        if (!(node instanceof ScalarNode scalar)) {
            throw error("expected a single value");
        }
        if (isBlank()) {
            throw error("the value is missing; write \"\" for empty text");
        }
        if (scalar.isPlain() && PASTED.matcher(scalar.getValue()).find()) {
            throw error("'" + scalar.getValue()
                    + "' has typographic quotes or an invisible character; retype it, or put it in \"\"");
        }
        return scalar.getValue();
    }

    /** The items of a list. A single value counts as a list of one. */
    List<YamlValue> items(int max) {
        if (node instanceof MappingNode) {
            throw error("expected a list; start each entry with \"- \"");
        }
        if (!(node instanceof SequenceNode list)) {
            return isBlank() ? List.of() : List.of(this);
        }
        requireAtMost(max, list.getValue());
        return list.getValue().stream()
                .map(item -> new YamlValue(file, item, item))
                .toList();
    }

    /** A single value, or a list's items joined by commas. */
    String joined(int max) {
        return node instanceof SequenceNode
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
                pending.addAll(0, merge.node instanceof MappingNode ? List.of(merge) : merge.items(MAX_MERGES));
            }
            own.forEach(entries::putIfAbsent);
            requireAtMost(max, entries.keySet());
        }
        return entries;
    }

    private Map<String, YamlValue> ownEntries(int max, Consumer<YamlValue> keyCheck) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        if (isBlank()) {
            return entries;
        }
        if (!(node instanceof MappingNode mapping)) {
            throw error("expected lines of the form \"name: value\"");
        }
        requireAtMost(max, mapping.getValue());
        for (NodeTuple entry : mapping.getValue()) {
            YamlValue key = new YamlValue(file, entry.getKeyNode(), entry.getKeyNode());
            if (!key.text().equals(MERGE)) {
                keyCheck.accept(key);
            }
            YamlValue first = entries.put(key.text(), new YamlValue(file, entry.getValueNode(), key.node));
            if (first != null) {
                throw key.duplicate("key '" + key.text() + "'", first);
            }
        }
        return entries;
    }

    private void requireAtMost(int max, Collection<?> entries) {
        if (entries.size() > max) {
            throw error("at most " + max + " entries are allowed here");
        }
    }
}
