package io.flotilla.broker.api.quota;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeClientQuotasRequest;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** DescribeClientQuotas (KIP-546): the quotas that are set on entities, not the ones that result for a client. */
public final class DescribeClientQuotasHandler
        implements Handler<DescribeClientQuotasRequest, DescribeClientQuotasResponse> {
    private static final byte MATCH_NAME = 0;
    private static final byte MATCH_DEFAULT = 1;
    private static final byte MATCH_ANY = 2;

    private final MetadataCache metadata;

    public DescribeClientQuotasHandler(MetadataCache metadata) {
        this.metadata = metadata;
    }

    @Override
    public Access<DescribeClientQuotasRequest, DescribeClientQuotasResponse> access() {
        return Access.cluster(Operation.DESCRIBE_CONFIGS);
    }

    @Override
    public CompletableFuture<DescribeClientQuotasResponse> handle(
            RequestContext context, DescribeClientQuotasRequest request) {
        Map<String, Predicate<String>> filter = filter(request);
        List<DescribeClientQuotasResponse.Entry> entries = new ArrayList<>();
        metadata.image().quotas().entities().forEach((entity, quotas) -> {
            Map<String, String> names = entity.names();
            if (matches(filter, names) && (!request.strict() || names.size() == filter.size())) {
                entries.add(entry(names, quotas));
            }
        });
        return CompletableFuture.completedFuture(
                new DescribeClientQuotasResponse(0, ErrorCode.NONE.code(), "", entries));
    }

    private static boolean matches(Map<String, Predicate<String>> filter, Map<String, String> names) {
        return filter.entrySet().stream().allMatch(component -> {
            String name = names.get(component.getKey());
            return name != null && component.getValue().test(name);
        });
    }

    /** Returns a test of names for each entity type in the request. */
    private static Map<String, Predicate<String>> filter(DescribeClientQuotasRequest request) {
        Map<String, Predicate<String>> filter = new LinkedHashMap<>();
        for (DescribeClientQuotasRequest.Component component : request.components()) {
            String type = component.entityType();
            if (!QuotaEntity.TYPES.contains(type)) {
                // Kafka takes an unknown type for one of a later version.
                throw new ApiException(
                        type.isEmpty() ? ErrorCode.INVALID_REQUEST : ErrorCode.UNSUPPORTED_VERSION,
                        "Unknown entity type '" + type + "'; the types are " + QuotaEntity.TYPES);
            }
            if (filter.put(type, test(component)) != null) {
                throw invalid("Entity type " + type + " appears more than once in the filter");
            }
        }
        if (filter.containsKey(QuotaEntity.IP) && filter.size() > 1) {
            throw invalid("A filter cannot combine ip with user or client-id");
        }
        return filter;
    }

    private static Predicate<String> test(DescribeClientQuotasRequest.Component component) {
        if ((component.matchType() == MATCH_NAME) != (component.match() != null)) {
            throw invalid("A filter needs a name for match type 0, and none for the others");
        }
        return switch (component.matchType()) {
            case MATCH_NAME -> {
                String wanted = stored(component);
                yield name -> !name.equals(QuotaEntity.DEFAULT) && name.equals(wanted);
            }
            case MATCH_DEFAULT -> QuotaEntity.DEFAULT::equals;
            case MATCH_ANY -> name -> true;
            default -> throw invalid("Unknown match type " + component.matchType() + "; the types are 0, 1 and 2");
        };
    }

    /** Returns a name in the form in which the metadata has it. */
    private static String stored(DescribeClientQuotasRequest.Component component) {
        try {
            return component.entityType().equals(QuotaEntity.IP)
                    ? QuotaEntity.canonicalIp(component.match())
                    : component.match();
        } catch (IllegalArgumentException e) {
            // No entity has this name.
            return component.match();
        }
    }

    private static DescribeClientQuotasResponse.Entry entry(Map<String, String> names, Map<QuotaKey, Double> quotas) {
        List<DescribeClientQuotasResponse.Entity> entity = new ArrayList<>();
        names.forEach((type, name) -> entity.add(
                new DescribeClientQuotasResponse.Entity(type, name.equals(QuotaEntity.DEFAULT) ? null : name)));
        List<DescribeClientQuotasResponse.Value> values = new ArrayList<>();
        quotas.forEach((key, value) -> values.add(new DescribeClientQuotasResponse.Value(key.title(), value)));
        return new DescribeClientQuotasResponse.Entry(entity, values);
    }

    private static ApiException invalid(String message) {
        return new ApiException(ErrorCode.INVALID_REQUEST, message);
    }

    @Override
    public DescribeClientQuotasResponse error(
            RequestContext context, DescribeClientQuotasRequest request, ErrorCode error, String message) {
        return new DescribeClientQuotasResponse(0, error.code(), message, null);
    }
}
