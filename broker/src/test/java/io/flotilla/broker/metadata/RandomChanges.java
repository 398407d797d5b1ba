package io.flotilla.broker.metadata;

import io.flotilla.broker.metadata.security.AclRecords;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.QuotaTable;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.ClusterAssignmentRecord;
import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterBrokerRemovalRecord;
import io.flotilla.wire.message.ClusterBrokerStateRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterMirrorLinkRecord;
import io.flotilla.wire.message.ClusterMirrorLinkRemovalRecord;
import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import io.flotilla.wire.message.ClusterPartitionsRecord;
import io.flotilla.wire.message.ClusterPinRecord;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.ClusterRebalanceRecord;
import io.flotilla.wire.message.ClusterRecoveryRecord;
import io.flotilla.wire.message.ClusterRemoteDeletionRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import io.flotilla.wire.message.ClusterTopicRemovalRecord;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.message.Message;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws metadata records of every type, with every field in use. A new record type or field belongs here too. */
final class RandomChanges {
    private static final int BROKERS = 5;

    private final SplittableRandom random;

    RandomChanges(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns a record that may follow a state. */
    Message next(MetadataState state) {
        if (random.nextInt(12) == 0) {
            return userChange();
        }
        if (random.nextInt(12) == 0) {
            return balanceChange(state);
        }
        if (random.nextInt(12) == 0) {
            return mirrorChange(state);
        }
        if (random.nextInt(30) == 0) {
            return new ClusterRemoteDeletionRecord(
                    new UUID(0, random.nextInt(3)),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    new UUID(0, random.nextInt(3)));
        }
        if (random.nextInt(30) == 0) {
            return new ClusterRestoreRecord(
                    new UUID(0, random.nextInt(3)),
                    new UUID(1, random.nextInt(3)),
                    1 + random.nextInt(3),
                    List.of(random.nextLong(100)),
                    new UUID(2, random.nextInt(3)),
                    random.nextLong(1_000));
        }
        TopicInfo recovered = state.topicsByName.get("topic." + random.nextInt(100));
        if (recovered != null) {
            return new ClusterRecoveryRecord(
                    recovered.id(), random.nextInt(recovered.partitions()), random.nextInt(1 << 30));
        }
        return switch (random.nextInt(17)) {
            case 0 ->
                new ClusterIdRecord(
                        "cluster-" + random.nextInt(9),
                        random.nextBoolean(),
                        new UUID(0, random.nextInt(3)),
                        List.of("restore-" + random.nextInt(3)),
                        new UUID(0, random.nextInt(3)),
                        "founding");
            case 1 -> new ClusterVotersRecord(someBrokers());
            case 2 -> new ClusterProducerIdsRecord(random.nextLong(1L << 40));
            case 3 -> state.features.with(Map.of(Feature.FORMAT, 2)).toRecord();
            case 4 -> config(ConfigResource.BROKER, random.nextBoolean() ? "" : "" + random.nextInt(BROKERS));
            case 8 -> aclChange();
            case 5, 6, 7 -> brokerChange(state);
            case 16 ->
                config(
                        random.nextBoolean() ? ConfigResource.GROUP : ConfigResource.CLIENT_METRICS,
                        "name-" + random.nextInt(3));
            case 15 -> quotaChange();
            default -> topicChange(state);
        };
    }

    private Message balanceChange(MetadataState state) {
        TopicInfo topic = state.topicsByName.get("topic." + random.nextInt(8));
        if (topic != null && random.nextBoolean()) {
            return new ClusterPinRecord(topic.id(), List.of(random.nextInt(topic.partitions())), random.nextBoolean());
        }
        return random.nextBoolean()
                ? new ClusterBrokerStateRecord(random.nextInt(BROKERS), (byte) random.nextInt(3))
                : new ClusterRebalanceRecord(random.nextBoolean(), random.nextBoolean());
    }

    private Message mirrorChange(MetadataState state) {
        String link = "link-" + random.nextInt(2);
        TopicInfo topic = state.topicsByName.get("topic." + random.nextInt(8));
        if (topic != null && random.nextBoolean()) {
            return new ClusterMirrorTopicRecord(
                    topic.id(),
                    link,
                    "source-" + random.nextInt(2),
                    new UUID(2, random.nextInt(3)),
                    1 + random.nextInt(3),
                    (byte) random.nextInt(4),
                    topic.partitions(),
                    random.longs(random.nextInt(3), 0, 1000).boxed().toList(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.longs(random.nextInt(3), 0, 1000)
                            .mapToObj(n -> new ClusterMirrorTopicRecord.CutMark(n, n + 1, n + 2))
                            .toList(),
                    random.nextInt(1000),
                    random.nextBoolean(),
                    new byte[random.nextInt(3)]);
        }
        return random.nextInt(4) == 0
                ? new ClusterMirrorLinkRemovalRecord(link)
                : new ClusterMirrorLinkRecord(
                        link,
                        "source-" + random.nextInt(2),
                        "topic.*" + random.nextInt(2),
                        random.nextBoolean() ? null : "group.*",
                        random.nextBoolean(),
                        random.nextInt(1000),
                        random.nextBoolean(),
                        random.nextBoolean() ? List.of() : List.of("retired"),
                        true,
                        random.nextBoolean() ? null : "behind",
                        random.nextBoolean() ? List.of() : List.of(new UUID(2, 1)));
    }

    private Message aclChange() {
        Acl acl = new Acl(
                new ResourcePattern(
                        random.nextBoolean() ? ResourceType.TOPIC : ResourceType.GROUP,
                        random.nextBoolean(),
                        "name" + random.nextInt(2)),
                new Principal(random.nextBoolean() ? "User" : "Group", "user" + random.nextInt(2)),
                random.nextBoolean() ? "*" : "10.0.0.0/8",
                random.nextBoolean() ? Operation.READ : Operation.WRITE,
                random.nextBoolean());
        return random.nextInt(3) == 0
                ? AclRecords.added(acl, "link-" + random.nextInt(2))
                : AclRecords.of(acl, random.nextInt(3) == 0);
    }

    private Message userChange() {
        String name = "user-" + random.nextInt(3);
        byte mechanism = (byte) (1 + random.nextInt(2));
        return switch (random.nextInt(4)) {
            case 0 -> new ClusterScramKeyRecord(someBytes());
            case 1 -> new ClusterScramRemovalRecord(name, mechanism);
            default ->
                new ClusterScramCredentialRecord(
                        name,
                        mechanism,
                        4096 + random.nextInt(9),
                        someBytes(),
                        someBytes(),
                        someBytes(),
                        random.nextInt(3));
        };
    }

    private byte[] someBytes() {
        byte[] bytes = new byte[8];
        random.nextBytes(bytes);
        return bytes;
    }

    private Message brokerChange(MetadataState state) {
        int id = random.nextInt(BROKERS);
        if (state.brokers.containsKey(id) && random.nextInt(8) == 0) {
            return new ClusterBrokerRemovalRecord(id);
        }
        return ClusterBrokerRecord.builder()
                .brokerId(id)
                .incarnation(random.nextLong())
                .host("host-" + random.nextInt(9))
                .port(9000 + random.nextInt(9))
                .rack(random.nextBoolean() ? null : "rack-" + random.nextInt(9))
                .directories(someBrokers().stream().map(n -> new UUID(id, n)).toList())
                .features(List.of(new ClusterBrokerRecord.Feature("feature", (short) random.nextInt(9))))
                .endpoints(someBrokers().stream()
                        .map(n -> new ClusterBrokerRecord.Endpoint("LISTENER" + n, "host-" + n, 9000 + n))
                        .toList())
                .holdsLevels(random.nextBoolean())
                .build();
    }

    private Message quotaChange() {
        String[] names = {null, QuotaEntity.DEFAULT, "name"};
        QuotaEntity entity = random.nextInt(3) == 0
                ? new QuotaEntity(null, null, "10.0.0." + random.nextInt(2))
                : new QuotaEntity(names[random.nextInt(3)], names[1 + random.nextInt(2)], null);
        QuotaKey key =
                QuotaKey.of(entity).get(random.nextInt(QuotaKey.of(entity).size()));
        return QuotaTable.record(entity, key, random.nextInt(3) == 0 ? null : Double.valueOf(1 + random.nextInt(9)));
    }

    private Message topicChange(MetadataState state) {
        String name = "topic." + random.nextInt(8);
        TopicInfo topic = state.topicsByName.get(name);
        if (topic == null) {
            return new ClusterTopicRecord(
                    name,
                    new UUID(random.nextLong(), random.nextLong()),
                    somePartitions().map(ClusterTopicRecord.Partition::new).toList());
        }
        return switch (random.nextInt(8)) {
            case 0 -> new ClusterTopicRemovalRecord(topic.id());
            case 1 ->
                new ClusterPartitionsRecord(
                        topic.id(),
                        topic.partitions(),
                        somePartitions()
                                .map(ClusterPartitionsRecord.Partition::new)
                                .toList());
            case 2, 3 -> config(ConfigResource.TOPIC, name);
            default ->
                new ClusterAssignmentRecord(
                        topic.id(),
                        random.nextInt(topic.partitions()),
                        someBrokers(),
                        maybeBrokers(),
                        maybeBrokers(),
                        maybeBrokers());
        };
    }

    /** Some values are long, so that some snapshots have several parts. */
    private Message config(byte type, String resource) {
        String value = random.nextInt(3) == 0 ? null : "v".repeat(1 << random.nextInt(14));
        return new ClusterConfigRecord(type, resource, "name-" + random.nextInt(2), value);
    }

    private Stream<List<Integer>> somePartitions() {
        return IntStream.range(0, 1 + random.nextInt(3)).mapToObj(partition -> someBrokers());
    }

    private List<Integer> maybeBrokers() {
        return random.nextInt(3) == 0 ? someBrokers() : List.of();
    }

    private List<Integer> someBrokers() {
        return random.ints(3, 0, BROKERS).distinct().boxed().toList();
    }
}
