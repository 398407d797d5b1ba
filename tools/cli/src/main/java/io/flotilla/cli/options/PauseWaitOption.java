package io.flotilla.cli.options;

import io.flotilla.client.groups.GroupPause;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** How long a command waits for a group's members to stop reading. */
@NullMarked
public final class PauseWaitOption {
    /** Longer than the default of max.poll.interval.ms, after which a stuck member loses its partitions. */
    @Option(
            names = "--wait",
            converter = DurationArgument.Seconds.class,
            paramLabel = "SECONDS",
            description = "How long to wait for the members to stop reading (default: 360).")
    private int seconds = 360;

    public GroupPause.Wait toWait(CommandSpec spec) {
        new Usage(spec).require(seconds > 0, "--wait must be 1 or more");
        return new GroupPause.Wait(
                Duration.ofSeconds(seconds), spec.commandLine().getErr()::println);
    }
}
