package io.flotilla.cli;

import io.flotilla.client.ClientException;
import io.flotilla.client.KafkaClient;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The cluster a command talks to; mixed into every command that does. Kafka's name for the option works as well. */
final class BootstrapOption {
    private static final long TIMEOUT_MS = 15_000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-b", "--bootstrap", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:FLOTILLA_BOOTSTRAP:-127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094}",
            description = {
                "Brokers to connect to; the first that answers tells of the others.",
                "(default: the environment's FLOTILLA_BOOTSTRAP, else 127.0.0.1:9092, 9093 and 9094)"
            })
    private String bootstrap;

    KafkaClient connect() {
        return connect(failure -> false);
    }

    /** @param patience as {@link KafkaClient#connect(String, long, Predicate)} takes it */
    KafkaClient connect(Predicate<ClientException> patience) {
        try {
            return KafkaClient.connect(bootstrap, TIMEOUT_MS, patience);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--bootstrap: " + e.getMessage());
        }
    }
}
