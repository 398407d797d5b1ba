package io.flotilla.console.access;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One ACL, as forms and links name it. */
public record Acl(
        String principal,
        boolean deny,
        Operation operation,
        ResourceType type,
        String name,
        boolean prefixed,
        String host) {
    // Kafka's codes.
    private static final byte ANY = 1;
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;
    private static final byte LITERAL = 3;
    private static final byte PREFIXED = 4;

    static final Filter ALL = new Filter(ANY, null, ANY, null, null, ANY, ANY);

    /** The types that the form offers. */
    public static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID, ResourceType.CLUSTER);

    static Acl of(Creation acl) {
        return new Acl(
                acl.principal(),
                acl.permissionType() == DENY,
                Operation.of(acl.operation()),
                ResourceType.of(acl.resourceType()),
                acl.resourceName(),
                acl.resourcePatternType() == PREFIXED,
                acl.host());
    }

    /** Reads a {@link #query}. */
    static Acl linkedBy(Visit visit) {
        return new Acl(
                visit.text("principal"),
                visit.text("permission").equals("deny"),
                constant(Operation.class, "operation", visit.text("operation")),
                constant(ResourceType.class, "type", visit.text("type")),
                visit.text("name"),
                visit.text("pattern").equals("prefixed"),
                visit.text("host"));
    }

    /** Reads the form, which names one ACL for each operation. */
    static List<Acl> enteredIn(Visit visit) {
        String user = visit.name("principal");
        ResourceType type = constant(ResourceType.class, "type", visit.text("type"));
        boolean cluster = type == ResourceType.CLUSTER;
        String name = cluster ? ResourceType.CLUSTER_NAME : visit.name("name");
        if (user.isEmpty() || name.isEmpty() || visit.texts("operation").isEmpty()) {
            throw Refusal.badInput("An ACL needs a user, the name of a resource and at least one operation.");
        }
        String host = visit.name("host");
        return visit.texts("operation").stream()
                .map(operation -> new Acl(
                        user.startsWith("User:") || user.startsWith("Group:") ? user : "User:" + user,
                        visit.text("permission").equals("deny"),
                        operationOn(type, operation),
                        type,
                        name,
                        !cluster && visit.text("pattern").equals("prefixed"),
                        host.isEmpty() ? "*" : host))
                .toList();
    }

    /** Returns the operations that the form offers. */
    public static List<Operation> operations() {
        return Stream.concat(Stream.of(Operation.ALL), TYPES.stream().flatMap(type -> type.operations().stream()))
                .distinct()
                .toList();
    }

    /** Writes a constant such as {@code DESCRIBE_CONFIGS} as words. */
    public static String words(Enum<?> constant) {
        return constant.name().charAt(0)
                + constant.name().substring(1).toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static Operation operationOn(ResourceType type, String name) {
        Operation operation = constant(Operation.class, "operation", name);
        if (operation != Operation.ALL && !type.operations().contains(operation)) {
            throw Refusal.badInput("'%s' does not apply to a %s. Choose from: All, %s."
                    .formatted(
                            words(operation),
                            words(type).toLowerCase(Locale.ROOT),
                            String.join(
                                    ", ",
                                    type.operations().stream().map(Acl::words).toList())));
        }
        return operation;
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String field, String name) {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("'" + field + "' must be one of " + List.of(type.getEnumConstants()) + ".");
        }
    }

    /** Returns the principal without its type, if it is a user who cannot be taken for a group. */
    public String user() {
        return principal.replaceFirst("^User:(?!Group:)", "");
    }

    public String query() {
        return "?principal=%s&permission=%s&operation=%s&type=%s&name=%s&pattern=%s&host=%s"
                .formatted(
                        Links.encode(principal),
                        deny ? "deny" : "allow",
                        operation,
                        type,
                        Links.encode(name),
                        prefixed ? "prefixed" : "literal",
                        Links.encode(host));
    }

    /** Returns a text such as {@code Allow alice Read on topic orders}. */
    String description() {
        return "%s %s %s on %s %s%s%s"
                .formatted(
                        deny ? "Deny" : "Allow",
                        user(),
                        words(operation),
                        words(type).toLowerCase(Locale.ROOT),
                        prefixed ? "prefix " : "",
                        name,
                        host.equals("*") ? "" : " from " + host);
    }

    Creation creation() {
        return new Creation(type.code(), name, pattern(), principal, host, operation.code(), permission());
    }

    /** Returns the filter that matches only this ACL. */
    Filter filter() {
        return new Filter(type.code(), name, pattern(), principal, host, operation.code(), permission());
    }

    private byte pattern() {
        return prefixed ? PREFIXED : LITERAL;
    }

    private byte permission() {
        return deny ? DENY : ALLOW;
    }
}
