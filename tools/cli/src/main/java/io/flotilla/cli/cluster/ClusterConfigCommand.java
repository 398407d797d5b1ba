package io.flotilla.cli.cluster;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.BrokerConfigs;
import io.flotilla.client.admin.BrokerConfigs.Setting;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.RetentionLoss;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster config}: the properties of running brokers. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "config",
        description = "Show and change the properties of running brokers.",
        synopsisSubcommandLabel = "COMMAND")
final class ClusterConfigCommand implements Runnable {
    private static final int CHECK_TIMEOUT_MS = 3_000;
    private static final String ONE_BROKER = "Change only this broker's own value, which wins over the cluster's.";

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: get, set or unset.");
    }

    @Command(
            name = "get",
            description =
                    "Show a broker's effective properties and where they come from. Without names: those that are set.")
    void get(
            @Mixin ConnectionOptions cluster,
            @Parameters(arity = "0..*", paramLabel = "NAME", description = "The properties.") @Nullable
                    List<String> names,
            @Option(
                            names = "--broker",
                            paramLabel = "ID",
                            description = "The broker (default: the lowest id that is up).")
                    @Nullable
                    Integer broker,
            @Option(names = "--all", description = "Show defaults too.") boolean all,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        List<Setting> settings;
        try (KafkaClient client = parent.connect(cluster)) {
            BrokerConfigs configs = new BrokerConfigs(client);
            settings = configs.describe(broker == null ? configs.brokers().get(0) : broker);
        }
        List<Setting> shown = names == null
                ? settings.stream()
                        .filter(setting -> all || setting.source() != BrokerConfigs.Source.DEFAULT)
                        .toList()
                : names.stream().map(name -> find(settings, name)).toList();
        if (json) {
            out().println(Json.of(
                    shown.stream().map(ClusterConfigCommand::fields).toList()));
            return;
        }
        Table table = new Table("NAME", "SOURCE", "CHANGEABLE", "VALUE");
        shown.forEach(setting -> table.row(
                setting.name(),
                Json.name(setting.source()),
                isChangeable(setting) ? "yes" : "no",
                setting.secret() ? "[hidden]" : Objects.requireNonNullElse(setting.value(), "-")));
        table.print(out());
    }

    private Setting find(List<Setting> settings, String name) {
        return settings.stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst()
                .orElseThrow(() -> {
                    String nearest = BrokerSettings.nearest(name);
                    return new ParameterException(
                            subcommand("get").commandLine(),
                            "There is no property " + name
                                    + (nearest == null ? "; --all lists them." : "; did you mean " + nearest + "?"));
                });
    }

    private static boolean isChangeable(Setting setting) {
        return setting.changeable() && SettingScope.BROKER.takesEffect(setting.name());
    }

    private static Map<String, Object> fields(Setting setting) {
        return Json.object(
                "name", setting.name(),
                "value", setting.value(),
                "source", Json.name(setting.source()),
                "changeable", isChangeable(setting),
                "secret", setting.secret());
    }

    @Command(
            name = "set",
            description = "Change properties on all brokers, without a restart. All of them change, or none.")
    void set(
            @Mixin ConnectionOptions cluster,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "NAME=VALUE",
                            description = "The new values; durations and sizes may have units, such as 7d or 1GiB.")
                    Map<String, String> values,
            @Option(names = "--broker", paramLabel = "ID", description = ONE_BROKER) @Nullable Integer broker,
            @Option(names = "--yes", description = Confirmation.HELP) boolean yes) {
        Map<String, String> plain = Usage.of(spec, "set").plain(values);
        try (KafkaClient client = parent.connect(cluster)) {
            alter(client, cluster, broker, new Configs.Change(plain, List.of()), yes);
            if (broker == null) {
                warnOfOwnValues(client, values.keySet());
            }
        }
        Usage.of(spec, "set").warnOfIgnored(SettingScope.BROKER, values.keySet());
        List<String> effective = values.keySet().stream()
                .filter(SettingScope.BROKER::takesEffect)
                .toList();
        if (!effective.isEmpty()) {
            out().println("Set " + String.join(", ", effective) + " for " + scope(broker));
        }
    }

    private static void alter(
            KafkaClient client,
            ConnectionOptions cluster,
            @Nullable Integer broker,
            Configs.Change change,
            boolean yes) {
        BrokerConfigs configs = new BrokerConfigs(client);
        configs.alter(broker, change, true);
        Preview preview = new RetentionLoss(client, TimeArgument.LOCAL).ofBrokers(broker, change);
        cluster.confirmation(client).require(preview, yes);
        configs.alter(broker, change, false);
    }

    /** The change is already made, so a broker that does not answer fails nothing. */
    private void warnOfOwnValues(KafkaClient client, Set<String> names) {
        PrintWriter err = spec.commandLine().getErr();
        client.setTimeoutMs(Math.min(client.timeoutMs(), CHECK_TIMEOUT_MS));
        try {
            new BrokerConfigs(client)
                    .describeAll()
                    .orWarn("the check for brokers' own values")
                    .forEach((broker, settings) -> settings.stream()
                            .filter(setting ->
                                    setting.source() == BrokerConfigs.Source.BROKER && names.contains(setting.name()))
                            .forEach(setting -> err.printf(
                                    "warning: %s has no effect on broker %d, which has its own value; unset that with --broker %d%n",
                                    setting.name(), broker, broker)));
        } catch (ClientException e) {
            err.println("warning: could not check whether a broker's own value wins: " + e.getMessage());
        }
    }

    @Command(name = "unset", description = "Undo `set`: the properties file or the default applies again.")
    void unset(
            @Mixin ConnectionOptions cluster,
            @Parameters(arity = "1..*", paramLabel = "NAME", description = "The properties.") List<String> names,
            @Option(names = "--broker", paramLabel = "ID", description = ONE_BROKER) @Nullable Integer broker,
            @Option(names = "--yes", description = Confirmation.HELP) boolean yes) {
        try (KafkaClient client = parent.connect(cluster)) {
            alter(client, cluster, broker, new Configs.Change(Map.of(), names), yes);
        }
        List<String> known = Usage.of(spec, "unset").warnOfUnknown(SettingScope.BROKER, names);
        if (!known.isEmpty()) {
            out().println("Unset " + String.join(", ", known) + " for " + scope(broker));
        }
    }

    private static String scope(@Nullable Integer broker) {
        return broker == null ? "all brokers" : "broker " + broker;
    }

    private CommandSpec subcommand(String name) {
        return Usage.of(spec, name).command();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
