package io.flotilla.registry.api;

import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import io.flotilla.wire.acl.Right;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What a caller may do. Only the methods that throw are audited. Any method may parse a schema, so never call one on an event loop.
 *
 * <ol>
 *   <li>A subject {@code T-key} or {@code T-value} follows the ACLs of topic {@code T}, and any other those of the topic with its own
 *       name, in every context. A context as a whole follows the cluster's.
 *   <li>A subject {@code T-TYPE} also follows topic {@code T} if its latest version declares that record type.
 *   <li>Whoever may read a version may read the versions that it refers to.
 * </ol>
 *
 * <p>A denial under the first rule overrides the others. Records open nothing, because a producer can write any id.
 */
record Rights(Principal principal, Permissions permissions, ParsedSchemas parsed) {
    private static String topicOf(Subject subject) {
        String name = subject.name();
        int dash = name.lastIndexOf('-');
        return dash > 0 && (name.endsWith("-key") || name.endsWith("-value")) ? name.substring(0, dash) : name;
    }

    boolean mayRead(RegistryState state, Subject subject) {
        return may(Operation.DESCRIBE, state, subject);
    }

    /** Whether the caller may read this version, though perhaps no other of its subject. */
    boolean mayRead(RegistryState state, VersionKey version) {
        Set<VersionKey> seen = new HashSet<>(Set.of(version));
        Queue<VersionKey> waiting = new ArrayDeque<>(seen);
        while (!waiting.isEmpty()) {
            VersionKey next = waiting.remove();
            if (mayRead(state, next.subject())) {
                return true;
            }
            if (!isDenied(Operation.DESCRIBE, next.subject())) {
                state.referrers(next).map(Version::key).filter(seen::add).forEach(waiting::add);
            }
        }
        return false;
    }

    /**
     * Whether the caller may add a version. One that needs the second rule must send that record type, so that the subject stays its topic's.
     *
     * @param sentTypes the record types that the request's schema declares
     */
    boolean mayWrite(RegistryState state, Subject subject, Supplier<List<String>> sentTypes) {
        if (permissions.has(Operation.WRITE, ResourceType.TOPIC, topicOf(subject))) {
            return true;
        }
        List<String> types = typesThatOpen(Operation.WRITE, state, subject);
        return !types.isEmpty() && !Collections.disjoint(types, sentTypes.get());
    }

    private boolean may(Operation operation, RegistryState state, Subject subject) {
        // Without a version, nothing shows whose subject T-TYPE will be, so its settings are not yet T's to change.
        return permissions.has(operation, ResourceType.TOPIC, topicOf(subject))
                || ((operation == Operation.DESCRIBE || !state.versions(subject).isEmpty())
                        && !typesThatOpen(operation, state, subject).isEmpty());
    }

    /**
     * Returns each TYPE for which the subject is {@code T-TYPE}, the caller has the right on {@code T}, and the latest version, if any,
     * declares the type. Only an ACL counts: otherwise an unused and unprotected topic {@code payroll} would open {@code payroll-Salary}.
     */
    private List<String> typesThatOpen(Operation operation, RegistryState state, Subject subject) {
        String name = subject.name();
        List<String> types = new ArrayList<>();
        if (topicOf(subject).equals(name) && !isDenied(operation, subject)) {
            for (int dash = name.indexOf('-', 1); dash > 0; dash = name.indexOf('-', dash + 1)) {
                if (permissions.isAllowedByAcl(operation, ResourceType.TOPIC, name.substring(0, dash))) {
                    types.add(name.substring(dash + 1));
                }
            }
        }
        Version latest = types.isEmpty() ? null : state.latest(subject, true);
        if (latest != null) {
            types.retainAll(parsed.typeNames(state, latest));
        }
        return types;
    }

    private boolean isDenied(Operation operation, Subject subject) {
        return permissions.isDeniedByAcl(operation, ResourceType.TOPIC, topicOf(subject));
    }

    /** Everyone may read the settings of a context, which hold for their subjects. */
    void requireRead(RegistryState state, Subject subject) {
        if (!subject.isContext()) {
            require(Operation.DESCRIBE, state, subject);
        }
    }

    /** A version that does not exist has no referrers, so the denial does not tell whether it does. */
    void requireRead(RegistryState state, VersionKey version) {
        if (!mayRead(state, version)) {
            throw deny(Operation.DESCRIBE, version.subject());
        }
    }

    void require(Operation operation, RegistryState state, Subject subject) {
        if (subject.isContext()) {
            requireOnCluster(operation);
        } else if (!may(operation, state, subject)) {
            throw deny(operation, subject);
        }
    }

    void requireOnCluster(Operation operation) {
        if (!permissions.checkCluster(operation)) {
            throw denial(operation, "the cluster" + grant(named(operation).onCluster()));
        }
    }

    /** Returns the first of a schema's versions that the caller may read. The denial does not tell whose schema it is. */
    Version firstReadable(RegistryState state, List<Version> versions) {
        return versions.stream()
                .filter(version -> mayRead(state, version.key()))
                .findFirst()
                .orElseThrow(() -> {
                    permissions.check(
                            Operation.DESCRIBE,
                            ResourceType.TOPIC,
                            topicOf(versions.get(0).subject()));
                    return denial(
                            Operation.DESCRIBE,
                            "the topic of any subject that has this schema; to share a subject that is named after a"
                                    + " record type, an administrator grants DESCRIBE on that name as a topic");
                });
    }

    /** Audits that the caller lacks a right on a subject, and returns the refusal. */
    RegistryException deny(Operation operation, Subject subject) {
        String topic = topicOf(subject);
        permissions.check(operation, ResourceType.TOPIC, topic);
        return denial(
                operation,
                "topic '" + topic + "', which subject '" + subject + "' follows"
                        + grant(named(operation).onTopic(topic)));
    }

    private String grant(Right right) {
        return "; " + right.remedy(principal.name());
    }

    private static Right.Operation named(Operation operation) {
        return Right.Operation.valueOf(operation.name());
    }

    private RegistryException denial(Operation operation, String resource) {
        return Code.FORBIDDEN.because(principal + " lacks the right " + operation + " on " + resource);
    }
}
