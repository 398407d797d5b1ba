package io.flotilla.cli.clients;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.clients.Client;
import io.flotilla.client.clients.ConnectedClients;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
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
import picocli.CommandLine.Spec;

/** {@code flotilla client}. */
@Command(
        name = "client",
        description = "List connected clients, and subscribe to their metrics.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = SubscriptionCommand.class)
public final class ClientCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: list or subscription.");
    }

    @Command(
            name = "list",
            description = "List the clients of all brokers, with the traffic of their open connections.")
    void list(
            @Mixin BootstrapOption cluster,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description =
                                    "Only clients with this text in their id, user, address, software or version.")
                    @Nullable
                    String search,
            @Option(names = "--json", description = "Print JSON, for programs.") boolean json) {
        ConnectedClients.Found<Client> found;
        try (KafkaClient client = cluster.connect()) {
            found = new ConnectedClients(client).list(search == null ? "" : search);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(
                    Json.of(found.items().stream().map(ClientCommand::fields).toList()));
        } else {
            table(found.items()).print(out);
        }
        PrintWriter err = spec.commandLine().getErr();
        if (found.truncated()) {
            err.println("A broker listed only its busiest clients. Narrow the list with --search.");
        }
    }

    private static Table table(List<Client> clients) {
        Table table = new Table(
                "CLIENT-ID", "USER", "ADDRESS", "SOFTWARE", "VERSION", "CONNECTIONS", "SENT", "RECEIVED", "METRICS");
        for (Client client : clients) {
            Client.Names names = client.names();
            table.row(
                    orDash(names.clientId()),
                    names.user(),
                    names.address(),
                    orDash(names.software()),
                    orDash(names.version()),
                    client.connections(),
                    Amounts.bytes(client.sentBytes()),
                    Amounts.bytes(client.receivedBytes()),
                    client.pushesMetrics() ? "yes" : "no");
        }
        return table;
    }

    private static String orDash(String name) {
        return name.isEmpty() ? "-" : name;
    }

    private static Map<String, Object> fields(Client client) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("clientId", client.names().clientId());
        fields.put("user", client.names().user());
        fields.put("address", client.names().address());
        fields.put("software", client.names().software());
        fields.put("version", client.names().version());
        fields.put("brokers", client.brokers());
        fields.put("connections", client.connections());
        fields.put("ageMs", client.ageMs());
        fields.put("idleMs", client.idleMs());
        fields.put("requests", client.requests());
        fields.put("sentBytes", client.sentBytes());
        fields.put("receivedBytes", client.receivedBytes());
        fields.put("pushesMetrics", client.pushesMetrics());
        return fields;
    }
}
