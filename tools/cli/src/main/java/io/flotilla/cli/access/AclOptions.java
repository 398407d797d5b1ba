package io.flotilla.cli.access;

import io.flotilla.broker.security.acl.HostPattern;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe ACLs to list, create or delete. */
@NullMarked
final class AclOptions extends RightOptions {
    // Kafka's codes. ANY is the same for resource types, pattern types, operations and permissions.
    static final byte PREFIXED = 4;
    static final byte DENY = 2;
    private static final byte ANY = 1;
    private static final byte MATCH = 2;
    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;

    @Option(names = "--prefixed", description = "The names are prefixes.")
    private boolean prefixed;

    @Option(names = "--deny", description = "ACLs that deny, instead of ACLs that allow.")
    private boolean deny;

    @Option(
            names = "--host",
            paramLabel = "IP",
            description = "The client's IP address, or a range such as 10.0.0.0/8 (default: all).")
    private @Nullable String host;

    /** Returns the ACLs to create. */
    List<Creation> creations() {
        require(principal() != null, "Name the user with --user, or a group of users with --principal Group:NAME.");
        requireResource();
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
        require(principal() != null || !resources().isEmpty(), "Name a user or a resource.");
        return filters(LITERAL, deny ? DENY : ALLOW);
    }

    /** Returns filters for every ACL that covers the named resources, wildcards and prefixes included. */
    List<Filter> listingFilters() {
        return filters(MATCH, deny ? DENY : ANY);
    }

    private List<Filter> filters(byte patternOfNames, byte permission) {
        requireTopicForRole();
        String principal = principal();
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
}
