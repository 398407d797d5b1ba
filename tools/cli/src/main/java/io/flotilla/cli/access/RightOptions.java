package io.flotilla.cli.access;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name a principal, resources and operations, for all {@code flotilla acl} commands. */
@NullMarked
class RightOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--user", paramLabel = "NAME", description = "The user; '*' is everyone.")
    private @Nullable String user;

    @Option(
            names = "--principal",
            paramLabel = "TYPE:NAME",
            description = "Instead of --user: Group:NAME for a group of the identity provider, or User:NAME.")
    private @Nullable String principal;

    @Option(names = "--topic", paramLabel = "NAME", description = "A topic; '*' is all. Repeatable.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "NAME", description = "A consumer group; '*' is all. Repeatable.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "A transactional id; '*' is all. Repeatable.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster itself.")
    private boolean cluster;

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

    record Resource(ResourceType type, String name) {}

    /** Returns the principal with its type, or null if the options name none. */
    @Nullable
    String principal() {
        require(user == null || principal == null, "--user and --principal exclude each other.");
        require(
                principal == null || principal.matches("(?s)[^:]+:.+"),
                "Write --principal as User:NAME or Group:NAME.");
        if (user == null) {
            return principal;
        }
        return user.startsWith("User:") ? user : "User:" + user;
    }

    void requireResource() {
        require(!resources().isEmpty(), "Name a resource with --topic, --group, --transactional-id or --cluster.");
    }

    void requireTopicForRole() {
        require(!(producer || consumer) || !topics.isEmpty(), "--producer and --consumer need --topic.");
    }

    boolean namesOperations() {
        return producer || consumer || !operations.isEmpty();
    }

    Set<Operation> operationsOn(ResourceType type) {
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
    Set<Operation> namedOperations() {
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

    List<Resource> resources() {
        List<Resource> resources = new ArrayList<>();
        topics.forEach(name -> resources.add(new Resource(ResourceType.TOPIC, name)));
        groups.forEach(name -> resources.add(new Resource(ResourceType.GROUP, name)));
        transactionalIds.forEach(name -> resources.add(new Resource(ResourceType.TRANSACTIONAL_ID, name)));
        if (cluster) {
            resources.add(new Resource(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME));
        }
        return resources;
    }

    void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
