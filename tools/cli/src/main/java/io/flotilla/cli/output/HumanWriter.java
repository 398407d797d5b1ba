package io.flotilla.cli.output;

import java.io.PrintWriter;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What commands print text for people through, on a terminal or not. Only {@code println} and a format's {@code %n} end a line. It applies
 * {@link Escapes#line} to all else that is printed, so no name or setting can forge a line, whichever command shows it.
 */
@NullMarked
public final class HumanWriter extends PrintWriter {
    private final PrintWriter document;

    private final UnaryOperator<String> hints;

    public HumanWriter(PrintWriter document) {
        this(document, UnaryOperator.identity());
    }

    /** @param hints completes the commands that a text suggests */
    public HumanWriter(PrintWriter document, UnaryOperator<String> hints) {
        super(document, true);
        this.hints = hints;
        this.document = document;
    }

    /** Returns the writer for a document that has its own lines and quoting, such as YAML or a schema. */
    public static PrintWriter forDocument(PrintWriter out) {
        return out instanceof HumanWriter human ? human.document : out;
    }

    /** Prints a line of names or other data, in which nothing is a suggested command. */
    public static void printData(PrintWriter out, String line) {
        out.write(out instanceof HumanWriter ? Escapes.line(line) : line);
        out.println();
    }

    @Override
    public void print(@Nullable String text) {
        super.print(Escapes.line(hints.apply(String.valueOf(text))));
    }

    @Override
    public void print(@Nullable Object value) {
        print(String.valueOf(value));
    }

    @Override
    public PrintWriter format(String format, @Nullable Object... arguments) {
        return format(Locale.getDefault(Locale.Category.FORMAT), format, arguments);
    }

    @Override
    public PrintWriter format(Locale locale, String format, @Nullable Object... arguments) {
        Object[] escaped = Arrays.stream(arguments).map(HumanWriter::escaped).toArray();
        document.format("%s", hints.apply(String.format(locale, format, escaped)));
        return this;
    }

    /** Leaves the types that have their own conversions. */
    private static Object escaped(@Nullable Object argument) {
        return argument instanceof Number || argument instanceof Boolean || argument instanceof TemporalAccessor
                ? argument
                : Escapes.line(String.valueOf(argument));
    }
}
