package io.flotilla.broker.quota;

import static io.flotilla.broker.quota.QuotaEntity.DEFAULT;

import io.flotilla.wire.message.ClusterQuotaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All quotas of a cluster. Immutable.
 *
 * @param entities each has at least one quota
 */
public record QuotaTable(TreePMap<QuotaEntity, TreePMap<QuotaKey, Double>> entities) {
    public static final QuotaTable EMPTY = new QuotaTable(TreePMap.empty());

    /** Returns the quotas that are set on exactly this entity. */
    public Map<QuotaKey, Double> of(QuotaEntity entity) {
        return entities.getOrDefault(entity, TreePMap.empty());
    }

    /**
     * Returns this table after a metadata record.
     *
     * @throws IllegalStateException if this version does not know the record's key
     */
    public QuotaTable with(ClusterQuotaRecord record) {
        QuotaEntity entity = new QuotaEntity(record.user(), record.clientId(), record.ip());
        QuotaKey key = QuotaKey.named(record.key())
                .orElseThrow(() -> new IllegalStateException("metadata log: unknown quota " + record.key()));
        TreePMap<QuotaKey, Double> before = entities.getOrDefault(entity, TreePMap.empty());
        TreePMap<QuotaKey, Double> after = record.remove() ? before.minus(key) : before.plus(key, record.value());
        return new QuotaTable(after.isEmpty() ? entities.minus(entity) : entities.plus(entity, after));
    }

    /** Returns the records that rebuild this table. */
    public List<ClusterQuotaRecord> toRecords() {
        List<ClusterQuotaRecord> records = new ArrayList<>();
        entities.forEach((entity, quotas) -> quotas.forEach((key, value) -> records.add(record(entity, key, value))));
        return records;
    }

    /** Returns the record that sets a quota, or removes it if the value is null. */
    public static ClusterQuotaRecord record(QuotaEntity entity, QuotaKey key, @Nullable Double value) {
        return new ClusterQuotaRecord(
                entity.user(), entity.clientId(), entity.ip(), key.title(), value == null ? 0 : value, value == null);
    }

    /**
     * Returns the quotas that can limit a user at an address. Of those for single client ids, it has only the user's own and those for
     * {@code clientId}, since the others name other users' applications.
     */
    public List<ClusterQuotaRecord> applyingTo(String user, String clientId, String ip) {
        Stream<String> ownClients = entities.keySet().stream()
                .filter(entity -> user.equals(entity.user()))
                .map(QuotaEntity::clientId)
                .filter(Objects::nonNull);
        Stream<Limit> ofClients = Stream.concat(Stream.of(DEFAULT, clientId), ownClients)
                .flatMap(client ->
                        Stream.of(QuotaKey.values()).flatMap(key -> Stream.ofNullable(forClient(key, user, client))));
        return Stream.concat(ofClients, Stream.ofNullable(forIp(ip)))
                .map(limit -> record(limit.entity(), limit.key(), limit.value()))
                .distinct()
                .toList();
    }

    /** Returns the most specific quota of a client, in Kafka's order of precedence; null if it has none. */
    @Nullable
    Limit forClient(QuotaKey key, String user, String clientId) {
        for (String userName : new String[] {user, DEFAULT, null}) {
            for (String clientName : new String[] {clientId, DEFAULT, null}) {
                QuotaEntity entity = new QuotaEntity(userName, clientName, null);
                Double value = of(entity).get(key);
                if (value != null) {
                    QuotaEntity owner = new QuotaEntity(
                            userName == null ? null : user, clientName == null ? null : shortened(clientId), null);
                    return new Limit(key, entity, value, owner);
                }
            }
        }
        return null;
    }

    /** Returns the connection quota of an address; null if it has none. */
    @Nullable
    Limit forIp(String ip) {
        QuotaEntity owner = new QuotaEntity(null, null, ip);
        for (QuotaEntity entity : List.of(owner, new QuotaEntity(null, null, DEFAULT))) {
            Double value = of(entity).get(QuotaKey.CONNECTION);
            if (value != null) {
                return new Limit(QuotaKey.CONNECTION, entity, value, owner);
            }
        }
        return null;
    }

    /** Clients choose their ids, up to 32 KB each, and every bucket keeps one in memory. */
    private static String shortened(String clientId) {
        return clientId.substring(0, Math.min(clientId.length(), Limit.MAX_CLIENT_ID_LENGTH));
    }
}
