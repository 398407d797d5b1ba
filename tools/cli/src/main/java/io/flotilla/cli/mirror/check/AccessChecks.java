package io.flotilla.cli.mirror.check;

import io.flotilla.broker.metadata.mirror.MirroredAcls;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Quotas;
import io.flotilla.client.admin.Users;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeAclsResponse;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** What a cluster keeps about its clients: ACLs, users and quotas. */
final class AccessChecks {
    private static final Right DESCRIBE = Operation.DESCRIBE.onCluster();

    private AccessChecks() {}

    static void run(Source source) {
        Findings findings = source.findings();
        source.read("ACLs", DESCRIBE, Source.CLUSTER, () -> acls(source)).ifPresent(acls -> checkAcls(acls, findings));
        source.read("SCRAM users", DESCRIBE, Source.CLUSTER, () -> new Users(source.client()).list())
                .ifPresent(users -> users.keySet()
                        .forEach(user -> findings.add(
                                Level.WARNING,
                                "scram-user",
                                "A link does not copy these SCRAM users.",
                                "Move them, with their passwords, by `flotilla user import`.",
                                user)));
        source.read(
                        "quotas",
                        Operation.DESCRIBE_CONFIGS.onCluster(),
                        Source.CLUSTER,
                        () -> new Quotas(source.client()).list(List.of(), false))
                .ifPresent(quotas -> quotas.forEach(quota -> findings.add(
                        Level.WARNING,
                        "quota",
                        "A link does not copy quotas.",
                        "Set them with `flotilla quota create`; see docs/operate/quotas.md.",
                        describe(quota))));
    }

    private static MirroredAcls acls(Source source) {
        DescribeAclsResponse response = source.client().call(MirroredAcls.request());
        if (response.errorCode() != ErrorCode.SECURITY_DISABLED.code()) {
            ClientException.check(response.errorCode(), "listing them", response.errorMessage());
        }
        // The check sees only the source, so it assumes the default settings here.
        return MirroredAcls.of(response.resources(), false);
    }

    private static void checkAcls(MirroredAcls acls, Findings findings) {
        acls.refused().forEach(acl -> add(Level.PROBLEM, "acl-refused", acl, findings));
        acls.ignored().forEach(acl -> add(Level.WARNING, "acl-ignored", acl, findings));
        acls.copied()
                .forEach(acl -> findings.add(
                        Level.NOTE,
                        "acl-copied",
                        "A link copies these ACLs only on request.",
                        "Turn on authorization in Flotilla, and create the link with --acls.",
                        MirroredAcls.describe(acl)));
    }

    private static void add(Level level, String kind, MirroredAcls.Skipped acl, Findings findings) {
        findings.add(
                level,
                kind,
                "A link does not copy such an ACL: " + acl.reason() + ".",
                Findings.sentence(acl.advice()),
                acl.acl());
    }

    private static String describe(DescribeClientQuotasResponse.Entry quota) {
        return quota.entity().stream()
                        .map(part ->
                                part.entityType() + "=" + Objects.requireNonNullElse(part.entityName(), "<default>"))
                        .collect(Collectors.joining(" "))
                + quota.values().stream()
                        .map(value -> value.key() + "="
                                + BigDecimal.valueOf(value.value())
                                        .stripTrailingZeros()
                                        .toPlainString())
                        .sorted()
                        .collect(Collectors.joining(" ", " (", ")"));
    }
}
