package io.flotilla.sim.workloads.share;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareAcknowledgeResponse;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member's share session with one broker, one request at a time. It accepts most records, and releases, rejects or sits on the others.
 * It keeps the records of some fetches beyond their first lock, and only renews meanwhile. Acknowledgements ride on the next fetch or get a request of their own.
 */
@NullMarked
final class ShareSession {
    static final long TIMEOUT_MS = 2_500;

    private static final int PAUSE_MS = 80;

    private static final int HOLDS_ONE_IN = 25;
    /** The second step after an acquisition comes when its first lock has expired. */
    private static final int RENEW_MS = ShareWorkload.LOCK_MS * 6 / 10;

    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;
    private static final byte RENEW = 4;

    private final ShareMember member;
    private final SimClient client;
    private final Directory directory;
    private final Function<Partition, ShareLedger> ledgers;
    private final int broker;
    private final RandomGenerator random;

    private int epoch;
    private List<Partition> partitions = List.of();
    /** The acknowledgement types that the next request carries, by partition and offset. */
    private SortedMap<Partition, SortedMap<Long, Byte>> unsent = new TreeMap<>();
    /** The records whose locks it renews, until the response to their acknowledgement. */
    private RenewalCheck.@Nullable Hold hold;

    private int renewalsLeft;

    ShareSession(
            ShareMember member,
            SimClient client,
            Directory directory,
            Function<Partition, ShareLedger> ledgers,
            int broker) {
        this.member = member;
        this.client = client;
        this.directory = directory;
        this.ledgers = ledgers;
        this.broker = broker;
        this.random = client.process().newGenerator();
    }

    void poll() {
        if (hold != null && renewalsLeft-- > 0) {
            renew(hold);
            return;
        }
        if (hold != null) {
            hold.end();
            Partition held = hold.partition();
            hold.offsets().forEach(offset -> decide(held, offset));
        }
        List<Partition> wanted = member.assigned().stream()
                .filter(partition -> directory.knows(partition) && directory.leader(partition) == broker)
                .toList();
        if (epoch > 0 && (wanted.isEmpty() || (!unsent.isEmpty() && random.nextBoolean()))) {
            acknowledge(wanted.isEmpty(), false);
        } else if (wanted.isEmpty()) {
            client.after(2 * PAUSE_MS, this::poll);
        } else {
            fetch(wanted, false);
        }
    }

    private void renew(RenewalCheck.Hold held) {
        held.offsets().forEach(offset -> plan(held.partition(), offset, RENEW));
        if (random.nextBoolean()) {
            fetch(partitions, true);
        } else {
            acknowledge(false, true);
        }
    }

    private void fetch(List<Partition> wanted, boolean renewing) {
        SortedMap<Partition, SortedMap<Long, Byte>> sent = takeUnsent();
        // A partition that leaves the session may still be named for its acknowledgements.
        SortedSet<Partition> named = new TreeSet<>(wanted);
        named.addAll(sent.keySet());
        List<Partition> forgotten = partitions.stream()
                .filter(partition -> !named.contains(partition))
                .toList();
        partitions = List.copyOf(named);
        ShareFetchRequest request = ShareFetchRequest.builder()
                .groupId(ShareWorkload.GROUP)
                .memberId(member.id())
                .shareSessionEpoch(epoch)
                .isRenewAck(renewing)
                .maxWaitMs(renewing ? 0 : 200)
                .minBytes(renewing ? 0 : 1)
                .maxBytes(renewing ? 0 : Integer.MAX_VALUE)
                .maxRecords(renewing ? 0 : 1 + random.nextInt(100))
                .batchSize(1 + random.nextInt(100))
                .shareAcquireMode((byte) random.nextInt(2))
                .topics(byTopic(
                        partitions,
                        ShareFetchRequest.Topic::new,
                        partition -> new ShareFetchRequest.Partition(
                                partition.number(),
                                batches(sent.get(partition), ShareFetchRequest.AcknowledgementBatch::new))))
                .forgottenTopicsData(byTopic(forgotten, ShareFetchRequest.ForgottenTopic::new, Partition::number))
                .build();
        long sentAt = client.world().now();
        named.forEach(partition -> ledgers.apply(partition).fetchSent());
        client.call(broker, request, ShareFetchResponse.class, TIMEOUT_MS, response -> {
            named.forEach(partition -> ledgers.apply(partition).fetchEnded(response != null));
            if (response != null && response.errorCode() == ErrorCode.UNKNOWN_SERVER_ERROR.code()) {
                client.world().fail("broker " + broker + " failed on a ShareFetch: " + response.errorMessage(), null);
            } else if (response != null) {
                response.responses()
                        .forEach(topic -> topic.partitions().forEach(answer -> {
                            Partition partition = member.partition(topic.topicId(), answer.partitionIndex());
                            acknowledged(partition, sent.get(partition), answer.acknowledgeErrorCode(), sentAt);
                            fetched(partition, answer, sentAt);
                        }));
            }
            next(response != null && response.errorCode() == ErrorCode.NONE.code(), false, sentAt);
        });
    }

    private void fetched(Partition partition, ShareFetchResponse.Partition answer, long sentAt) {
        if (answer.errorCode() != ErrorCode.NONE.code()) {
            ledgers.apply(partition).fetchLost();
            directory.forget(partition);
            return;
        }
        ledgers.apply(partition).fetched(answer, sentAt);
        if (!member.isCalm() && random.nextInt(50) == 0) {
            return; // The locks expire.
        }
        Map<Long, Integer> deliveryCounts = new TreeMap<>();
        for (ShareFetchResponse.AcquiredRecords range : answer.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                deliveryCounts.put(offset, (int) range.deliveryCount());
            }
        }
        if (hold == null && !deliveryCounts.isEmpty() && !member.isCalm() && random.nextInt(HOLDS_ONE_IN) == 0) {
            hold = ledgers.apply(partition).renewals().hold(member.id(), deliveryCounts, sentAt);
            renewalsLeft = 1 + random.nextInt(2);
        } else {
            deliveryCounts.keySet().forEach(offset -> decide(partition, offset));
        }
    }

    private void decide(Partition partition, long offset) {
        int dice = random.nextInt(30);
        plan(partition, offset, member.isPoison(offset) || dice == 0 ? RELEASE : dice == 1 ? REJECT : ACCEPT);
    }

    private void plan(Partition partition, long offset, byte type) {
        unsent.computeIfAbsent(partition, key -> new TreeMap<>()).put(offset, type);
    }

    private void acknowledge(boolean closing, boolean renewing) {
        SortedMap<Partition, SortedMap<Long, Byte>> sent = takeUnsent();
        ShareAcknowledgeRequest request = ShareAcknowledgeRequest.builder()
                .groupId(ShareWorkload.GROUP)
                .memberId(member.id())
                .shareSessionEpoch(closing ? -1 : epoch)
                .isRenewAck(renewing)
                .topics(byTopic(
                        sent.keySet(),
                        ShareAcknowledgeRequest.Topic::new,
                        partition -> new ShareAcknowledgeRequest.Partition(
                                partition.number(),
                                batches(sent.get(partition), ShareAcknowledgeRequest.AcknowledgementBatch::new))))
                .build();
        long sentAt = client.world().now();
        client.call(broker, request, ShareAcknowledgeResponse.class, TIMEOUT_MS, response -> {
            if (response != null) {
                response.responses()
                        .forEach(topic -> topic.partitions().forEach(answer -> {
                            Partition partition = member.partition(topic.topicId(), answer.partitionIndex());
                            acknowledged(partition, sent.get(partition), answer.errorCode(), sentAt);
                        }));
            }
            next(response != null && response.errorCode() == ErrorCode.NONE.code(), closing, sentAt);
        });
    }

    private SortedMap<Partition, SortedMap<Long, Byte>> takeUnsent() {
        SortedMap<Partition, SortedMap<Long, Byte>> taken = unsent;
        unsent = new TreeMap<>();
        taken.forEach((partition, types) -> finalOffsets(types)
                .forEach(
                        offset -> ledgers.apply(partition).decided(offset, Objects.equals(types.get(offset), ACCEPT))));
        return taken;
    }

    private void acknowledged(
            Partition partition, @Nullable SortedMap<Long, Byte> types, short errorCode, long sentAt) {
        if (types != null && errorCode == ErrorCode.NONE.code()) {
            finalOffsets(types).forEach(ledgers.apply(partition)::confirmed);
            types.forEach((offset, type) -> {
                if (type == RELEASE) {
                    ledgers.apply(partition).backoff().released(offset, sentAt);
                }
            });
            if (hold != null && types.containsValue(RENEW)) {
                hold.renewed(sentAt);
            }
        }
    }

    private static Stream<Long> finalOffsets(SortedMap<Long, Byte> types) {
        return types.entrySet().stream()
                .filter(entry -> entry.getValue() == ACCEPT || entry.getValue() == REJECT)
                .map(Map.Entry::getKey);
    }

    private void next(boolean succeeded, boolean closing, long sentAt) {
        boolean sessionLives = succeeded && !closing;
        if (hold != null && succeeded) {
            hold.sessionLived(sentAt);
        }
        if (hold != null && (!sessionLives || renewalsLeft < 0)) {
            hold.end();
            hold = null;
        }
        if (sessionLives) {
            epoch++;
        } else {
            partitions.forEach(directory::forget);
            epoch = 0;
            partitions = List.of();
            unsent.clear();
        }
        int pauseMs = random.nextInt(member.isCalm() && sessionLives ? 5 : PAUSE_MS);
        client.after(hold == null ? pauseMs : RENEW_MS, this::poll);
    }

    private interface BatchFactory<B> {
        B create(long firstOffset, long lastOffset, List<Byte> types);
    }

    /** Returns one batch for each run of consecutive offsets. */
    private static <B> List<B> batches(@Nullable SortedMap<Long, Byte> types, BatchFactory<B> factory) {
        List<B> batches = new ArrayList<>();
        for (SortedMap<Long, Byte> rest = types; rest != null && !rest.isEmpty(); ) {
            long first = rest.firstKey();
            long end = first + 1;
            while (rest.containsKey(end)) {
                end++;
            }
            batches.add(
                    factory.create(first, end - 1, List.copyOf(rest.headMap(end).values())));
            rest = rest.tailMap(end);
        }
        return batches;
    }

    private <T, P> List<T> byTopic(
            Collection<Partition> all, BiFunction<UUID, List<P>, T> topic, Function<Partition, P> element) {
        Map<String, List<P>> elements = new TreeMap<>();
        all.forEach(partition -> elements.computeIfAbsent(partition.topic(), name -> new ArrayList<>())
                .add(element.apply(partition)));
        return elements.entrySet().stream()
                .map(entry -> topic.apply(directory.topicId(entry.getKey()), entry.getValue()))
                .toList();
    }
}
