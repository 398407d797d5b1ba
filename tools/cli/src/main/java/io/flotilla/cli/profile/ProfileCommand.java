package io.flotilla.cli.profile;

import io.flotilla.broker.oauth.OAuthProperties;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.Environment;
import io.flotilla.cli.options.Profiles;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.UrlSecrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla profile}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "profile",
        description = "Keep the addresses and credentials of clusters under names.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = ProfileCreateCommand.class)
public final class ProfileCommand implements Runnable {
    private static final String NAME = "The profile's name.";
    private static final String OPTIONAL_NAME = "Its name (default: the current profile).";

    /** The properties whose values are known to be no secret. */
    private static final Pattern PUBLIC = Pattern.compile(
            "bootstrap\\.servers|security\\.protocol|sasl\\.mechanism|enable\\.ssl\\.certificate\\.verification"
                    + "|sasl\\.kerberos\\.service\\.name|schema\\.registry\\.url|.*\\.(location|type|algorithm|credentials\\.source)");

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Say what to do: create, use, login, logout, list, show or delete.");
    }

    @Command(name = "use", description = "Select the profile for commands that are given no other cluster.")
    void use(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = NAME) @Nullable String name,
            @Option(names = "--none", description = "Select no profile.") boolean none)
            throws IOException {
        Usage.of(spec, "use").require(none == (name == null), "Give either a profile's name or --none.");
        if (name == null) {
            profiles().selectNone();
            out().println("No profile is selected");
            return;
        }
        profiles().select(name);
        out().println("Selected profile " + name);
        Stream.of("FLOTILLA_BOOTSTRAP", "FLOTILLA_COMMAND_CONFIG", Profiles.VARIABLE)
                .filter(variable -> !Environment.of(spec).variable(variable).isEmpty())
                .forEach(variable -> warn(variable + " is set, and wins over it"));
    }

    @Command(name = "login", description = "Log in at a profile's OAuth issuer, with a browser on any machine.")
    void login(@Parameters(paramLabel = "NAME", arity = "0..1", description = OPTIONAL_NAME) @Nullable String name)
            throws InterruptedException {
        String chosen = orCurrent(name);
        CommandConfig profile = profiles().read(chosen);
        profile.personalLogin(this::warn).logIn(spec.commandLine().getErr()::println);
        out().println("Logged in to profile " + chosen);
        String bootstrap = profile.properties().get(CommandConfig.BOOTSTRAP);
        KafkaClient.connect(bootstrap, profile.security(this::warn), ConnectionOptions.TIMEOUT_MS, failure -> false)
                .close();
        out().println("The cluster accepts the token");
    }

    @Command(name = "logout", description = "Delete a profile's tokens, and revoke its refresh token.")
    void logout(@Parameters(paramLabel = "NAME", arity = "0..1", description = OPTIONAL_NAME) @Nullable String name) {
        String chosen = orCurrent(name);
        profiles().read(chosen).personalLogin(this::warn).logOut(this::warn);
        out().println("Logged out of profile " + chosen);
    }

    @Command(name = "list", description = "List the profiles.")
    void list(@Option(names = "--json", description = Json.HELP) boolean json) throws IOException {
        Profiles profiles = profiles();
        Listing listing = new Listing("profile", "current", "bootstrap", "registry");
        for (String name : profiles.names()) {
            Map<String, String> shown = withoutSecrets(profiles.file(name));
            boolean current = name.equals(profiles.current());
            listing.row(
                    name,
                    json ? current : current ? "yes" : "no",
                    shown.get(CommandConfig.BOOTSTRAP),
                    shown.get(CommandConfig.REGISTRY));
        }
        listing.print(out(), json);
    }

    @Command(name = "show", description = "Show a profile's properties, without its secrets.")
    void show(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = OPTIONAL_NAME) @Nullable String name,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        Profiles profiles = profiles();
        String chosen = orCurrent(name);
        profiles.requireExists(chosen);
        Map<String, String> shown = withoutSecrets(profiles.file(chosen));
        if (json) {
            out().println(Json.of(Json.object("profile", chosen, "file", profiles.file(chosen), "properties", shown)));
            return;
        }
        out().println("Profile " + chosen + " in " + profiles.file(chosen));
        shown.forEach((key, value) -> out().println("  " + key + "=" + value));
    }

    @Command(name = "delete", description = "Delete a profile.")
    void delete(@Parameters(paramLabel = "NAME", description = NAME) String name) throws IOException {
        boolean selected = profiles().selected().equals(name);
        profiles().logOut(name, this::warn);
        profiles().delete(name);
        out().println("Deleted profile " + name + (selected ? "; no profile is selected now" : ""));
    }

    private static Map<String, String> withoutSecrets(Path file) {
        Map<String, String> shown = new TreeMap<>();
        // A URL may start with a user and a password.
        CommandConfig.unresolvedProperties(file)
                .forEach((name, value) -> shown.put(
                        name,
                        PUBLIC.matcher(name).matches() || OAuthProperties.isPublic(name)
                                ? UrlSecrets.hide(value.replaceFirst("(?s)^(\\w+://)?.*@", "$1[hidden]@"))
                                : "[hidden]"));
        return shown;
    }

    private String orCurrent(@Nullable String name) {
        String chosen = name == null ? profiles().current() : name;
        if (name == null && chosen.isEmpty()) {
            throw new CommandException("no profile is selected; name one, or see `flotilla profile list`");
        }
        return chosen;
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("warning: " + warning);
    }

    private Profiles profiles() {
        return new Profiles(Environment.of(spec));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
