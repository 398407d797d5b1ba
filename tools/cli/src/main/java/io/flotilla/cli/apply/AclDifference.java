package io.flotilla.cli.apply;

import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.apply.Change.Step;
import io.flotilla.client.admin.AclCheck;
import io.flotilla.client.admin.Acls;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Adds the changes of ACLs to a plan. Brokers cannot validate those without making them, so this class checks them. */
final class AclDifference {
    private final Planner planner;
    private final Plan plan;
    private final boolean allowsLockout;
    private final AclCheck check;

    AclDifference(Planner planner, boolean allowsLockout) {
        this.planner = planner;
        this.plan = planner.plan;
        this.allowsLockout = allowsLockout;
        this.check = new AclCheck(planner.client);
    }

    void add() {
        SortedSet<Acl> wanted = planner.file.acls();
        SortedSet<Acl> live = planner.cluster.acls().orElse(null);
        if (live == null) {
            if (!wanted.isEmpty()) {
                plan.problems.add(
                        "the file has ACLs, and the cluster has no authorizer; set authorizer.class.name, or remove them");
            }
            return;
        }
        List<Acl> added = wanted.stream().filter(acl -> !live.contains(acl)).toList();
        List<Acl> removed = live.stream()
                .filter(acl -> !wanted.contains(acl) && planner.mayPrune(Kind.ACLS, scope -> scope.covers(acl)))
                .toList();
        if ((!added.isEmpty() || !removed.isEmpty()) && !planner.cluster.mayOnCluster(Operation.ALTER)) {
            plan.problems.add("changing ACLs needs ALTER on the cluster");
        }
        SortedSet<Acl> after = new TreeSet<>(live);
        after.addAll(added);
        after.removeAll(Set.copyOf(removed));
        added.forEach(this::create);
        removed.forEach(acl -> delete(acl, after));
    }

    private void create(Acl acl) {
        if (acl.hosts().problem() != null) {
            plan.problems.add("ACL " + describe(acl) + ": " + acl.hosts().problem());
        }
        ResourcePattern pattern = acl.pattern();
        Creation creation = new Creation(
                pattern.type().code(),
                pattern.name(),
                pattern.patternType(),
                acl.principal().toString(),
                acl.host(),
                acl.operation().code(),
                acl.permissionType());
        boolean locksOut =
                !acl.allows() && (decidesOnAlter(acl) || (isOnCluster(acl) && acl.operation() == Operation.DESCRIBE));
        add(
                acl.allows() ? Step.CREATE_ALLOWANCE : Step.CREATE_DENIAL,
                acl,
                locksOut,
                check.warnings(List.of(creation)),
                acls -> acls.create(List.of(creation)));
    }

    private void delete(Acl acl, SortedSet<Acl> after) {
        ResourcePattern pattern = acl.pattern();
        Filter exactly = new Filter(
                pattern.type().code(),
                pattern.name(),
                pattern.patternType(),
                acl.principal().toString(),
                acl.host(),
                acl.operation().code(),
                acl.permissionType());
        boolean locksOut =
                acl.allows() && decidesOnAlter(acl) && after.stream().noneMatch(other -> replaces(other, acl));
        Step step = acl.allows() ? Step.DELETE_ALLOWANCE : Step.DELETE_DENIAL;
        if (decidesOnAlter(acl) || (isOnCluster(acl) && !acl.allows())) {
            step = acl.allows() ? Step.DELETE_CLUSTER_ALLOWANCE : Step.DELETE_CLUSTER_DENIAL;
        }
        add(step, acl, locksOut, List.of(), acls -> acls.delete(List.of(exactly)));
    }

    /** Brokers map logins to principals, and no standard request tells the result. So every principal that loses the right may be the caller or one of its groups. */
    private void add(Step step, Acl acl, boolean locksOut, List<String> mismatches, Consumer<Acls> request) {
        String warning = acl.principal() + " loses the right to manage ACLs";
        if (locksOut && !allowsLockout) {
            plan.problems.add(warning + "; if that does not lock you out, add --allow-lockout");
        }
        List<String> warnings = new ArrayList<>(locksOut ? List.of(warning) : List.of());
        warnings.addAll(mismatches);
        plan.changes.add(new Change(step, describe(acl), List.of(), warnings, validateOnly -> {
            if (!validateOnly) {
                request.accept(new Acls(planner.client));
            }
        }));
    }

    private static boolean replaces(Acl other, Acl removed) {
        return other.allows()
                && decidesOnAlter(other)
                && (other.principal().equals(removed.principal())
                        || other.principal().toString().equals("User:*"))
                && (other.hosts().isAny() || other.host().equals(removed.host()));
    }

    private static boolean isOnCluster(Acl acl) {
        return acl.pattern().type() == ResourceType.CLUSTER;
    }

    private static boolean decidesOnAlter(Acl acl) {
        return isOnCluster(acl) && (acl.operation() == Operation.ALTER || acl.operation() == Operation.ALL);
    }

    static String describe(Acl acl) {
        return "%s %s %s on %s %s%s"
                .formatted(
                        acl.allows() ? "allow" : "deny",
                        acl.principal(),
                        Definitions.word(acl.operation()),
                        Definitions.key(acl.pattern().type(), acl.pattern().prefixed()),
                        acl.pattern().name(),
                        acl.host().equals("*") ? "" : " from " + acl.host());
    }
}
