package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import io.flotilla.wire.message.CreateAclsResponse;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import io.flotilla.wire.message.DeleteAclsResponse;
import io.flotilla.wire.message.DescribeAclsRequest;
import io.flotilla.wire.message.DescribeAclsResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Manages ACLs, each in the form of the {@link Creation} that would create it. Failures are {@link ClientException}s. */
@NullMarked
public final class Acls {
    private final KafkaClient client;

    public Acls(KafkaClient client) {
        this.client = client;
    }

    /** Creates ACLs; one that exists already is no error. */
    public void create(List<Creation> acls) {
        client.retrying(() -> {
            CreateAclsResponse response = client.call(new CreateAclsRequest(acls));
            response.results()
                    .forEach(each -> client.check(
                            each.errorCode(), "creating ACLs", each.errorMessage(), Operation.ALTER.onCluster()));
            return response;
        });
    }

    /** Returns the ACLs that match a filter. */
    public List<Creation> list(Filter filter) {
        DescribeAclsRequest request = new DescribeAclsRequest(
                filter.resourceTypeFilter(),
                filter.resourceNameFilter(),
                filter.patternTypeFilter(),
                filter.principalFilter(),
                filter.hostFilter(),
                filter.operation(),
                filter.permissionType());
        return client.retrying(() -> {
            DescribeAclsResponse response = client.call(request);
            client.check(response.errorCode(), "listing ACLs", response.errorMessage(), Operation.DESCRIBE.onCluster());
            return response.resources().stream()
                    .flatMap(resource -> resource.acls().stream()
                            .map(acl -> new Creation(
                                    resource.resourceType(),
                                    resource.resourceName(),
                                    resource.patternType(),
                                    acl.principal(),
                                    acl.host(),
                                    acl.operation(),
                                    acl.permissionType())))
                    .toList();
        });
    }

    /** Deletes the ACLs that match any filter, and returns them. */
    public List<Creation> delete(List<Filter> filters) {
        return client.retrying(() -> {
            List<Creation> deleted = new ArrayList<>();
            DeleteAclsResponse response = client.call(new DeleteAclsRequest(filters));
            for (DeleteAclsResponse.FilterResult result : response.filterResults()) {
                client.check(result.errorCode(), "deleting ACLs", result.errorMessage(), Operation.ALTER.onCluster());
                for (DeleteAclsResponse.MatchingAcl acl : result.matchingAcls()) {
                    client.check(acl.errorCode(), "deleting ACLs", acl.errorMessage(), Operation.ALTER.onCluster());
                    deleted.add(new Creation(
                            acl.resourceType(),
                            acl.resourceName(),
                            acl.patternType(),
                            acl.principal(),
                            acl.host(),
                            acl.operation(),
                            acl.permissionType()));
                }
            }
            return deleted;
        });
    }
}
