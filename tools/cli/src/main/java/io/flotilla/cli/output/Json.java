package io.flotilla.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.core.util.Separators.Spacing;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Writes JSON for other programs to read: maps, collections, strings, numbers, booleans and null. */
public final class Json {
    /** The description of every {@code --json} option. */
    public static final String HELP = "Print JSON, for programs.";

    private Json() {}

    /** Text that is JSON already. */
    public record Raw(String json) {}

    /** Builds an object from names and values in turn. It keeps their order, takes null values and can be added to. */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** The name of an enum constant in output: in lower case. */
    public static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** The value as text, indented, members in the map's order. */
    public static String of(Object value) {
        return Printer.INDENTED.print(value);
    }

    /** The value as text on one line. */
    public static String line(Object value) {
        return Printer.ONE_LINE.print(value);
    }

    /** A class of its own, so that a command that prints no JSON does not load Jackson. */
    private enum Printer {
        INDENTED(new DefaultIndenter("  ", "\n"), Spacing.NONE),
        ONE_LINE(DefaultPrettyPrinter.NopIndenter.instance, Spacing.AFTER);

        private static final JsonFactory FACTORY = new JsonFactoryBuilder()
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .build();

        private final DefaultPrettyPrinter layout;

        Printer(DefaultPrettyPrinter.Indenter indenter, Spacing comma) {
            Separators separators = new Separators("", ':', Spacing.AFTER, ',', comma, "", ',', comma, "");
            layout = new DefaultPrettyPrinter(separators)
                    .withObjectIndenter(indenter)
                    .withArrayIndenter(indenter);
        }

        String print(Object value) {
            StringWriter text = new StringWriter();
            try (JsonGenerator out = FACTORY.createGenerator(text)) {
                write(out.setPrettyPrinter(layout.createInstance()), value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return text.toString();
        }

        private static void write(JsonGenerator out, Object value) throws IOException {
            if (value instanceof Map<?, ?> map) {
                out.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    out.writeFieldName(String.valueOf(entry.getKey()));
                    write(out, entry.getValue());
                }
                out.writeEndObject();
            } else if (value instanceof Collection<?> items) {
                out.writeStartArray();
                for (Object item : items) {
                    write(out, item);
                }
                out.writeEndArray();
            } else if (value instanceof Raw raw) {
                out.writeRawValue(raw.json());
            } else if (value == null || value instanceof Number || value instanceof Boolean) {
                out.writeRawValue(String.valueOf(value));
            } else {
                out.writeString(value.toString());
            }
        }
    }
}
