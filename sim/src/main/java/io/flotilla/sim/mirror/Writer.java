package io.flotilla.sim.mirror;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Event;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.RefusalPhrases;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer that writes to every broker that takes itself for a leader, one batch per partition at a time. All writers have
 * the same producer id, so the one on a mirror collides with the one that it copied. That one tries from before the promotion on.
 */
public final class Writer implements Workload {
    private static final long PRODUCER_ID = 7;
    private static final int TIMEOUT_MS = 2_000;
    private static final int KEYS = 8;

    private static final class Lane {
        final List<Event.Keyed> unacknowledged = new ArrayList<>();
        short epoch;
        int sequence;

        /** Of the last leader that acknowledged. An earlier one would rightly miss that batch in the sequence. */
        int term;

        boolean waits;
        boolean concluded;
        String trouble = "no answer";
    }

    private final Site site;
    private final CopyOracle oracle;
    private final SimClient client;
    private final RandomGenerator random;
    private final Predicate<String> topics;
    private final boolean toMirrors;
    private final Map<PartitionId, Lane> lanes = new HashMap<>();
    private int written;
    private long acknowledged;
    private boolean concluding;

    public Writer(String name, Site site, CopyOracle oracle, Predicate<String> topics, boolean toMirrors) {
        this.site = site;
        this.oracle = oracle;
        this.client = site.newClient(name);
        this.random = client.process().newGenerator();
        this.topics = topics;
        this.toMirrors = toMirrors;
    }

    /** Counts records. */
    public long acknowledged() {
        return acknowledged;
    }

    @Override
    public void start() {
        client.after(random.nextInt(20, 200), this::start);
        for (Site.Hosted hosted : site.replicas()) {
            if (hosted.replica().isLeading()) {
                Track track = oracle.track(hosted.replica());
                Lane lane = lanes.computeIfAbsent(track.id, id -> new Lane());
                int oneIn = concluding ? 1 : toMirrors ? 6 : track.topic.equals(MirrorPlan.FRAGILE) ? 1 : 2;
                if (topics.test(track.topic) && !lane.waits && !lane.concluded && random.nextInt(oneIn) == 0) {
                    send(hosted, track, lane);
                }
            }
        }
    }

    private void send(Site.Hosted leader, Track track, Lane lane) {
        int term = leader.replica().term();
        if (term < lane.term) {
            return;
        }
        Partition partition = new Partition(track.topic, track.id.partition());
        for (int left = lane.unacknowledged.isEmpty() ? random.nextInt(1, 4) : 0; left > 0; left--) {
            lane.unacknowledged.add(new Event.Keyed(
                    partition, client.name() + "/" + written++, "key" + random.nextInt(KEYS), random.nextInt(4) == 0));
        }
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(TIMEOUT_MS)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .topicId(track.id.topicId())
                        .partitionData(List.of(new ProduceRequest.Partition(partition.number(), encode(lane))))
                        .build()))
                .build();
        lane.waits = true;
        client.call(leader.broker(), request, ProduceResponse.class, TIMEOUT_MS + 500, response -> {
            lane.waits = false;
            if (response != null) {
                answered(
                        track,
                        lane,
                        term,
                        response.responses().get(0).partitionResponses().get(0));
            }
        });
    }

    private ByteBuf encode(Lane lane) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            builder.producer(PRODUCER_ID, lane.epoch, lane.sequence)
                    .compression(random.nextInt(16) == 0 ? Compression.GZIP : Compression.NONE);
            for (Event.Keyed record : lane.unacknowledged) {
                KeyedRecords.append(builder, client.process().millis(), record, new byte[random.nextInt(1, 600)]);
            }
            return builder.build();
        }
    }

    private void answered(Track track, Lane lane, int term, ProduceResponse.Partition answer) {
        ErrorCode error = ErrorCode.of(answer.errorCode());
        lane.trouble = error + ": " + answer.errorMessage();
        if (error == ErrorCode.NONE) {
            checkAcknowledged(track, lane, answer.baseOffset());
            acknowledged += lane.unacknowledged.size();
            lane.sequence += lane.unacknowledged.size();
            lane.unacknowledged.clear();
            lane.term = term;
            lane.concluded = concluding;
        } else if (error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && track.former() != null) {
            lane.epoch++;
            lane.sequence = 0;
            lane.unacknowledged.clear();
        } else if (!error.isRetriable()
                || (RefusalPhrases.refusesWrites(answer.errorMessage()) && !mayRefuseWrites())) {
            oracle.fail(track, "refuses sequence " + lane.sequence + " of " + client.name() + " with " + lane.trouble);
        }
    }

    private boolean mayRefuseWrites() {
        return toMirrors
                || client.world().excuse(Excuse.CLOSED_PRIMARY, site.oracle().mayBeClosed());
    }

    private void checkAcknowledged(Track track, Lane lane, long baseOffset) {
        if (toMirrors && track.promotedAt() < 0) {
            oracle.fail(track, "has acknowledged offset " + baseOffset + " before its promotion");
        }
        for (int i = 0; i < lane.unacknowledged.size() && track.former() == null; i++) {
            String id = lane.unacknowledged.get(i).key();
            Stored stored = track.ledger().at(baseOffset + i);
            if (stored == null || !stored.id().equals(id)) {
                oracle.fail(
                        track,
                        "has acknowledged " + id + " at offset " + (baseOffset + i) + ", where it has " + stored);
            }
        }
    }

    /** Writes one more batch to each partition. */
    @Override
    public void conclude() {
        concluding = true;
    }

    @Override
    public @Nullable String unfinished() {
        for (TopicInfo topic : site.image().topics()) {
            for (int i = 0;
                    i < topic.partitions() && Site.isOfClients(topic.name()) && topics.test(topic.name());
                    i++) {
                Lane lane = lanes.get(new PartitionId(topic.id(), i));
                if (lane == null || !lane.concluded) {
                    return client.name() + " still writes to " + topic.name() + "-" + i + ": "
                            + (lane == null ? "no leader" : lane.trouble);
                }
            }
        }
        return null;
    }
}
