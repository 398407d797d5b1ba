package io.flotilla.broker.replica;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.fitness.Announcements;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.report.ReplicaReport;
import io.flotilla.raft.host.Outbox;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells every broker which partitions this one leads, with their in-sync replicas, and which of its replicas are offline, so that
 * clients find leaders without the controller's help. Only changes are sent, and those of one turn of the loop share a frame. A broker
 * that comes up gets a full report, which withdraws whatever it does not list; one that a frame was lost for has to come up again.
 *
 * <pre>
 * FRAME   16 | { topic id 16 | partition int32 | term int32 } ...      only received: release 0.8.0 sends it until it has loaded the metadata
 * REPORTS 17 | flags int8 (1 begins a full report, 2 ends it) | { {@link ReplicaReport} } ...
 * </pre>
 */
final class LeaderAnnouncer implements Shard.LeaderSink, Announcements {
    static final byte FRAME = PeerFrame.FIRST_FOREIGN;
    static final byte REPORTS = PeerFrame.FIRST_FOREIGN + 1;

    private static final int BEGINS = 1;
    private static final int ENDS = 2;
    private static final int ENTRY_BYTES = 24;
    private static final int ENTRIES_PER_FRAME = 4096;

    private final int nodeId;
    private final Leaders leaders;
    private final Outbox outbox;
    private final EventLoop loop;

    /** The replicas on this broker that lead or are offline. On the loop. */
    private final Map<PartitionId, ReplicaReport> own = new LinkedHashMap<>();

    /** Changes that are not sent yet. On the loop. */
    private final Map<PartitionId, ReplicaReport> news = new LinkedHashMap<>();

    private final Set<Integer> nodes = new TreeSet<>();

    /** By broker, the partitions of a full report whose end has not arrived. */
    private final Map<Integer, Set<PartitionId>> listed = new ConcurrentHashMap<>();

    /** By broker, the process that was last heard from. */
    private final Map<Integer, Long> incarnations = new ConcurrentHashMap<>();

    /** By broker, the frames received. Written on the loop. */
    private final Map<Integer, Long> frames = new ConcurrentHashMap<>();

    /** Grows with each change of {@link #own}. On the loop. */
    private long version;

    /**
     * @param outbox of the loop; for whom it loses something is told all again ({@link #repeatTo})
     * @param loop on which announcements are gathered
     */
    LeaderAnnouncer(int nodeId, Leaders leaders, Outbox outbox, EventLoop loop) {
        this.nodeId = nodeId;
        this.leaders = leaders;
        this.outbox = outbox;
        this.loop = loop;
    }

    @Override
    public void inSync(PartitionId partition, int term, NodeSet inSync) {
        loop.execute(() -> update(new ReplicaReport(
                partition,
                inSync.isEmpty() ? 0 : term,
                inSync,
                current(partition).offline())));
    }

    @Override
    public NodeSet reportedInSync(PartitionId partition, int term) {
        Leaders.Leadership known = leaders.leadership(partition);
        return known == null || known.inSync() == null || known.leader().term() != term
                ? NodeSet.EMPTY
                : known.inSync();
    }

    @Override
    public void offline(PartitionId partition, boolean offline) {
        loop.execute(() -> {
            ReplicaReport before = current(partition);
            update(new ReplicaReport(partition, before.term(), before.inSync(), offline));
        });
    }

    private ReplicaReport current(PartitionId partition) {
        ReplicaReport report = own.get(partition);
        return report == null ? ReplicaReport.none(partition) : report;
    }

    private void update(ReplicaReport report) {
        if (report.equals(current(report.partition()))) {
            return;
        }
        version++;
        if (report.leads() || report.offline()) {
            own.put(report.partition(), report);
        } else {
            own.remove(report.partition());
        }
        report.applyTo(leaders, nodeId);
        if (news.isEmpty()) {
            loop.execute(this::sendNews);
        }
        news.put(report.partition(), report);
    }

    private void sendNews() {
        List<ReplicaReport> reports = List.copyOf(news.values());
        news.clear();
        nodes.forEach(node -> send(node, reports, false));
    }

    /** A broker has come up: it is told everything, now and from now on. Any thread. */
    void repeatTo(int node) {
        loop.execute(() -> {
            nodes.add(node);
            sendAll(node);
        });
    }

    private void sendAll(int node) {
        send(node, List.copyOf(own.values()), true);
    }

    private void send(int node, List<ReplicaReport> reports, boolean full) {
        int start = 0;
        do {
            int end = Math.min(reports.size(), start + ENTRIES_PER_FRAME);
            int flags = (start == 0 ? BEGINS : 0) | (end == reports.size() ? ENDS : 0);
            sendReports(node, reports.subList(start, end), full ? flags : 0);
            start = end;
        } while (start < reports.size());
    }

    private void sendReports(int node, List<ReplicaReport> reports, int flags) {
        int bytes = 2 + reports.stream().mapToInt(ReplicaReport::sizeInBytes).sum();
        outbox.sendFrame(node, bytes, frame -> {
            frame.writeByte(REPORTS).writeByte(flags);
            reports.forEach(report -> report.write(frame));
        });
    }

    /** Notes which process of a broker sends. A new one leads nothing that the one before it led. On the loop. */
    void heardFrom(int node, long incarnation) {
        Long before = incarnations.put(node, incarnation);
        if (before != null && before != incarnation) {
            leaders.retainOnly(node, Set.of());
        }
    }

    /** Takes another broker's frame of either kind; does not release it. On the loop. */
    void receive(int from, ByteBuf frame) {
        if (frame.readByte() == REPORTS) {
            frames.merge(from, 1L, Long::sum);
            receiveReports(from, frame);
            return;
        }
        while (frame.readableBytes() >= ENTRY_BYTES) {
            leaders.set(ReplicaReport.readPartition(frame), from, frame.readInt());
        }
    }

    @Override
    public CompletableFuture<Announcements.Snapshot> snapshot(long knownVersion) {
        return CompletableFuture.supplyAsync(
                () -> new Announcements.Snapshot(version, version == knownVersion ? null : encodeOwn()), loop);
    }

    private ByteBuf encodeOwn() {
        int bytes =
                1 + own.values().stream().mapToInt(ReplicaReport::sizeInBytes).sum();
        ByteBuf reports = Unpooled.wrappedBuffer(new byte[bytes]).clear().writeByte(BEGINS | ENDS);
        own.values().forEach(report -> report.write(reports));
        return reports;
    }

    @Override
    public long framesFrom(int broker) {
        return frames.getOrDefault(broker, 0L);
    }

    @Override
    public void replace(int broker, long incarnation, long framesBefore, ByteBuf reports) {
        loop.execute(() -> {
            if (framesFrom(broker) == framesBefore) {
                heardFrom(broker, incarnation);
                receiveReports(broker, reports);
            }
        });
    }

    private void receiveReports(int from, ByteBuf frame) {
        int flags = frame.readByte();
        if ((flags & BEGINS) != 0) {
            listed.put(from, ConcurrentHashMap.newKeySet());
        }
        Set<PartitionId> partitions = listed.get(from);
        while (frame.isReadable()) {
            ReplicaReport report = ReplicaReport.read(frame);
            report.applyTo(leaders, from);
            if (partitions != null) {
                partitions.add(report.partition());
            }
        }
        if ((flags & ENDS) != 0 && partitions != null) {
            listed.remove(from);
            leaders.retainOnly(from, partitions);
        }
    }
}
