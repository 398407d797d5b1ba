package io.flotilla.cli.schema;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.RegistryOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.schemas.client.RegistryClient;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What all commands under {@code flotilla schema} share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class RegistryCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RegistryOptions registry;

    final RegistryClient connect() {
        return registry.connect(cluster);
    }

    final Confirmation confirmation() {
        return registry.confirmation(cluster);
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** An empty name, as from an unset shell variable, would address the whole registry. */
    final void requireName(@Nullable String subject) {
        new Usage(spec).require(subject == null || !subject.isBlank(), "SUBJECT must not be empty");
    }
}
