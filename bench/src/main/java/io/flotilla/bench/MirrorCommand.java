package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code flotilla bench mirror}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "mirror",
        description = {
            "Copy a Kafka topic to Flotilla with a mirror link and with MirrorMaker 2, and compare rate, CPU and lag.",
            "",
            "The full size is 2 GB, and a minute of steady load for each. --systems names the target."
        })
public final class MirrorCommand implements Callable<Integer> {
    /** Three replicas on each side, at scale 1. */
    private static final double MOST_GB = 14;

    @Spec
    private CommandSpec spec;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Override
    public Integer call() throws IOException {
        common.check();
        List<SystemUnderTest> systems = common.systems(SystemUnderTest.FLOTILLA.option());
        if (systems.size() != 1 || !systems.get(0).isFlotilla()) {
            throw common.refuse("--systems: must be one kind of Flotilla; the source is always Kafka");
        }
        if (common.secure()) {
            throw common.refuse("--secure: this benchmark speaks only plaintext");
        }
        common.requireFree(MOST_GB * common.scale());
        return Session.run(common, spec.commandLine().getErr(), session -> {
            new MirrorRun(session, common, systems.get(0))
                    .run(spec.commandLine().getOut());
            return 0;
        });
    }
}
