package io.flotilla.cli.clients;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.DurationArgument;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.clients.Subscriptions;
import io.flotilla.client.clients.Subscriptions.Subscription;
import io.flotilla.client.connection.KafkaClient;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla client subscription}. */
@Command(
        name = "subscription",
        description = "Create, list and delete subscriptions to clients' metrics.",
        synopsisSubcommandLabel = "COMMAND")
final class SubscriptionCommand implements Runnable {
    private static final String NAME = "The subscription's name.";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: create, list or delete.");
    }

    @Command(name = "create", description = "Ask clients to push metrics, which brokers then serve at /metrics.")
    void create(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--metrics",
                            paramLabel = "PREFIX",
                            split = ",",
                            required = true,
                            description = "Prefixes of metric names, or * for all.")
                    List<String> metrics,
            @Option(
                            names = "--interval-ms",
                            converter = DurationArgument.Millis.class,
                            paramLabel = "MS",
                            defaultValue = "60000",
                            description = "The time between two pushes. Default: ${DEFAULT-VALUE}.")
                    int intervalMs,
            @Option(
                            names = "--match",
                            paramLabel = "SELECTOR=PATTERN",
                            description =
                                    "Only clients that meet this condition, such as client_id=billing-.*. Repeat it for several.")
                    @Nullable
                    List<String> match) {
        try (KafkaClient client = cluster.connect()) {
            Subscriptions subscriptions = new Subscriptions(client);
            if (subscriptions.names().contains(name)) {
                throw new CommandException(
                        "subscription " + name + " already exists; delete it first, or choose another name");
            }
            subscriptions.put(new Subscription(name, metrics, intervalMs, match == null ? List.of() : match));
        }
        out().println("Created subscription " + name + ". Running clients notice it within five minutes.");
    }

    @Command(name = "list", description = "List the subscriptions.")
    void list(
            @Mixin BootstrapOption cluster,
            @Option(names = "--json", description = "Print JSON, for programs.") boolean json) {
        List<Subscription> all;
        try (KafkaClient client = cluster.connect()) {
            Subscriptions subscriptions = new Subscriptions(client);
            all = subscriptions.names().stream().map(subscriptions::describe).toList();
        }
        if (json) {
            out().println(Json.of(all.stream().map(SubscriptionCommand::fields).toList()));
            return;
        }
        Table table = new Table("NAME", "METRICS", "INTERVAL-MS", "MATCH");
        all.forEach(each -> table.row(each.name(), cell(each.metrics()), each.intervalMs(), cell(each.match())));
        table.print(out());
    }

    private static String cell(List<String> items) {
        return items.isEmpty() ? "-" : String.join(",", items);
    }

    private static Map<String, Object> fields(Subscription subscription) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", subscription.name());
        fields.put("metrics", subscription.metrics());
        fields.put("intervalMs", subscription.intervalMs());
        fields.put("match", subscription.match());
        return fields;
    }

    @Command(name = "delete", description = "Delete a subscription, and the series that only it asked for.")
    void delete(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        try (KafkaClient client = cluster.connect()) {
            Subscriptions subscriptions = new Subscriptions(client);
            if (!subscriptions.names().contains(name)) {
                throw new CommandException(
                        "subscription " + name + " does not exist; see `flotilla client subscription list`");
            }
            subscriptions.delete(name);
        }
        out().println("Deleted subscription " + name + ".");
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
