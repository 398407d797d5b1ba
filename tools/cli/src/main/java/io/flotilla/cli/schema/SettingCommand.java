package io.flotilla.cli.schema;

import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.schemas.client.RegistryClient;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code flotilla schema compatibility} and {@code mode} share. */
abstract class SettingCommand extends RegistryCommand {
    @Parameters(
            paramLabel = "SUBJECT",
            arity = "0..1",
            description = "A subject, or :.CONTEXT: for a context (default: the whole registry).")
    private @Nullable String subject;

    @Option(names = "--unset", description = "Remove the setting, so that the default applies.")
    boolean unset;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Command(name = "compatibility", description = "Show or set which changes a subject admits.")
    static final class Compatibility extends SettingCommand {
        enum Level {
            BACKWARD,
            BACKWARD_TRANSITIVE,
            FORWARD,
            FORWARD_TRANSITIVE,
            FULL,
            FULL_TRANSITIVE,
            NONE
        }

        @Option(names = "--set", paramLabel = "LEVEL", description = "One of ${COMPLETION-CANDIDATES}.")
        private @Nullable Level level;

        @Override
        public Integer call() {
            String scope = scope();
            RegistryClient registry = connect();
            if (level != null || unset) {
                registry.setCompatibility(scope, level == null ? null : level.name());
            }
            return print(registry.compatibility(scope));
        }
    }

    @Command(name = "mode", description = "Show or set whether a subject takes new schemas.")
    static final class Mode extends SettingCommand {
        enum Value {
            READWRITE,
            READONLY,
            READONLY_OVERRIDE,
            IMPORT
        }

        @Option(names = "--set", paramLabel = "MODE", description = "One of ${COMPLETION-CANDIDATES}.")
        private @Nullable Value mode;

        @Option(names = "--force", description = "Allow IMPORT although there are schemas.")
        private boolean force;

        @Override
        public Integer call() {
            String scope = scope();
            RegistryClient registry = connect();
            if (mode != null || unset) {
                // The whole registry always has a mode.
                registry.setMode(
                        scope, mode != null ? mode.name() : scope.isEmpty() ? Value.READWRITE.name() : null, force);
            }
            return print(registry.mode(scope));
        }
    }

    final String scope() {
        requireName(subject);
        new Usage(spec).requireAtMostOne("--set", "--unset");
        return Objects.requireNonNullElse(subject, "");
    }

    final int print(String value) {
        out().println(json ? Json.of(Json.object("subject", subject, spec.name(), value)) : Escapes.line(value));
        return 0;
    }
}
