package io.flotilla.sim;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes records and makes mistakes, one at a time. It repeats each request until it succeeds, so it knows what every partition has held,
 * whatever trims and compaction remove.
 */
@NullMarked
final class TimeWorkload {
    /** Transfers keep the sum of its values at 0. */
    static final String ACCOUNTS = "accounts";

    static final List<String> GROUPS = List.of("readers", "auditors");

    private static final String TABLE = "table";
    private static final String TIERED = "tiered";
    private static final String TELLER = "teller";
    private static final int KEYS = 5;

    /** A record as a consumer gets it; the value of a tombstone is null. */
    record Entry(long offset, String key, @Nullable String value) {}

    /** What a partition has held. */
    static final class Log {
        final List<Entry> entries = new ArrayList<>();
        /** By a record's offset, that of its commit marker; the highest value if it has none. Plain records are absent. */
        final Map<Long, Long> markers = new HashMap<>();
        /** By group, all offsets that it has committed. */
        final Map<String, Set<Long>> commits = new HashMap<>();

        long endOffset;
        int plainRecords;

        /** The committed records of a log that ends at {@code end}. */
        List<Entry> between(long start, long end) {
            return entries.stream()
                    .filter(entry ->
                            entry.offset() >= start && markers.getOrDefault(entry.offset(), entry.offset()) < end)
                    .toList();
        }
    }

    private final RestoreOperator operator;
    private final RandomGenerator random;
    private final TimePlan plan;
    private final List<String> topics;
    private final Map<String, UUID> ids = new HashMap<>();
    private final Map<UUID, List<Log>> logs = new HashMap<>();
    private final Set<UUID> compacted = new HashSet<>();
    /** The delete delay, by the simulated time from which it may have applied. */
    private final NavigableMap<Long, Integer> delays = new TreeMap<>();

    private long plainId;
    private long tellerId;
    private short tellerEpoch;
    private int values;

    TimeWorkload(RestoreOperator operator, TimePlan plan) {
        this.operator = operator;
        this.random = operator.world.newRandom();
        this.plan = plan;
        this.topics = plan.mistakes() ? List.of(ACCOUNTS, TABLE, TIERED) : List.of(ACCOUNTS);
        delays.put(0L, plan.deleteDelayMs());
    }

    void setUp() {
        topics.forEach(this::create);
        operator.createCoordinators();
        plainId = initProducer(null).producerId();
        if (plan.transactions()) {
            operator.insist(
                    FindCoordinatorRequest.builder()
                            .keyType((byte) 1)
                            .coordinatorKeys(List.of(TELLER))
                            .build(),
                    FindCoordinatorResponse.class,
                    response -> response.coordinators().getFirst().errorCode());
            InitProducerIdResponse teller = initProducer(TELLER);
            tellerId = teller.producerId();
            tellerEpoch = teller.producerEpoch();
        }
    }

    private InitProducerIdResponse initProducer(@Nullable String transactionalId) {
        return operator.insist(
                new InitProducerIdRequest(transactionalId, 600_000, -1, (short) -1),
                InitProducerIdResponse.class,
                InitProducerIdResponse::errorCode);
    }

    /** Empty for a partition that the workload has not written yet. */
    Log log(UUID topicId, int partition) {
        List<Log> all = logs.getOrDefault(topicId, List.of());
        return partition < all.size() ? all.get(partition) : new Log();
    }

    boolean wasCompacted(UUID topicId) {
        return compacted.contains(topicId);
    }

    /** The shortest delete delay since a simulated time, in milliseconds. */
    int shortestDelaySince(long nanos) {
        return Collections.min(
                delays.tailMap(delays.floorKey(Math.max(0, nanos)), true).values());
    }

    void step() {
        int kind = plan.mistakes() ? random.nextInt(40) : 0;
        Partition partition = anyPartition(any(topics));
        operator.world.note("step " + kind + " with " + partition);
        if (kind < 6 && plan.transactions()) {
            transfer();
        } else if (kind < 27) {
            put();
        } else if (kind < 32) {
            seek(partition);
        } else if (kind < 35) {
            trim(partition);
        } else if (kind == 35) {
            recreate(partition.topic());
        } else if (kind == 36 || (kind == 37 && random.nextBoolean())) {
            addPartition(partition.topic());
        } else if (kind == 37) {
            int delayMs = any(TimePlan.DELAYS_MS);
            operator.world.note("the delete delay becomes " + delayMs + " ms");
            delays.put(
                    operator.world.now(), Math.min(delayMs, delays.lastEntry().getValue()));
            operator.configure(
                    ConfigRequests.allBrokers(Map.of("remote.storage.delete.delay.ms", String.valueOf(delayMs))));
            delays.put(operator.world.now(), delayMs);
        } else if (kind == 38) {
            compacted.add(ids.get(ACCOUNTS));
            operator.configure(ConfigRequests.topic(ACCOUNTS, Map.of("cleanup.policy", "compact,delete")));
        } else {
            operator.configure(ConfigRequests.topic(
                    partition.topic(), Map.of("retention.ms", random.nextBoolean() ? "300" : "-1")));
        }
        operator.pass(random.nextInt(80));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Partition anyPartition(String topic) {
        return new Partition(topic, random.nextInt(logs(topic).size()));
    }

    private List<Log> logs(String topic) {
        return Objects.requireNonNull(logs.get(ids.get(topic)));
    }

    private Log log(Partition partition) {
        return logs(partition.topic()).get(partition.number());
    }

    private void put() {
        Partition partition = anyPartition(random.nextBoolean() ? TABLE : any(topics));
        String value = random.nextInt(8) == 0 ? null : String.valueOf(++values);
        write(partition, value, false, log(partition).plainRecords++);
    }

    private void transfer() {
        Map<Partition, List<Long>> written = new LinkedHashMap<>();
        for (int left = 1 + random.nextInt(1 + plan.partitions() / 4); left > 0; left--) {
            int amount = ++values;
            for (int value : List.of(amount, -amount)) {
                Partition partition = anyPartition(plan.mistakes() ? any(topics) : ACCOUNTS);
                List<Long> offsets = written.computeIfAbsent(partition, first -> new ArrayList<>());
                offsets.add(write(partition, String.valueOf(value), true, offsets.size()));
            }
        }
        if (plan.mistakes() && random.nextInt(3) == 0) {
            put();
            operator.pass(random.nextInt(300));
        }
        boolean commits = random.nextInt(5) > 0;
        EndTxnResponse ended = operator.insist(
                new EndTxnRequest(TELLER, tellerId, tellerEpoch, commits),
                EndTxnResponse.class,
                EndTxnResponse::errorCode);
        tellerId = ended.producerId();
        tellerEpoch = ended.producerEpoch();
        written.forEach((partition, offsets) -> {
            Log log = log(partition);
            long marker = log.endOffset++;
            offsets.forEach(offset -> log.markers.put(offset, commits ? marker : Long.MAX_VALUE));
            // The next write must follow the marker.
            operator.await(() -> operator.highWatermark(partition) > marker, "a marker does not arrive");
        });
    }

    private long write(Partition partition, @Nullable String value, boolean transactional, int sequence) {
        String key = "k" + random.nextInt(KEYS);
        long nowMs = operator.millis();
        Supplier<ApiMessage> request = () -> {
            try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
                if (transactional) {
                    batch.producer(tellerId, tellerEpoch, sequence).transactional();
                } else {
                    batch.producer(plainId, (short) 0, sequence);
                }
                batch.append(nowMs, key, value);
                return ProduceRequest.builder()
                        .transactionalId(transactional ? TELLER : null)
                        .acks((short) -1)
                        .timeoutMs(1_000)
                        .topicData(List.of(ProduceRequest.Topic.builder()
                                .topicId(Objects.requireNonNull(ids.get(partition.topic())))
                                .partitionData(List.of(new ProduceRequest.Partition(partition.number(), batch.build())))
                                .build()))
                        .build();
            }
        };
        long offset = operator.insistAt(
                        partition,
                        request,
                        ProduceResponse.class,
                        response -> response.responses()
                                .getFirst()
                                .partitionResponses()
                                .getFirst()
                                .errorCode())
                .responses()
                .getFirst()
                .partitionResponses()
                .getFirst()
                .baseOffset();
        Log log = log(partition);
        log.entries.add(new Entry(offset, key, value));
        log.endOffset = offset + 1;
        return offset;
    }

    private void seek(Partition partition) {
        Log log = log(partition);
        String group = any(GROUPS);
        long offset = random.nextLong(log.endOffset + 1);
        log.commits.computeIfAbsent(group, first -> new HashSet<>()).add(offset);
        operator.commit(group, partition, offset);
    }

    private void trim(Partition partition) {
        var request = PlainRequests.deleteRecords(partition, random.nextLong(log(partition).endOffset + 1), 6_000);
        operator.insistAt(
                partition,
                () -> request,
                DeleteRecordsResponse.class,
                response -> response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private void recreate(String topic) {
        operator.delete(topic);
        create(topic);
    }

    private void create(String topic) {
        Map<String, String> settings =
                new TreeMap<>(topic.equals(TIERED) ? TierWorkload.TIERED : Map.of("backup.enable", "true"));
        if (plan.mistakes() && !topic.equals(TIERED)) {
            settings.putAll(
                    Map.of("segment.ms", "150", "delete.retention.ms", "100", "min.cleanable.dirty.ratio", "0.1"));
            settings.put("cleanup.policy", topic.equals(TABLE) ? "compact,delete" : "delete");
        }
        UUID id = operator.create(topic, plan.partitions(), settings);
        ids.put(topic, id);
        logs.put(
                id,
                Stream.generate(Log::new).limit(plan.partitions()).collect(Collectors.toCollection(ArrayList::new)));
        if (topic.equals(TABLE)) {
            compacted.add(id);
        }
    }

    private void addPartition(String topic) {
        var request = new CreatePartitionsRequest(
                List.of(new CreatePartitionsRequest.Topic(topic, logs(topic).size() + 1, null)),
                ScriptedCluster.TIMEOUT_MS,
                false);
        operator.insist(
                request,
                CreatePartitionsResponse.class,
                response -> RestoreOperator.unless(
                        ErrorCode.INVALID_PARTITIONS,
                        response.results().getFirst().errorCode()));
        logs(topic).add(new Log());
    }
}
