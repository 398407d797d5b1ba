package io.flotilla.broker.controller;

import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.rules.Duplicates;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import io.flotilla.wire.message.ClusterQuotaRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sets and removes client quotas. All changes of one entity succeed or fail together. Made for one request. */
@NullMarked
public final class QuotaChanges {
    private static final int MAX_ENTITIES = 100_000;

    private final MetadataState state;
    private final Growth growth;
    private final List<MachineRecord> records = new ArrayList<>();
    private final Set<QuotaEntity> seen = new HashSet<>();
    /** Includes the changes of this request so far. */
    private QuotaTable table;

    QuotaChanges(MetadataState state, Growth growth) {
        this.state = state;
        this.growth = growth;
        this.table = state.quotas;
    }

    /** Returns the result for an entry of a request. */
    public static AlterClientQuotasResponse.Entry result(
            AlterClientQuotasRequest.Entry entry, short errorCode, @Nullable String message) {
        List<AlterClientQuotasResponse.Entity> entity = entry.entity().stream()
                .map(part -> new AlterClientQuotasResponse.Entity(part.entityType(), part.entityName()))
                .toList();
        return new AlterClientQuotasResponse.Entry(errorCode, message, entity);
    }

    Outcome<AlterClientQuotasResponse> alter(AlterClientQuotasRequest request) {
        List<AlterClientQuotasResponse.Entry> results = new ArrayList<>();
        for (AlterClientQuotasRequest.Entry entry : request.entries()) {
            try {
                alter(entity(entry), entry.ops());
                results.add(result(entry, ErrorCode.NONE.code(), null));
            } catch (IllegalArgumentException e) {
                results.add(result(entry, ErrorCode.INVALID_REQUEST.code(), e.getMessage()));
            } catch (Refusal refusal) {
                results.add(result(entry, refusal.code(), refusal.getMessage()));
            }
        }
        return new Outcome<>(request.validateOnly() ? List.of() : records, new AlterClientQuotasResponse(0, results));
    }

    private static QuotaEntity entity(AlterClientQuotasRequest.Entry entry) {
        Map<String, String> names = new LinkedHashMap<>();
        for (AlterClientQuotasRequest.Entity part : entry.entity()) {
            if ("".equals(part.entityName())) {
                throw new IllegalArgumentException(
                        "The name of a " + part.entityType() + " cannot be empty; use the default entity instead");
            }
            String name = Objects.requireNonNullElse(part.entityName(), QuotaEntity.DEFAULT);
            if (names.put(part.entityType(), name) != null) {
                throw Duplicates.refusal("entity type " + part.entityType());
            }
        }
        return QuotaEntity.of(names);
    }

    private void alter(QuotaEntity entity, List<AlterClientQuotasRequest.Op> ops) {
        if (!seen.add(entity)) {
            throw Duplicates.refusal("entity " + entity);
        }
        Set<String> repeated = Duplicates.in(ops, AlterClientQuotasRequest.Op::key);
        if (!repeated.isEmpty()) {
            throw Duplicates.refusal("quota " + repeated);
        }
        List<ClusterQuotaRecord> changes = new ArrayList<>();
        QuotaTable changed = table;
        for (AlterClientQuotasRequest.Op op : ops) {
            if (op.remove()
                    && QuotaKey.named(op.key())
                            .filter(QuotaKey.of(entity)::contains)
                            .isEmpty()) {
                // What cannot be set is not there, so its removal is no error.
                continue;
            }
            QuotaKey key = key(entity, op.key());
            if (!op.remove()) {
                key.check(op.value());
            }
            Double value = op.remove() ? null : Double.valueOf(op.value());
            if (!Objects.equals(value, table.of(entity).get(key))) {
                ClusterQuotaRecord change = QuotaTable.record(entity, key, value);
                changes.add(change);
                changed = changed.with(change);
            }
        }
        if (changed.entities().size() > MAX_ENTITIES) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "At most " + MAX_ENTITIES + " entities can have quotas; remove some, or use a default entity");
        }
        growth.admit(
                MetadataSize.Kind.QUOTAS,
                changes.stream()
                        .mapToLong(change -> MetadataSize.growth(state, change))
                        .sum());
        table = changed;
        changes.forEach(change -> records.add(RecordType.encode(change)));
    }

    private static QuotaKey key(QuotaEntity entity, String name) {
        List<QuotaKey> allowed = QuotaKey.of(entity);
        return QuotaKey.named(name)
                .filter(allowed::contains)
                .orElseThrow(() -> new IllegalArgumentException("Invalid quota '%s'; %s can have %s"
                        .formatted(
                                name,
                                entity,
                                allowed.stream().map(QuotaKey::title).toList())));
    }
}
