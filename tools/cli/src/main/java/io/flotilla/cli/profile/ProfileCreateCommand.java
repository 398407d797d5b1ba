package io.flotilla.cli.profile;

import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.LibrdkafkaNames;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import io.flotilla.broker.oauth.OAuthProperties;
import io.flotilla.cli.local.Relocation;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Environment;
import io.flotilla.cli.options.Profiles;
import io.flotilla.cli.options.Target;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.schemas.client.RegistryUrls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla profile create}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(name = "create", description = "Create a profile, in a file that only you can read.")
final class ProfileCreateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "Its name: letters, digits, '.', '_' and '-'.")
    private String name;

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT,...",
            description = "The cluster's brokers (default: bootstrap.servers of --command-config).")
    private @Nullable String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "Copy a Java or librdkafka client's properties.")
    private @Nullable Path commandConfig;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Copy the address and the super user's properties of a local cluster.")
    private @Nullable Path dir;

    @Option(names = "--registry", paramLabel = "URL", description = "The schema registry (default: the cluster's own).")
    private @Nullable String registry;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "A client property; may be repeated. Other users can see a command line, so give secrets by"
                    + " --command-config.")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--force", description = "Replace a profile of this name.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        Map<String, String> properties = properties();
        check(properties);
        Profiles profiles = new Profiles(Environment.of(spec));
        if (!force && profiles.exists(name)) {
            throw new CommandException("the profile " + name + " exists; add --force to replace it");
        }
        profiles.logOut(name, this::warn);
        profiles.write(name, properties);
        spec.commandLine().getOut().println("Created profile " + name + " in " + profiles.file(name));
        if (!profiles.current().equals(name)) {
            spec.commandLine().getOut().println("Select it with: flotilla profile use " + name);
        }
        if (properties.containsKey(OAuthProperties.ISSUER)) {
            spec.commandLine().getOut().println("Log in with: flotilla profile login " + name);
        }
        return 0;
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("warning: " + warning);
    }

    private Map<String, String> properties() throws IOException {
        Usage usage = new Usage(spec);
        usage.requireAtMostOne("--dir", "--bootstrap");
        usage.requireAtMostOne("--dir", "--command-config");
        Map<String, Entry> entries = new TreeMap<>();
        BiConsumer<String, String> set = (key, value) -> entries.put(key, Entry.literal(key, value, "--set"));
        if (commandConfig != null) {
            entries.putAll(CommandConfig.entries(commandConfig));
        }
        if (dir != null) {
            Relocation.follow(dir);
            Target local = Target.local(dir);
            if (local.config() != null) {
                local.config().properties().forEach(set);
            }
            set.accept(CommandConfig.BOOTSTRAP, local.bootstrap());
        }
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            usage.require(parts.length == 2, "--set takes NAME=VALUE");
            set.accept(parts[0].strip(), parts[1]);
        }
        Map<String, String> properties = new TreeMap<>();
        LibrdkafkaNames.translate(entries, this::warn)
                .forEach((key, entry) -> properties.put(key, entry.value().strip()));
        if (bootstrap != null) {
            properties.put(CommandConfig.BOOTSTRAP, bootstrap);
        }
        if (registry != null) {
            properties.put(CommandConfig.REGISTRY, registry);
        }
        // Commands use the profile from any directory.
        properties.replaceAll(
                (key, value) -> key.endsWith(".location") && !value.isEmpty() && !ConfigProviders.hasReference(value)
                        ? Path.of(value).toAbsolutePath().toString()
                        : value);
        return properties;
    }

    private void check(Map<String, String> properties) {
        Usage usage = new Usage(spec);
        // A stray line of a file may be part of a secret, so this quotes none.
        usage.require(
                properties.entrySet().stream().allMatch(entry -> entry.getKey().matches("[A-Za-z][\\w.-]*")),
                "The name of a property may have only letters, digits, '.', '_' and '-'.");
        CommandConfig.misspellings(properties.keySet()).forEach(this::warn);
        String address = properties.getOrDefault(CommandConfig.BOOTSTRAP, "");
        usage.require(!address.isEmpty(), "Name the cluster's brokers with --bootstrap HOST:PORT.");
        try {
            // A profile keeps its references, and each command resolves them.
            if (!ConfigProviders.hasReference(address)) {
                KafkaClient.parseAddresses(
                        address,
                        !properties
                                .getOrDefault("security.protocol", "PLAINTEXT")
                                .equalsIgnoreCase("PLAINTEXT"));
            }
            String urls = properties.getOrDefault(CommandConfig.REGISTRY, "");
            if (!urls.isEmpty() && !ConfigProviders.hasReference(urls)) {
                RegistryUrls.parse(urls);
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
        }
    }
}
