package io.flotilla.cli.apply;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.Amounts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_DEPTH = 16;
    private static final int MAX_ALIASES = 100_000;
    private static final Pattern PASTED = Pattern.compile("^[\\u2018\\u201c\\u201e]|[\\u00a0\\u200b\\ufeff]");

    private final Path file;
    private final Node node;

    private YamlValue(Path file, Node node) {
        this.file = file;
        this.node = node;
    }

    /** Reads a file in UTF-8, or in UTF-16 with a byte order mark. */
    static YamlValue read(Path file) throws IOException {
        String text = decode(file);
        // JSON may be indented with tabs, and has none inside strings.
        text = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(MAX_BYTES)
                .setMaxAliasesForCollections(MAX_ALIASES)
                .build();
        try {
            checkEvents(file, new Parse(settings).parseString(text));
            return new YamlValue(
                    file,
                    new Compose(settings)
                            .composeString(text)
                            .orElseThrow(() -> new CommandException(
                                    file + " is empty; `flotilla export` writes a file to start from")));
        } catch (MarkedYamlEngineException e) {
            String context = e.getContext() == null || e.getContext().isEmpty() ? "" : e.getContext() + ": ";
            throw error(file, e.getProblemMark(), "invalid YAML: " + context + e.getProblem());
        } catch (YamlEngineException e) {
            throw new CommandException(file + ": invalid YAML: " + e.getMessage());
        }
    }

    private static String decode(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new CommandException(file + " does not exist; `flotilla export` writes a file to start from");
        }
        if (bytes.length > MAX_BYTES) {
            throw new CommandException(file + " is larger than " + Amounts.bytes(MAX_BYTES) + "; split it by scope");
        }
        StringWriter text = new StringWriter();
        try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        } catch (CharacterCodingException e) {
            throw new CommandException(file + " is not UTF-8; save it in that encoding");
        }
        return text.toString();
    }

    /** The composer recurses, so the depth is checked before it runs. */
    private static void checkEvents(Path file, Iterable<Event> events) {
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

    private static CommandException error(Path file, Optional<Mark> mark, String problem) {
        return new CommandException(
                file + mark.map(at -> ":" + (at.getLine() + 1)).orElse("") + ": " + Escapes.line(problem));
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
        return list.getValue().stream().map(item -> new YamlValue(file, item)).toList();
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

    private Map<String, YamlValue> entries(int max, Consumer<YamlValue> keyCheck) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        if (isBlank()) {
            return entries;
        }
        if (!(node instanceof MappingNode mapping)) {
            throw error("expected lines of the form \"name: value\"");
        }
        requireAtMost(max, mapping.getValue());
        for (NodeTuple entry : mapping.getValue()) {
            YamlValue key = new YamlValue(file, entry.getKeyNode());
            if (key.text().equals("<<")) {
                throw key.error("merge keys are not supported; an alias can stand for a whole value");
            }
            keyCheck.accept(key);
            if (entries.put(key.text(), new YamlValue(file, entry.getValueNode())) != null) {
                throw key.error("duplicate key '" + key.text() + "'; merge the two entries");
            }
        }
        return entries;
    }

    private void requireAtMost(int max, List<?> entries) {
        if (entries.size() > max) {
            throw error("at most " + max + " entries are allowed here");
        }
    }
}
