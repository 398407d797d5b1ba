package io.flotilla.cli.access;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.AclCheck;
import io.flotilla.client.admin.Acls;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code flotilla acl}. */
@NullMarked
@Command(
        name = "acl",
        description = "List, create, delete and explain ACLs.",
        subcommands = AclExplainCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class AclCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: list, create, delete or explain.");
    }

    @Command(
            name = "list",
            description =
                    "List the ACLs that match the options. A resource's name also matches the prefixes and wildcards"
                            + " that cover it.")
    void list(
            @Mixin BootstrapOption cluster,
            @Mixin AclOptions options,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        List<Filter> filters = options.listingFilters();
        try (KafkaClient client = cluster.connect()) {
            Acls acls = new Acls(client);
            List<Creation> found = filters.stream()
                    .flatMap(filter -> acls.list(filter).stream())
                    .toList();
            print(found, json);
            warn(client, found);
        }
    }

    @Command(name = "create", description = "Allow or deny a user, or a group of users, operations on resources.")
    void create(@Mixin BootstrapOption cluster, @Mixin AclOptions options) {
        List<Creation> acls = options.creations();
        try (KafkaClient client = cluster.connect()) {
            new Acls(client).create(acls);
            spec.commandLine().getOut().println("Created:");
            print(acls, false);
            warn(client, acls);
        }
    }

    @Command(
            name = "delete",
            description = "Delete the ACLs that match the options. An option that you leave out matches everything, but"
                    + " denials are deleted only with --deny.")
    void delete(@Mixin BootstrapOption cluster, @Mixin AclOptions options) {
        List<Filter> filters = options.deletionFilters();
        try (KafkaClient client = cluster.connect()) {
            List<Creation> deleted = new Acls(client).delete(filters);
            if (deleted.isEmpty()) {
                throw new CommandException("no ACL matches; `flotilla acl list` shows all ACLs");
            }
            spec.commandLine().getOut().println("Deleted:");
            print(deleted, false);
        }
    }

    private void warn(KafkaClient client, List<Creation> acls) {
        spec.commandLine().getOut().flush();
        new AclCheck(client)
                .warnings(acls)
                .forEach(warning -> spec.commandLine().getErr().println("warning: " + Escapes.line(warning)));
    }

    private void print(List<Creation> acls, boolean json) {
        Listing listing = new Listing("principal", "permission", "operation", "resource", "name", "pattern", "host");
        acls.stream()
                .distinct()
                .sorted(Comparator.comparing(Creation::principal)
                        .thenComparingInt(Creation::resourceType)
                        .thenComparing(Creation::resourceName)
                        .thenComparingInt(Creation::operation))
                .forEach(acl -> listing.row(
                        acl.principal(),
                        acl.permissionType() == AclOptions.DENY ? "DENY" : "ALLOW",
                        Operation.of(acl.operation()),
                        ResourceType.of(acl.resourceType()),
                        acl.resourceName(),
                        acl.resourcePatternType() == AclOptions.PREFIXED ? "PREFIXED" : "LITERAL",
                        acl.host()));
        listing.print(spec.commandLine().getOut(), json);
    }
}
