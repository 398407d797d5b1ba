package io.flotilla.cli.apply;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Builds the {@link YamlNode}s of one file from the library's events, within the heap of a command. */
@NullMarked
final class YamlParser {
    /** Keys, values, lists and anchors. 16 MiB of ordinary definitions have fewer. */
    static final int MAX_VALUES = 2_000_000;

    private static final int MAX_DEPTH = 16;
    private static final int MAX_ALIASES = 100_000;
    private static final int MAX_SHARED_TEXTS = 10_000;

    /** The library copies its window whenever it reads on, which is slow for a long value and a small buffer. */
    private static final int BUFFER_CHARS = 64 << 10;

    private final String file;
    private final List<YamlNode> documents = new ArrayList<>();

    /** The children of the collections that have not ended, innermost first. */
    private final Deque<ArrayList<YamlNode>> open = new ArrayDeque<>();

    private final Map<String, YamlNode> anchors = new HashMap<>();

    /** Keys and many values repeat in every entry. */
    private final Map<String, String> sharedTexts = new HashMap<>();

    private int values;
    private int aliases;

    private YamlParser(String file) {
        this.file = file;
    }

    /** Returns the root of each document, or throws {@link CommandException} with the file and the line. */
    static List<YamlNode> parse(String file, String text) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Source.MAX_BYTES)
                .setBufferSize(BUFFER_CHARS)
                .build();
        YamlParser parser = new YamlParser(file);
        try {
            new Parse(settings).parseString(text).forEach(parser::take);
            return parser.documents;
        } catch (MarkedYamlEngineException e) {
            String context = e.getContext() == null || e.getContext().isEmpty() ? "" : e.getContext() + ": ";
            throw error(file, line(e.getProblemMark()), "invalid YAML: " + context + e.getProblem());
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

    /** Returns the error for a line, which is 0 if it is unknown. */
    static CommandException error(String file, int line, String problem) {
        return new CommandException(file + (line == 0 ? "" : ":" + line) + ": " + Escapes.line(problem));
    }

    private void take(Event event) {
        int line = line(event.getStartMark());
        if (event instanceof ScalarEvent scalar) {
            define(scalar, scalar.getTag(), new YamlNode.Scalar(line, shared(scalar.getValue()), scalar.isPlain()));
        } else if (event instanceof CollectionStartEvent start) {
            if (open.size() == MAX_DEPTH) {
                throw error(file, line, "values are nested more than " + MAX_DEPTH + " deep");
            }
            ArrayList<YamlNode> children = new ArrayList<>();
            boolean isMapping = start instanceof MappingStartEvent;
            define(
                    start,
                    start.getTag(),
                    isMapping ? new YamlNode.Mapping(line, children) : new YamlNode.Sequence(line, children));
            open.push(children);
        } else if (event instanceof CollectionEndEvent) {
            open.pop().trimToSize();
        } else if (event instanceof AliasEvent alias) {
            add(anchored(alias.getAlias().getValue(), line), line);
        } else if (event instanceof DocumentEndEvent) {
            anchors.clear();
        }
    }

    private void define(NodeEvent event, Optional<String> tag, YamlNode node) {
        if (tag.isPresent()) {
            throw error(file, node.line(), "tags are not supported; quote a value that starts with !");
        }
        event.getAnchor().ifPresent(anchor -> {
            anchors.put(anchor.getValue(), node);
            values++;
        });
        add(node, node.line());
    }

    private YamlNode anchored(String name, int line) {
        YamlNode node = anchors.get(name);
        if (node == null) {
            throw error(file, line, "invalid YAML: found undefined alias " + name);
        }
        if (!(node instanceof YamlNode.Scalar) && ++aliases > MAX_ALIASES) {
            throw error(file, line, "the file has more than " + MAX_ALIASES + " aliases; split it into several files");
        }
        return node;
    }

    private void add(YamlNode node, int line) {
        if (++values > MAX_VALUES) {
            throw error(file, line, "the file has more than " + MAX_VALUES + " values; split it into several files");
        }
        (open.isEmpty() ? documents : open.element()).add(node);
    }

    private String shared(String text) {
        return sharedTexts.size() < MAX_SHARED_TEXTS
                ? sharedTexts.computeIfAbsent(text, first -> first)
                : sharedTexts.getOrDefault(text, text);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(at -> at.getLine() + 1).orElse(0);
    }
}
