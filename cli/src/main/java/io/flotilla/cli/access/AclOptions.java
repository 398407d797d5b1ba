package io.flotilla.cli.access;

import io.flotilla.broker.security.acl.HostPattern;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that describe ACLs, for all {@code flotilla acl} commands. */
@NullMarked
final class AclOptions {
    // Kafka's codes. ANY is the same for resource types, pattern types, operations and permissions.
    static final byte PREFIXED = 4;
    static final byte DENY = 2;
    private static final byte ANY = 1;
    private static final byte MATCH = 2;
    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--user", paramLabel = "NAME", description = "The user; '*' is everyone.")
    private @Nullable String user;

    @Option(names = "--topic", paramLabel = "NAME", description = "A topic; '*' is all. Repeatable.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "NAME", description = "A group; '*' is all. Repeatable.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "A transactional id; '*' is all. Repeatable.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster itself.")
    private boolean cluster;

    @Option(names = "--prefixed", description = "The names are prefixes.")
    private boolean prefixed;

    @Option(
            names = "--producer",
            description = "WRITE, DESCRIBE and CREATE on topics; the first two on transactional ids.")
    private boolean producer;

    @Option(names = "--consumer", description = "READ and DESCRIBE on topics; READ on groups.")
    private boolean consumer;

    @Option(
            names = "--operation",
            paramLabel = "OPERATION",
            split = ",",
            description = "ALL, READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS,"
                    + " CLUSTER_ACTION or IDEMPOTENT_WRITE. Repeatable.")
    private List<String> operations = new ArrayList<>();

    @Option(names = "--deny", description = "ACLs that deny, instead of ACLs that allow.")
    private boolean deny;

    @Option(
            names = "--host",
            paramLabel = "IP",
            description = "The client's IP address, or a range such as 10.0.0.0/8 (default: all).")
    private @Nullable String host;

    private record Resource(ResourceType type, String name) {}

    /** Returns the ACLs to create. */
    List<Creation> creations() {
        require(user != null, "Name the user with --user.");
        require(!resources().isEmpty(), "Name a resource with --topic, --group, --transactional-id or --cluster.");
        require(namesOperations(), "Name the rights with --producer, --consumer or --operation.");
        String hostProblem = host == null ? null : HostPattern.of(host).problem();
        require(hostProblem == null, hostProblem + ".");
        return deletionFilters().stream()
                .map(filter -> new Creation(
                        filter.resourceTypeFilter(),
                        filter.resourceNameFilter(),
                        filter.patternTypeFilter(),
                        filter.principalFilter(),
                        Objects.requireNonNullElse(host, "*"),
                        filter.operation(),
                        filter.permissionType()))
                .toList();
    }

    /** Returns filters for exactly the named patterns. They spare denials unless asked, since deleting one grants access. */
    List<Filter> deletionFilters() {
        require(user != null || !resources().isEmpty(), "Name a user or a resource.");
        return filters(LITERAL, deny ? DENY : ALLOW);
    }

    /** Returns filters for every ACL that covers the named resources, wildcards and prefixes included. */
    List<Filter> listingFilters() {
        return filters(MATCH, deny ? DENY : ANY);
    }

    private List<Filter> filters(byte patternOfNames, byte permission) {
        require(!(producer || consumer) || !topics.isEmpty(), "--producer and --consumer need --topic.");
        String principal = user == null || user.startsWith("User:") ? user : "User:" + user;
        List<Filter> filters = new ArrayList<>();
        if (resources().isEmpty()) {
            for (byte operation : codes(namedOperations())) {
                filters.add(new Filter(ANY, null, prefixed ? PREFIXED : ANY, principal, host, operation, permission));
            }
        }
        for (Resource resource : resources()) {
            byte pattern = prefixed && resource.type() != ResourceType.CLUSTER ? PREFIXED : patternOfNames;
            for (byte operation : codes(operationsOn(resource.type()))) {
                filters.add(new Filter(
                        resource.type().code(), resource.name(), pattern, principal, host, operation, permission));
            }
        }
        return filters;
    }

    private static List<Byte> codes(Set<Operation> operations) {
        return operations.isEmpty()
                ? List.of(ANY)
                : operations.stream().map(Operation::code).toList();
    }

    private boolean namesOperations() {
        return producer || consumer || !operations.isEmpty();
    }

    private Set<Operation> operationsOn(ResourceType type) {
        Set<Operation> all = namedOperations();
        if (producer && type == ResourceType.TOPIC) {
            all.addAll(List.of(Operation.WRITE, Operation.DESCRIBE, Operation.CREATE));
        }
        if (producer && type == ResourceType.TRANSACTIONAL_ID) {
            all.addAll(List.of(Operation.WRITE, Operation.DESCRIBE));
        }
        if (consumer && type == ResourceType.TOPIC) {
            all.addAll(List.of(Operation.READ, Operation.DESCRIBE));
        }
        if (consumer && type == ResourceType.GROUP) {
            all.add(Operation.READ);
        }
        require(!all.isEmpty() || !namesOperations(), "Name the rights on the " + type + " with --operation.");
        for (Operation operation : all) {
            require(
                    operation == Operation.ALL || type.operations().contains(operation),
                    operation + " does not apply to a " + type + "; use ALL or one of " + type.operations());
        }
        return all;
    }

    /** Also accepts the spelling of Kafka's tools, such as DescribeConfigs. */
    private Set<Operation> namedOperations() {
        Set<Operation> named = EnumSet.noneOf(Operation.class);
        for (String text : operations) {
            named.add(Arrays.stream(Operation.values())
                    .filter(known -> known.name().replace("_", "").equalsIgnoreCase(text.replaceAll("[_-]", "")))
                    .findFirst()
                    .orElseThrow(() -> new ParameterException(
                            spec.commandLine(),
                            "'" + text + "' is not an operation; use one of " + List.of(Operation.values()))));
        }
        return named;
    }

    private List<Resource> resources() {
        List<Resource> resources = new ArrayList<>();
        topics.forEach(name -> resources.add(new Resource(ResourceType.TOPIC, name)));
        groups.forEach(name -> resources.add(new Resource(ResourceType.GROUP, name)));
        transactionalIds.forEach(name -> resources.add(new Resource(ResourceType.TRANSACTIONAL_ID, name)));
        if (cluster) {
            resources.add(new Resource(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));
        }
        return resources;
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
