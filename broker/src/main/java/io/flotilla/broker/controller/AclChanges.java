package io.flotilla.broker.controller;

import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.AclFilter;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsResponse;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteAclsResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Creates and deletes ACLs. Made for one request, whose changes are atomic. */
@NullMarked
public final class AclChanges {
    /** Kafka's limit. */
    public static final int MAX_CHANGES = 10_000;

    private final MetadataState state;
    private final Growth growth;
    private final @Nullable Administrators administrators;
    private final SortedSet<Acl> changed = new TreeSet<>();

    /** {@code administrators} is null if the sender stays one whatever the ACLs say. */
    AclChanges(MetadataState state, Growth growth, @Nullable Administrators administrators) {
        this.administrators = administrators;
        this.growth = growth;
        this.state = state;
    }

    /** Adds the valid ACLs of a request; one that exists already is no error. */
    public Outcome<CreateAclsResponse> create(CreateAclsRequest request) {
        List<CreateAclsResponse.Result> results = new ArrayList<>();
        for (CreateAclsRequest.Creation creation : request.creations()) {
            try {
                add(parse(creation), request.creations().size());
                results.add(new CreateAclsResponse.Result(ErrorCode.NONE.code(), ""));
            } catch (IllegalArgumentException e) {
                results.add(new CreateAclsResponse.Result(ErrorCode.INVALID_REQUEST.code(), e.getMessage()));
            } catch (Refusal refusal) {
                results.add(new CreateAclsResponse.Result(refusal.code(), refusal.getMessage()));
            }
        }
        try {
            keepAnAdministrator(false);
            growth.admit(
                    MetadataSize.Kind.ACLS,
                    changed.stream()
                            .mapToLong(acl -> MetadataSize.growth(state, AclRecords.of(acl, false)))
                            .sum());
        } catch (Refusal refusal) {
            // The whole request fails: its allowances may be safe only together with its denials.
            var refused = new CreateAclsResponse.Result(refusal.code(), refusal.getMessage());
            results.replaceAll(result -> result.errorCode() == ErrorCode.NONE.code() ? refused : result);
            changed.clear();
        }
        return new Outcome<>(records(false), new CreateAclsResponse(0, results));
    }

    /**
     * Returns the ACL that a creation asks for.
     *
     * @throws IllegalArgumentException with a message for the client, if it is invalid
     */
    public static Acl parse(CreateAclsRequest.Creation creation) {
        return Acl.of(
                creation.resourceType(),
                creation.resourceName(),
                creation.resourcePatternType(),
                creation.principal(),
                creation.host(),
                creation.operation(),
                creation.permissionType());
    }

    private void add(Acl acl, int requested) {
        if (requested > MAX_CHANGES) {
            throw new Refusal(ErrorCode.POLICY_VIOLATION, "One request can create at most " + MAX_CHANGES + " ACLs");
        }
        if (acl.pattern().type() == ResourceType.CLUSTER
                && !acl.pattern().name().equals(ResourceType.CLUSTER_NAME)) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "The only valid name for the CLUSTER resource is " + ResourceType.CLUSTER_NAME);
        }
        String hostProblem = acl.hosts().problem();
        if (hostProblem != null) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, hostProblem);
        }
        // Creating an ACL that a mirror link copied makes it the operator's.
        if (!state.acls.all().contains(acl) || state.mirroredAcls.containsKey(acl)) {
            changed.add(acl);
        }
    }

    /** Removes the ACLs that the valid filters of a request match. */
    public Outcome<DeleteAclsResponse> delete(DeleteAclsRequest request) {
        List<DeleteAclsResponse.FilterResult> results = new ArrayList<>();
        int matches = 0;
        for (DeleteAclsRequest.Filter asked : request.filters()) {
            try {
                AclFilter filter = new AclFilter(
                        asked.resourceTypeFilter(),
                        asked.resourceNameFilter(),
                        asked.patternTypeFilter(),
                        asked.principalFilter(),
                        asked.hostFilter(),
                        asked.operation(),
                        asked.permissionType());
                List<Acl> matching = state.acls.select(filter, MAX_CHANGES + 1);
                matches += matching.size();
                if (matches > MAX_CHANGES) {
                    return refuse(
                            request, "One request can delete at most " + MAX_CHANGES + " ACLs; use narrower filters");
                }
                changed.addAll(matching);
                results.add(new DeleteAclsResponse.FilterResult(
                        ErrorCode.NONE.code(),
                        null,
                        matching.stream().map(AclChanges::deleted).toList()));
            } catch (IllegalArgumentException e) {
                results.add(invalid(e.getMessage()));
            }
        }
        try {
            keepAnAdministrator(true);
        } catch (Refusal refusal) {
            var refused = new DeleteAclsResponse.FilterResult(refusal.code(), refusal.getMessage(), List.of());
            results.replaceAll(result -> result.errorCode() == ErrorCode.NONE.code() ? refused : result);
            changed.clear();
        }
        return new Outcome<>(records(true), new DeleteAclsResponse(0, results));
    }

    private void keepAnAdministrator(boolean removed) {
        List<Acl> onCluster = changed.stream()
                .filter(acl -> acl.pattern().type() == ResourceType.CLUSTER)
                .toList();
        if (administrators != null && !onCluster.isEmpty()) {
            Acls next = state.acls;
            for (Acl acl : onCluster) {
                next = removed ? next.minus(acl) : next.plus(acl);
            }
            administrators.requireOne(next, state.scramUsers);
        }
    }

    private static Outcome<DeleteAclsResponse> refuse(DeleteAclsRequest request, String message) {
        return Outcome.read(
                new DeleteAclsResponse(0, Collections.nCopies(request.filters().size(), invalid(message))));
    }

    private static DeleteAclsResponse.FilterResult invalid(@Nullable String message) {
        return new DeleteAclsResponse.FilterResult(ErrorCode.INVALID_REQUEST.code(), message, List.of());
    }

    private static DeleteAclsResponse.MatchingAcl deleted(Acl acl) {
        return new DeleteAclsResponse.MatchingAcl(
                ErrorCode.NONE.code(),
                null,
                acl.pattern().type().code(),
                acl.pattern().name(),
                acl.pattern().patternType(),
                acl.principal().toString(),
                acl.host(),
                acl.operation().code(),
                acl.permissionType());
    }

    private List<MachineRecord> records(boolean removed) {
        return changed.stream()
                .map(acl -> RecordType.encode(AclRecords.of(acl, removed)))
                .toList();
    }
}
