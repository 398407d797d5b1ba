package io.flotilla.broker.metadata.mirror;

import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeAclsRequest;
import io.flotilla.wire.message.DescribeAclsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * What becomes of a source's ACLs. Immutable.
 *
 * @param copied the ACLs that a link creates here
 * @param ignored ACLs on the source's cluster, tokens and users; a copy could lock the operator out, or let the source's operators in
 * @param refused ACLs that would not work here, and the allowances that would grant too much without them
 */
@NullMarked
public record MirroredAcls(SortedSet<Acl> copied, List<Skipped> ignored, List<Skipped> refused) {
    private static final List<ResourceType> COPIED_TYPES =
            List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);
    private static final byte ANY = 1;
    private static final byte ALLOW = 3;
    private static final byte LITERAL = 3;

    /** An ACL that is not copied, in words. The reason and the advice are clauses without a full stop. */
    public record Skipped(String acl, String reason, String advice) {}

    /** Returns the request for all ACLs of a cluster. */
    public static DescribeAclsRequest request() {
        return new DescribeAclsRequest(ANY, null, ANY, null, null, ANY, ANY);
    }

    /**
     * Judges the resources that DescribeAcls returned.
     *
     * @param groupsCount whether this cluster enforces ACLs for groups
     */
    public static MirroredAcls of(List<DescribeAclsResponse.Resource> resources, boolean groupsCount) {
        MirroredAcls acls = new MirroredAcls(new TreeSet<>(), new ArrayList<>(), new ArrayList<>());
        List<LostDenial> lost = new ArrayList<>();
        resources.forEach(resource -> resource.acls().forEach(entry -> acls.judge(resource, entry, groupsCount, lost)));
        for (Acl acl : List.copyOf(acls.copied)) {
            if (acl.allows() && lost.stream().anyMatch(denial -> denial.restricts(acl))) {
                acls.copied.remove(acl);
                acls.refused.add(new Skipped(
                        describe(acl),
                        "a denial that restricts it cannot be copied",
                        "correct that denial at the source"));
            }
        }
        return new MirroredAcls(
                Collections.unmodifiableSortedSet(acls.copied), List.copyOf(acls.ignored), List.copyOf(acls.refused));
    }

    /** Returns those of the topics to which any of the resources' ACLs applies, also one that a link would not copy. */
    public static SortedSet<String> coveredTopics(
            List<DescribeAclsResponse.Resource> resources, NavigableSet<String> topics) {
        SortedSet<String> covered = new TreeSet<>();
        for (DescribeAclsResponse.Resource resource : resources) {
            String name = resource.resourceName();
            if (resource.resourceType() != ResourceType.TOPIC.code()) {
                continue;
            }
            if (resource.patternType() != LITERAL) {
                covered.addAll(topics.subSet(name, name + Character.MAX_VALUE));
            } else if (name.equals(ResourcePattern.WILDCARD)) {
                return topics;
            } else if (topics.contains(name)) {
                covered.add(name);
            }
        }
        return covered;
    }

    /** Describes an ACL with its resource. */
    public static String describe(Acl acl) {
        return acl.describe() + " " + acl.pattern().type() + " " + acl.pattern().name();
    }

    /** Whether the ACL applies to the topic with this name. */
    public static boolean coversTopic(Acl acl, String topic) {
        return acl.pattern().type() == ResourceType.TOPIC
                && overlap(acl.pattern(), new ResourcePattern(ResourceType.TOPIC, false, topic));
    }

    /** Whether the ACL applies to one of these topics. */
    public static boolean coversAny(Acl acl, NavigableSet<String> topics) {
        String nearest = topics.ceiling(acl.pattern().name());
        return (nearest != null && coversTopic(acl, nearest))
                || (!topics.isEmpty() && coversTopic(acl, topics.first()));
    }

    /** Whether an allowance may grant too much without this denial. */
    public static boolean restricts(Acl denial, Acl allowance) {
        return new LostDenial(
                        denial.pattern().type().code(),
                        denial.pattern().prefixed(),
                        denial.pattern().name(),
                        denial.principal().toString())
                .restricts(allowance);
    }

    private void judge(
            DescribeAclsResponse.Resource resource,
            DescribeAclsResponse.Acl entry,
            boolean groupsCount,
            List<LostDenial> lost) {
        Skipped refusal;
        try {
            Acl acl = Acl.of(
                    resource.resourceType(),
                    resource.resourceName(),
                    resource.patternType(),
                    entry.principal(),
                    entry.host(),
                    entry.operation(),
                    entry.permissionType());
            if (!COPIED_TYPES.contains(acl.pattern().type())) {
                ignored.add(new Skipped(
                        describe(acl),
                        "it concerns the source cluster itself",
                        "create it here if this cluster needs it"));
                return;
            }
            if (acl.hosts().problem() != null) {
                refusal = new Skipped(
                        describe(acl),
                        "its host is no address or range of clients",
                        "use an address, a range or * at the source");
            } else if (!acl.allows() && !acl.principal().isUser() && !isNamedGroup(acl.principal())) {
                refusal = new Skipped(
                        describe(acl), "Flotilla knows only users and named groups", "deny each user at the source");
            } else if (!acl.allows() && acl.principal().isGroup() && !groupsCount) {
                refusal = new Skipped(
                        describe(acl),
                        "a group's denial works only where Flotilla reads groups from tokens",
                        "set " + SaslProperties.GROUPS_CLAIM
                                + " on all brokers and finish any upgrade, or deny each user at the source");
            } else {
                copied.add(acl);
                return;
            }
        } catch (IllegalArgumentException e) {
            refusal = new Skipped(
                    entry.principal() + " on " + resource.resourceName(),
                    String.valueOf(e.getMessage()),
                    "replace it at the source");
        }
        refused.add(refusal);
        if (entry.permissionType() != ALLOW) {
            lost.add(new LostDenial(
                    resource.resourceType(),
                    resource.patternType() != LITERAL,
                    resource.resourceName(),
                    entry.principal()));
        }
    }

    /** The source's authorizer may take {@code Group:*} for a wildcard, which it is not here. */
    private static boolean isNamedGroup(Principal principal) {
        return principal.isGroup() && !principal.name().equals(ResourcePattern.WILDCARD);
    }

    private static boolean overlap(ResourcePattern one, ResourcePattern other) {
        return includes(one, other.name()) || includes(other, one.name());
    }

    private static boolean includes(ResourcePattern pattern, String name) {
        return pattern.prefixed()
                ? name.startsWith(pattern.name())
                : pattern.name().equals(name) || pattern.name().equals(ResourcePattern.WILDCARD);
    }

    /** A denial that is not copied. Whatever its operation, it counts against all, since some imply others. */
    private record LostDenial(byte resourceType, boolean prefixed, String name, String principal) {
        boolean restricts(Acl allowance) {
            ResourceType type = allowance.pattern().type();
            boolean otherUser = principal.startsWith("User:")
                    && !principal.equals("User:*")
                    && allowance.principal().isUser()
                    && !allowance.principal().name().equals(ResourcePattern.WILDCARD)
                    && !principal.equals(allowance.principal().toString());
            return type.code() == resourceType
                    && !otherUser
                    && overlap(allowance.pattern(), new ResourcePattern(type, prefixed, name));
        }
    }
}
