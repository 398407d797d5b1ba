package io.flotilla.cli.output;

import java.io.PrintWriter;
import java.io.Writer;
import org.jspecify.annotations.NullMarked;

/** What commands print through when a terminal shows the stream: it applies {@link Escapes#text} to everything. */
@NullMarked
public final class TerminalWriter extends PrintWriter {
    private final PrintWriter terminal;

    public TerminalWriter(PrintWriter terminal) {
        super(new Escaping(terminal), true);
        this.terminal = terminal;
    }

    /** Returns the way around the escaping, for the command's own colours and cursor movements. */
    public static PrintWriter unescaped(PrintWriter out) {
        PrintWriter document = HumanWriter.forDocument(out);
        return document instanceof TerminalWriter escaping ? escaping.terminal : document;
    }

    /** Returns whether a terminal shows what a command prints through this writer. */
    public static boolean isBehind(PrintWriter out) {
        return HumanWriter.forDocument(out) instanceof TerminalWriter;
    }

    @Override
    public boolean checkError() {
        return terminal.checkError();
    }

    private static final class Escaping extends Writer {
        private final PrintWriter terminal;

        Escaping(PrintWriter terminal) {
            this.terminal = terminal;
        }

        @Override
        public void write(char[] chars, int offset, int length) {
            terminal.write(Escapes.text(new String(chars, offset, length)));
        }

        @Override
        public void flush() {
            terminal.flush();
        }

        @Override
        public void close() {
            terminal.close();
        }
    }
}
