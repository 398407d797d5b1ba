package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds ACLs that cannot match what their author means. Brokers accept them, as Kafka does. For one thread. */
@NullMarked
public final class AclCheck {
    // Kafka's codes.
    private static final int TOPIC = 2;
    private static final int ALL = 2;
    private static final int PREFIXED = 4;

    private static final int MAX_TOPIC_LENGTH = 249;
    private static final Pattern NOT_IN_TOPIC = Pattern.compile("[^A-Za-z0-9._-]");
    private static final Pattern HOST = Pattern.compile("\\*|[0-9.]+(/\\d+)?|.*:.*");

    /** By Kafka's code. */
    private static final Map<Integer, Type> TYPES = Map.of(
            TOPIC,
            new Type("topic", Set.of(3, 4, 5, 6, 7, 8, 10, 11)),
            3,
            new Type("group", Set.of(3, 6, 8, 10, 11)),
            4,
            new Type("cluster", Set.of(5, 7, 8, 9, 10, 11, 12)),
            5,
            new Type("transactional id", Set.of(4, 8, 15)),
            6,
            new Type("delegation token", Set.of(8)),
            7,
            new Type("user", Set.of(13, 14)));

    /** Indexed by Kafka's code. */
    private static final List<String> OPERATIONS = List.of(
            "UNKNOWN",
            "ANY",
            "ALL",
            "READ",
            "WRITE",
            "CREATE",
            "DELETE",
            "ALTER",
            "DESCRIBE",
            "CLUSTER_ACTION",
            "DESCRIBE_CONFIGS",
            "ALTER_CONFIGS",
            "IDEMPOTENT_WRITE",
            "CREATE_TOKENS",
            "DESCRIBE_TOKENS",
            "TWO_PHASE_COMMIT");

    private record Type(String words, Set<Integer> operations) {}

    private final Supplier<Optional<String>> askForGroupsProblem;

    /** Null until an ACL names a group of users. */
    private @Nullable List<String> groupsProblem;

    public AclCheck(KafkaClient client) {
        this(() -> {
            try {
                return Optional.ofNullable(new AccessExplainer(client).self().groupsProblem());
            } catch (ClientException e) {
                // A broker that cannot say may be Kafka with a plugin for groups.
                return Optional.empty();
            }
        });
    }

    AclCheck(Supplier<Optional<String>> askForGroupsProblem) {
        this.askForGroupsProblem = askForGroupsProblem;
    }

    /** Returns the distinct warnings about some ACLs, which quote their names unescaped. Never fails. */
    public List<String> warnings(List<Creation> acls) {
        return acls.stream()
                .flatMap(acl -> Stream.of(principal(acl.principal()), resource(acl), operation(acl), host(acl.host())))
                .flatMap(Optional::stream)
                .distinct()
                .toList();
    }

    private Optional<String> principal(String principal) {
        if (principal.startsWith("User:Group:")) {
            return Optional.of(principal + " is a user; a group's principal starts with Group:");
        }
        String name = principal.substring(principal.indexOf(':') + 1);
        if (name.length() > 1 && name.endsWith("*")) {
            return Optional.of("ACLs for " + principal + " match only that exact name; the only wildcard is User:*");
        }
        if (!name.equals(name.strip())) {
            return Optional.of("ACLs for '" + principal + "' match only that exact name, including its spaces");
        }
        return whyNobodyMatches(principal, name).map(reason -> "ACLs for " + principal + " match nobody: " + reason);
    }

    private Optional<String> whyNobodyMatches(String principal, String name) {
        if (name.isEmpty()) {
            return Optional.of("the name is empty");
        }
        if (principal.startsWith("User:")) {
            return Optional.empty();
        }
        if (!principal.startsWith("Group:")) {
            return Optional.of("a principal starts with User: or Group:");
        }
        if (name.equals("*")) {
            return Optional.of("groups have no wildcard; User:* is everyone");
        }
        if (groupsProblem == null) {
            groupsProblem = askForGroupsProblem.get().stream().toList();
        }
        return groupsProblem.stream().findFirst();
    }

    private static Optional<String> resource(Creation acl) {
        Type type = TYPES.get((int) acl.resourceType());
        String name = acl.resourceName();
        boolean prefixed = acl.resourcePatternType() == PREFIXED;
        if (type == null || (name.equals("*") && !prefixed)) {
            return Optional.empty();
        }
        String acls = "ACLs on %s %s'%s' match ".formatted(type.words(), prefixed ? "prefix " : "", name);
        if (acl.resourceType() != TOPIC) {
            // These names may hold any character, so only the usual spelling of a pattern is suspect.
            return name.endsWith("*")
                    ? Optional.of(acls + "only names with that very *: " + insteadOfStar(name))
                    : Optional.empty();
        }
        return whyNoTopicMatches(name, prefixed).map(reason -> acls + "no topic: " + reason);
    }

    private static Optional<String> whyNoTopicMatches(String name, boolean prefixed) {
        if (name.contains("*")) {
            return Optional.of(insteadOfStar(name));
        }
        // The registry's subjects follow topic ACLs, and those of imported files have paths as names.
        Matcher illegal = NOT_IN_TOPIC.matcher(name.replace("/", ""));
        if (illegal.find()) {
            return Optional.of("no topic name contains '" + illegal.group() + "'");
        }
        boolean reserved = !prefixed && (name.equals(".") || name.equals(".."));
        return reserved || name.length() > MAX_TOPIC_LENGTH
                ? Optional.of("no topic can have that name")
                : Optional.empty();
    }

    private static String insteadOfStar(String name) {
        String prefix = name.substring(0, name.indexOf('*'));
        String rule = "* is a wildcard only as a whole literal name";
        return prefix.isEmpty() ? rule : rule + "; use a prefixed ACL on '" + prefix + "'";
    }

    private static Optional<String> operation(Creation acl) {
        Type type = TYPES.get((int) acl.resourceType());
        int code = acl.operation();
        if (type == null
                || code <= ALL
                || code >= OPERATIONS.size()
                || type.operations().contains(code)) {
            return Optional.empty();
        }
        return Optional.of("ACLs for %s on %s '%s' name an operation that a %2$s does not have"
                .formatted(OPERATIONS.get(code), type.words(), acl.resourceName()));
    }

    /** Older releases and Kafka store any text as a host. */
    private static Optional<String> host(String host) {
        return HOST.matcher(host).matches()
                ? Optional.empty()
                : Optional.of("ACLs for host '" + host + "' match no client: a host is an IP address, a range or *");
    }
}
