package io.flotilla.broker.replica.report;

import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.message.MalformedMessageException;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What a broker announces of its replica of one partition.
 *
 * <pre>topic id 16 | partition int32 | term int32 | offline int8 | count int16 | { in-sync node int32 } ...</pre>
 *
 * @param term in which the broker leads; meaningless if it does not
 * @param inSync empty if the broker does not lead
 * @param offline whether the replica has stopped or cannot be opened
 */
@NullMarked
public record ReplicaReport(PartitionId partition, int term, NodeSet inSync, boolean offline) {
    private static final int FIXED_BYTES = 27;

    /** The report of a replica that works and does not lead, or that is gone. */
    public static ReplicaReport none(PartitionId partition) {
        return new ReplicaReport(partition, 0, NodeSet.EMPTY, false);
    }

    public boolean leads() {
        return !inSync.isEmpty();
    }

    /** Enters the report of a broker in a table. */
    public void applyTo(Leaders leaders, int broker) {
        if (leads()) {
            leaders.set(partition, broker, term, inSync);
        } else {
            leaders.resign(partition, broker);
        }
        leaders.setOffline(partition, broker, offline);
    }

    public int sizeInBytes() {
        return FIXED_BYTES + inSync.size() * Integer.BYTES;
    }

    public void write(ByteBuf frame) {
        frame.writeLong(partition.topicId().getMostSignificantBits());
        frame.writeLong(partition.topicId().getLeastSignificantBits());
        frame.writeInt(partition.partition());
        frame.writeInt(term);
        frame.writeBoolean(offline);
        frame.writeShort(inSync.size());
        inSync.forEach(frame::writeInt);
    }

    /**
     * Reads one report.
     *
     * @throws IndexOutOfBoundsException if the frame ends within it
     * @throws MalformedMessageException if it has an invalid node id
     */
    public static ReplicaReport read(ByteBuf frame) {
        PartitionId partition = readPartition(frame);
        int term = frame.readInt();
        boolean offline = frame.readBoolean();
        int[] nodes = new int[frame.readUnsignedShort()];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = frame.readInt();
        }
        try {
            return new ReplicaReport(partition, term, NodeSet.of(nodes), offline);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("in-sync replicas of " + partition + ": " + e.getMessage());
        }
    }

    public static PartitionId readPartition(ByteBuf frame) {
        return new PartitionId(new UUID(frame.readLong(), frame.readLong()), frame.readInt());
    }
}
