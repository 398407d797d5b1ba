package io.flotilla.cli.output;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The standard output, which remembers that something could not be written: the {@link java.io.PrintWriter} above it says nothing
 * of that.
 */
public final class Output extends OutputStream {
    /** How the system says that nobody reads a pipe any more; {@code bin/flotilla} sees to it that it says so in English. */
    private static final String CLOSED_PIPE = "Broken pipe";

    private final OutputStream out;
    private volatile IOException failure;

    public Output(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Whether something could not be written. */
    public boolean failed() {
        return failure != null;
    }

    /** Why something could not be written that was wanted; null also when whoever read the output, such as head, has enough. */
    public String problem() {
        return failure == null || CLOSED_PIPE.equals(failure.getMessage()) ? null : failure.getMessage();
    }
}
