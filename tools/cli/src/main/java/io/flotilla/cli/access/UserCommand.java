package io.flotilla.cli.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.local.Credentials;
import io.flotilla.cli.local.PropertyFiles;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Users;
import io.flotilla.client.clients.ConnectedClients;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.sasl.ScramMechanism;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla user}. */
@NullMarked
@Command(
        name = "user",
        description = "List, create, import and delete SCRAM users.",
        subcommands = UserImportCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class UserCommand implements Runnable {
    final InputStream in;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    enum Format {
        JAVA,
        LIBRDKAFKA
    }

    enum Connections {
        CLOSE,
        KEEP
    }

    public UserCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: list, create, import or delete.");
    }

    @Command(name = "list", description = "List the users and their mechanisms.")
    void list(@Mixin BootstrapOption cluster, @Option(names = "--json", description = Json.HELP) boolean json) {
        try (KafkaClient client = cluster.connect()) {
            Listing listing = new Listing("user", "mechanisms");
            new Users(client)
                    .list()
                    .forEach((name, mechanisms) -> listing.row(
                            name,
                            mechanisms.stream()
                                    .map(ScramMechanism::mechanismName)
                                    .toList()));
            listing.print(spec.commandLine().getOut(), json);
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a user for SCRAM-SHA-256 and SCRAM-SHA-512.",
                "The password comes from --password-file, else it is generated if you give --out, else it is the first line of"
                        + " the standard input. A terminal does not show it."
            })
    void create(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "USER", description = "The user's name.") String name,
            @Option(names = "--password-file", paramLabel = "FILE", description = "Its first line is the password.")
                    @Nullable
                    Path passwordFile,
            @Option(
                            names = "--out",
                            paramLabel = "FILE",
                            description = "Write the user's client properties to this file, readable only by you.")
                    @Nullable
                    Path out,
            @Option(
                            names = "--format",
                            paramLabel = "FORMAT",
                            defaultValue = "JAVA",
                            description =
                                    "The client that reads --out: java (the default) or librdkafka, as in kcat -F."
                                            + " For librdkafka, the certificate authorities go to FILE.ca.pem.")
                    Format format,
            @Option(names = "--replace", description = "Change the password if the user exists; overwrite --out.")
                    boolean replace,
            @Option(
                            names = "--connections",
                            paramLabel = "ACTION",
                            description =
                                    "What --replace does with the user's open connections: close them after a leak,"
                                            + " or keep them during a rotation. Required while there are some.")
                    @Nullable
                    Connections connections)
            throws IOException {
        if (connections != null && !replace) {
            throw usage("--connections needs --replace.");
        }
        if (out != null) {
            checkWritable(out, replace);
        }
        if (format == Format.LIBRDKAFKA) {
            if (out == null) {
                throw usage("--format needs --out.");
            }
            checkWritable(LibrdkafkaFile.authoritiesFile(out), replace);
        }
        String password = out != null && passwordFile == null ? Credentials.randomSecret() : password(passwordFile);
        Map<String, String> properties = out == null ? new HashMap<>() : cluster.propertiesFor(name, password);
        LibrdkafkaFile librdkafka =
                out != null && format == Format.LIBRDKAFKA ? new LibrdkafkaFile(out, properties, name, password) : null;
        try (KafkaClient client = cluster.connect()) {
            Users users = new Users(client);
            boolean exists = ClientException.beforeAlteringCluster(users::list).containsKey(name);
            if (exists && !replace) {
                throw new CommandException("user " + name + " exists; to change the password, add --replace");
            }
            if (exists && connections == null) {
                requireNoConnections(client, name);
            }
            if (out != null) {
                properties.putAll(cluster.registryProperties(client));
            }
            if (exists && connections == Connections.CLOSE) {
                users.setPasswordAndCloseConnections(name, password);
                spec.commandLine().getErr().println("Brokers close the user's connections within a minute.");
            } else {
                users.setPassword(name, password);
            }
            spec.commandLine().getOut().println((exists ? "Changed the password of user " : "Created user ") + name);
        }
        if (out != null) {
            if (librdkafka != null) {
                librdkafka.write();
            } else {
                PropertyFiles.writePrivate(out, PropertyFiles.ofClient(properties));
            }
            spec.commandLine().getOut().println("Wrote the user's client properties to " + out);
        }
    }

    @Command(name = "delete", description = "Delete a user, and close its connections. Its ACLs and quotas remain.")
    void delete(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "USER", description = "The user's name.") String name) {
        try (KafkaClient client = cluster.connect()) {
            if (!new Users(client).delete(name)) {
                throw new CommandException("there is no user " + name + "; `flotilla user list` shows all users");
            }
            spec.commandLine().getOut().println("Deleted user " + name);
            spec.commandLine()
                    .getErr()
                    .println("Brokers close the user's connections within a minute. Its ACLs and quotas remain.");
        }
    }

    private static void requireNoConnections(KafkaClient client, String name) {
        if (client.retrying(() -> ClusterFormat.isFlotilla(client)) && new ConnectedClients(client).mayInclude(name)) {
            throw new CommandException(
                    "user " + name + " has open connections, which outlast a new password. Close them?"
                            + " Add `--connections close` if the password has leaked, or `--connections keep` to rotate it."
                            + " Nothing has changed.");
        }
    }

    /** Runs before the user is created, because a generated password exists nowhere but in this file. */
    private void checkWritable(Path out, boolean replace) {
        Path directory = out.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || (Files.exists(out) && !Files.isRegularFile(out))) {
            throw usage("--out: cannot write a file at " + out);
        }
        if (Files.exists(out) && !replace) {
            throw usage("--out: " + out + " exists; choose another file, or add --replace");
        }
    }

    private String password(@Nullable Path file) throws IOException {
        Console console = System.console();
        String password;
        if (file != null) {
            try (BufferedReader reader = Files.newBufferedReader(file)) {
                password = reader.readLine();
            } catch (CharacterCodingException e) {
                throw usage("--password-file: " + file + " is not UTF-8; save it as UTF-8");
            }
        } else if (console != null && console.isTerminal()) {
            char[] typed = console.readPassword("Password: ");
            password = typed == null ? null : new String(typed);
        } else {
            password = new BufferedReader(new InputStreamReader(in, UTF_8)).readLine();
        }
        // Editors and PowerShell put a byte order mark first, which nobody could type at a login.
        password = password == null ? "" : password.replaceFirst("^\\ufeff", "");
        if (password.isEmpty()) {
            throw usage("The password is empty. Give it on the standard input or with --password-file, or let --out"
                    + " generate one.");
        }
        return password;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine().getSubcommands().get("create"), message);
    }
}
