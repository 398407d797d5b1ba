package io.flotilla.cli.options;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The cluster a command talks to; mixed into every command that does. */
@NullMarked
public final class BootstrapOption extends ConnectionOptions {
    @Option(
            names = Target.DIR,
            paramLabel = "DIR",
            description = "Connect to the local cluster in this directory; to a secured one as its super user.")
    @Override
    public void setDir(@Nullable Path dir) {
        super.setDir(dir);
    }
}
