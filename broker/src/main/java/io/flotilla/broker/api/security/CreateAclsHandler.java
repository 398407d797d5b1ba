package io.flotilla.broker.api.security;

import io.flotilla.broker.controller.AclChanges;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.HostPattern;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateAclsResponse;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** CreateAcls (30), versions 1 to 3. */
@NullMarked
public final class CreateAclsHandler extends AclChangeHandler<CreateAclsRequest, CreateAclsResponse> {
    private final MetadataCache metadata;

    /** Creates the handler; {@code enabled} tells whether this broker has an authorizer. */
    public CreateAclsHandler(MetadataLeader leader, MetadataCache metadata, boolean enabled) {
        super(leader, enabled, AclChanges::create);
        this.metadata = metadata;
    }

    /** The metadata leader may be an older broker, which would store any host, so this broker refuses the request itself. */
    @Override
    public boolean isLocal(CreateAclsRequest request) {
        return hostThatOlderBrokersIgnore(request).isPresent();
    }

    @Override
    void validate(CreateAclsRequest request) {
        Optional<HostPattern> tooNew = hostThatOlderBrokersIgnore(request);
        if (tooNew.isPresent()) {
            // The whole request fails: its allowances may be safe only together with its denials.
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The host '" + tooNew.get() + "' needs " + Feature.FORMAT.title() + " "
                            + FormatGate.PARSED_ACL_HOSTS.since()
                            + ", because older brokers would ignore it. Finish the upgrade of all brokers, or name single addresses in"
                            + " full, such as 10.1.2.3 or 0:0:0:0:0:0:0:1");
        }
    }

    private Optional<HostPattern> hostThatOlderBrokersIgnore(CreateAclsRequest request) {
        if (metadata.image().features().allows(FormatGate.PARSED_ACL_HOSTS)) {
            return Optional.empty();
        }
        return request.creations().stream()
                .limit(AclChanges.MAX_CHANGES)
                .map(creation -> HostPattern.of(creation.host()))
                .filter(HostPattern::needsParsing)
                .findFirst();
    }

    @Override
    public List<Change> changes(CreateAclsRequest request, CreateAclsResponse response) {
        return IntStream.range(0, request.creations().size())
                .mapToObj(i -> change(
                        request.creations().get(i), response.results().get(i).errorCode()))
                .toList();
    }

    private static Change change(CreateAclsRequest.Creation creation, short errorCode) {
        try {
            return change(AclChanges.parse(creation), errorCode);
        } catch (IllegalArgumentException e) {
            return new Change("UNKNOWN", creation.resourceName(), "invalid ACL", errorCode);
        }
    }

    @Override
    public CreateAclsResponse error(
            RequestContext context, CreateAclsRequest request, ErrorCode error, String message) {
        return new CreateAclsResponse(
                0,
                Collections.nCopies(request.creations().size(), new CreateAclsResponse.Result(error.code(), message)));
    }
}
