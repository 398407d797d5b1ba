package io.flotilla.cli.access;

import io.flotilla.broker.security.IpAddress;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.AccessExplainer;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExplainAccessResponse;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla acl explain}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "explain",
        description =
                "Say whether a principal may perform operations on resources, and which ACL decides. The defaults are your own"
                        + " login with its groups, and every operation.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every operation is allowed",
            "1:failed; the message says why",
            "2:wrong usage",
            "3:an operation is denied"
        })
final class AclExplainCommand implements Callable<Integer> {
    private static final int DENIED = 3;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RightOptions options;

    @Option(
            names = "--member-of",
            paramLabel = "NAME",
            description = "A group in the user's token; brokers cannot look groups up. Repeatable.")
    private List<String> memberOf = new ArrayList<>();

    @Option(
            names = "--no-groups-claim",
            description = "The user's token lacks the groups claim, so every group's denial applies.")
    private boolean withoutClaim;

    @Option(names = "--host", paramLabel = "IP", description = "The client's IP address (default: yours).")
    private @Nullable String host;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private record Explained(ExplainAccessRequest question, ExplainAccessResponse answer) {}

    @Override
    public Integer call() {
        List<ExplainAccessRequest> questions = questions();
        try (KafkaClient client = cluster.connect()) {
            AccessExplainer explainer = new AccessExplainer(client);
            List<Explained> all = questions.stream()
                    .map(question -> new Explained(question, explainer.explain(question)))
                    .toList();
            print(all);
            return all.stream().allMatch(each -> each.answer().allowed()) ? 0 : DENIED;
        }
    }

    private List<ExplainAccessRequest> questions() {
        String principal = options.principal();
        options.requireResource();
        options.requireTopicForRole();
        options.require(principal != null || memberOf.isEmpty(), "--member-of needs --user or --principal.");
        options.require(
                !withoutClaim || (principal != null && principal.startsWith("User:") && memberOf.isEmpty()),
                "--no-groups-claim needs --user, and excludes --member-of.");
        options.require(host == null || IpAddress.parse(host) != null, "--host takes one IP address.");
        List<String> groups =
                memberOf.stream().map(name -> name.replaceFirst("^Group:", "")).toList();
        List<ExplainAccessRequest> questions = new ArrayList<>();
        for (RightOptions.Resource resource : options.resources()) {
            Set<Operation> named = options.operationsOn(resource.type());
            for (Operation operation : resource.type().operations()) {
                if (named.isEmpty() || named.contains(Operation.ALL) || named.contains(operation)) {
                    questions.add(new ExplainAccessRequest(
                            principal,
                            groups,
                            host,
                            operation.code(),
                            resource.type().code(),
                            resource.name(),
                            withoutClaim));
                }
            }
        }
        return questions;
    }

    private void print(List<Explained> all) {
        PrintWriter out = spec.commandLine().getOut();
        ExplainAccessResponse who = all.get(0).answer();
        if (json) {
            out.println(Json.of(Json.object(
                    "principal",
                    who.principal(),
                    "groups",
                    who.groups(),
                    "groupsUnknown",
                    who.groupsUnknown(),
                    "host",
                    who.host(),
                    "decisions",
                    all.stream().map(AclExplainCommand::toJson).toList())));
        } else {
            String none = who.groupsUnknown() ? "unknown groups, so every group's denial applies" : "no group";
            String groups = who.groups().isEmpty() ? none : "'" + String.join("', '", who.groups()) + "'";
            out.println(Escapes.line(who.principal() + " from " + who.host() + ", member of " + groups));
            Listing listing = new Listing("operation", "resource", "name", "result", "because");
            all.forEach(each -> listing.row(
                    Operation.of(each.question().operation()),
                    ResourceType.of(each.question().resourceType()),
                    each.question().resourceName(),
                    each.answer().allowed() ? "allowed" : "denied",
                    because(each.answer())));
            listing.print(out, false);
        }
        if (all.stream().anyMatch(each -> each.question().resourceName().equals("*"))) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "warning: * checks only wildcard ACLs; other ACLs may decide differently for a single resource");
        }
        if (who.groupsProblem() != null && !who.groups().isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("warning: the groups do not count: " + Escapes.line(who.groupsProblem()));
        }
    }

    private static String because(ExplainAccessResponse answer) {
        return switch (answer.reason()) {
            case "ACL" ->
                "%s %s %s on %s %s from %s"
                        .formatted(
                                permission(answer),
                                answer.decidedBy(),
                                Operation.of(answer.aclOperation()),
                                pattern(answer),
                                answer.aclResourceName(),
                                answer.aclHost());
            case "SUPER_USER" -> answer.decidedBy() + " is in super.users";
            case "NO_MATCH" -> "none of the resource's ACLs allows it";
            case "UNPROTECTED" -> "the resource has no ACL, and allow.everyone.if.no.acl.found is " + answer.allowed();
            case "NOT_LOADED" -> "the broker has not loaded the ACLs yet";
            default -> answer.reason();
        };
    }

    /** The ACL has the fields of {@code acl list}. */
    private static Map<String, Object> toJson(Explained explained) {
        ExplainAccessResponse answer = explained.answer();
        String resource = ResourceType.of(explained.question().resourceType()).name();
        Map<String, Object> acl = answer.aclResourceName() == null
                ? null
                : Json.object(
                        "principal", answer.decidedBy(),
                        "permission", permission(answer),
                        "operation", Operation.of(answer.aclOperation()).name(),
                        "resource", resource,
                        "name", answer.aclResourceName(),
                        "pattern", pattern(answer),
                        "host", answer.aclHost());
        return Json.object(
                "operation", Operation.of(explained.question().operation()).name(),
                "resource", resource,
                "name", explained.question().resourceName(),
                "allowed", answer.allowed(),
                "reason", answer.reason().toLowerCase(Locale.ROOT),
                "decidedBy", answer.decidedBy(),
                "acl", acl);
    }

    private static String permission(ExplainAccessResponse answer) {
        return answer.allowed() ? "ALLOW" : "DENY";
    }

    private static String pattern(ExplainAccessResponse answer) {
        return answer.aclPatternType() == AclOptions.PREFIXED ? "PREFIXED" : "LITERAL";
    }
}
