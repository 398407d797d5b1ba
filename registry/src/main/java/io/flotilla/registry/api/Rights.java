package io.flotilla.registry.api;

import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.client.Right;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import java.util.List;

/**
 * What a caller may do. A subject {@code T-key} or {@code T-value} follows the ACLs of topic {@code T}, and any other those of the topic
 * with its own name, in every context. A context as a whole follows the cluster's.
 */
record Rights(Principal principal, Permissions permissions) {
    static String topicOf(Subject subject) {
        String name = subject.name();
        int dash = name.lastIndexOf('-');
        return dash > 0 && (name.endsWith("-key") || name.endsWith("-value")) ? name.substring(0, dash) : name;
    }

    /** Not audited; for filtering lists. */
    boolean mayRead(Subject subject) {
        return permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topicOf(subject));
    }

    /** Everyone may read the settings of a context, which hold for their subjects. */
    void requireRead(Subject subject) {
        if (!subject.isContext()) {
            require(Operation.DESCRIBE, subject);
        }
    }

    void require(Operation operation, Subject subject) {
        if (subject.isContext()) {
            requireOnCluster(operation);
        } else if (!permissions.check(operation, ResourceType.TOPIC, topicOf(subject))) {
            throw denial(
                    operation,
                    "topic '" + topicOf(subject) + "', which subject '" + subject + "' follows"
                            + grant(named(operation).onTopic(topicOf(subject))));
        }
    }

    void requireOnCluster(Operation operation) {
        if (!permissions.checkCluster(operation)) {
            throw denial(operation, "the cluster" + grant(named(operation).onCluster()));
        }
    }

    /** Returns the first of a schema's versions that the caller may read. The denial does not tell whose schema it is. */
    Version firstReadable(List<Version> versions) {
        return versions.stream()
                .filter(version -> mayRead(version.subject()))
                .findFirst()
                .orElseThrow(() -> {
                    permissions.check(
                            Operation.DESCRIBE,
                            ResourceType.TOPIC,
                            topicOf(versions.get(0).subject()));
                    return denial(Operation.DESCRIBE, "the topic of any subject that has this schema");
                });
    }

    private String grant(Right right) {
        return "; an administrator grants it with `" + right.command(principal.name()) + "`";
    }

    private static Right.Operation named(Operation operation) {
        return Right.Operation.valueOf(operation.name());
    }

    private RegistryException denial(Operation operation, String resource) {
        return Code.FORBIDDEN.because(principal + " lacks the right " + operation + " on " + resource);
    }
}
