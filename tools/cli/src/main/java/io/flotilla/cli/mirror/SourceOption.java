package io.flotilla.cli.mirror;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The source cluster and its topics, for the commands that read them. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class SourceOption {
    /** Longer than a broker waits for a source, so that its explanation arrives. */
    static final long TIMEOUT_MS = 30_000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--source", paramLabel = "HOST:PORT,...", description = "Brokers of the source cluster.")
    private @Nullable String address;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description = "A Java or librdkafka client's properties, for TLS and SASL at the source.")
    private @Nullable Path config;

    @Option(names = "--topics", paramLabel = "REGEX", description = "Only topics whose whole name matches.")
    private @Nullable String topics;

    boolean isGiven() {
        return address != null || config != null;
    }

    String topicPattern() {
        return topics == null ? ".*" : topics;
    }

    Predicate<String> topics() {
        return matcher("--topics", topicPattern());
    }

    /** Returns why a broker would not start with the client file as a link's. The lines quote no secret. */
    List<String> problemsAsLink() {
        // A pipe can be read only once.
        if (config == null || address == null || !Files.isRegularFile(config)) {
            return List.of();
        }
        try {
            BrokerConfig.of(Map.of(
                    "node.id",
                    "1",
                    "mirror.link.NAME.bootstrap.servers",
                    address,
                    "mirror.link.NAME.client.config",
                    config.toString()));
            return List.of();
        } catch (ConfigException e) {
            return e.problems();
        }
    }

    Predicate<String> matcher(String option, String regex) {
        try {
            return Pattern.compile(regex)::matches;
        } catch (PatternSyntaxException e) {
            throw new ParameterException(
                    spec.commandLine(), option + " is not a valid regular expression: " + e.getDescription());
        }
    }

    KafkaClient connect() {
        if (address == null) {
            throw new ParameterException(spec.commandLine(), "Name the source's brokers with --source HOST:PORT.");
        }
        ClientSecurity security = config == null
                ? ClientSecurity.PLAINTEXT
                : new CommandConfig(config)
                        .security(warning -> spec.commandLine().getErr().println("warning: " + warning));
        try {
            return admitted(KafkaClient.connect(address, security, TIMEOUT_MS, failure -> false));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--source: " + aboutSource(e));
        } catch (ClientException e) {
            throw ClientException.fatal("the source: " + aboutSource(e));
        }
    }

    /** A missing login shows only at the first request. */
    private KafkaClient admitted(KafkaClient client) {
        Set<String> warned = new HashSet<>();
        client.brokers().onMissingPart(warning -> {
            if (warned.add(warning)) {
                spec.commandLine().getErr().println("warning: the source's " + warning);
            }
        });
        try {
            client.retrying(() -> client.metadata(List.of(), false));
            return client;
        } catch (ClientException e) {
            client.close();
            throw e;
        }
    }

    /** The client's hints name the options of a Flotilla cluster. */
    private static String aboutSource(RuntimeException failure) {
        return String.valueOf(failure.getMessage())
                .replace("--command-config", "--source-config")
                .replaceFirst("\nis the cluster running.*", "; check --source");
    }
}
