package io.flotilla.cli;

import io.flotilla.testing.NoLeaks;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.extension.ExtendWith;

/** The command as a user meets it: arguments in; exit code, output and messages out. */
@ExtendWith(NoLeaks.class)
public abstract class CommandFixture {
    public final ByteArrayOutputStream out = new ByteArrayOutputStream();
    public final ByteArrayOutputStream err = new ByteArrayOutputStream();

    /** Runs a command; returns its exit code. */
    public final int flotilla(String... arguments) {
        return Flotilla.run(InputStream.nullInputStream(), out, err, arguments);
    }

    public final String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public final String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
