package io.flotilla.cli.access;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.Quotas;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla quota}. */
@NullMarked
@Command(name = "quota", description = "List, create and delete client quotas.", synopsisSubcommandLabel = "COMMAND")
public final class QuotaCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** The options that say whom a quota limits. */
    static final class EntityOptions {
        @Spec(Spec.Target.MIXEE)
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Option(names = "--user", paramLabel = "NAME", description = "A user.")
        private @Nullable String user;

        @Option(names = "--default-user", description = "Each user without a quota of their own.")
        private boolean defaultUser;

        @Option(names = "--client-id", paramLabel = "ID", description = "A client id; can be combined with a user.")
        private @Nullable String clientId;

        @Option(names = "--default-client-id", description = "Each client id without a quota of its own.")
        private boolean defaultClientId;

        @Option(names = "--ip", paramLabel = "IP", description = "An address, for connection_creation_rate.")
        private @Nullable String ip;

        @Option(names = "--default-ip", description = "Each address without a quota of its own.")
        private boolean defaultIp;

        List<Entity> parts() {
            List<Entity> parts = new ArrayList<>();
            add(parts, "user", user, defaultUser);
            add(parts, "client-id", clientId, defaultClientId);
            add(parts, "ip", ip, defaultIp);
            return parts;
        }

        List<Entity> required() {
            if (parts().isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(), "Name whom the quota limits: --user, --client-id, --ip or a --default-*.");
            }
            return parts();
        }

        private void add(List<Entity> parts, String type, @Nullable String name, boolean isDefault) {
            if (name != null && isDefault) {
                throw new ParameterException(
                        spec.commandLine(), "--" + type + " and --default-" + type + " exclude each other");
            }
            if (name != null || isDefault) {
                parts.add(new Entity(type, name));
            }
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: list, create or delete.");
    }

    @Command(
            name = "list",
            description = "List the quotas that match the options. Users without the right see their own.")
    void list(
            @Mixin BootstrapOption cluster,
            @Mixin EntityOptions entity,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        List<Entity> parts = entity.parts();
        try (KafkaClient client = cluster.connect()) {
            Listing listing = new Listing("entity", "quota", "value");
            Quotas.Visible quotas = new Quotas(client).visible(parts);
            if (quotas.onlyOwn()) {
                spec.commandLine().getErr().println("note: these are only the quotas that can limit you");
            }
            quotas.entries().stream()
                    .sorted(Comparator.comparing(QuotaCommand::entityOf))
                    .forEach(entry -> entry.values()
                            .forEach(quota -> listing.row(
                                    json ? fieldsOf(entry) : entityOf(entry), quota.key(), plain(quota.value()))));
            listing.print(spec.commandLine().getOut(), json);
        }
    }

    @Command(name = "create", description = "Create quotas, or change their values.")
    void create(
            @Mixin BootstrapOption cluster,
            @Mixin EntityOptions entity,
            @Parameters(
                            paramLabel = "QUOTA=VALUE",
                            arity = "1..*",
                            description = "producer_byte_rate, consumer_byte_rate, request_percentage,"
                                    + " controller_mutation_rate or connection_creation_rate. Rates are per second;"
                                    + " byte rates may have units, such as 10MiB.")
                    Map<String, String> quotas) {
        List<Entity> parts = entity.required();
        List<Op> changes = Usage.of(spec, "create").plain(quotas).entrySet().stream()
                .map(quota -> new Op(quota.getKey(), number(quota), false))
                .toList();
        try (KafkaClient client = cluster.connect()) {
            new Quotas(client).alter(parts, changes);
            spec.commandLine().getOut().println("Set " + String.join(", ", quotas.keySet()) + " for " + text(parts));
        }
    }

    private double number(Map.Entry<String, String> quota) {
        try {
            return Double.parseDouble(quota.getValue());
        } catch (NumberFormatException e) {
            throw new ParameterException(
                    Usage.of(spec, "create").command().commandLine(),
                    quota.getKey() + ": '" + quota.getValue() + "' is not a number");
        }
    }

    @Command(name = "delete", description = "Delete quotas.")
    void delete(
            @Mixin BootstrapOption cluster,
            @Mixin EntityOptions entity,
            @Parameters(paramLabel = "QUOTA", arity = "0..*", description = "Which of the entity's (default: all).")
                    @Nullable
                    List<String> names) {
        List<Entity> parts = entity.required();
        try (KafkaClient client = cluster.connect()) {
            Quotas quotas = new Quotas(client);
            List<String> found = quotas.list(parts, true).stream()
                    .flatMap(entry -> entry.values().stream())
                    .map(DescribeClientQuotasResponse.Value::key)
                    .filter(name -> names == null || names.contains(name))
                    .toList();
            if (found.isEmpty()) {
                throw new CommandException(text(parts) + " has no such quota; `flotilla quota list` shows all quotas");
            }
            quotas.alter(
                    parts, found.stream().map(name -> new Op(name, 0, true)).toList());
            spec.commandLine().getOut().println("Deleted " + String.join(", ", found) + " for " + text(parts));
        }
    }

    /** The entity's names by type; null stands for the default. */
    private static Map<String, @Nullable String> fieldsOf(DescribeClientQuotasResponse.Entry entry) {
        Map<String, @Nullable String> fields = new TreeMap<>();
        entry.entity().forEach(part -> fields.put(part.entityType(), part.entityName()));
        return fields;
    }

    private static String entityOf(DescribeClientQuotasResponse.Entry entry) {
        return text(entry.entity().stream()
                .map(part -> new Entity(part.entityType(), part.entityName()))
                .toList());
    }

    private static String text(List<Entity> parts) {
        return parts.stream()
                .sorted(Comparator.comparing(Entity::entityType).reversed())
                .map(part -> part.entityType() + "=" + Objects.requireNonNullElse(part.entityName(), "<default>"))
                .collect(Collectors.joining(","));
    }

    /** A number that prints without an exponent or trailing zeros. */
    private static Object plain(double value) {
        return Double.isFinite(value)
                ? new BigDecimal(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString())
                : Double.toString(value);
    }
}
