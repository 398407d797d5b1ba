package io.flotilla.broker.group.classic;

import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.memory.HeapSize;
import java.util.List;

/** A member of a group. */
public final class Member {
    public static final byte[] NO_ASSIGNMENT = {};

    /** The member itself, its entries in the group, its timer and the request that it waits in. */
    private static final int OWN_BYTES = 1_000;

    /** A protocol's entry among the group's supporters, and its copy in the waiting request. */
    private static final int PROTOCOL_BYTES = 80;

    public final String id;
    /** Null for a dynamic member. */
    public final String instanceId;

    public final String clientId;
    public final String clientHost;
    int sessionTimeoutMs;
    int rebalanceTimeoutMs;
    /** Best first. */
    List<Protocol> protocols;
    /** The {@link #heapBytes(List)} of {@link #protocols}, which may be too many to measure often. */
    long protocolBytes;

    public byte[] assignment = NO_ASSIGNMENT;
    /** Known from the log, which names only the protocol that the group had chosen. */
    boolean isRemembered;
    /** Whether its first join is still unanswered: it does not know its id and cannot send heartbeats. */
    boolean isNew;

    /** When it joined, in milliseconds since the epoch; 0 if under an earlier coordinator. */
    long joinedMs;

    /** It has shown that it holds no partitions. Only true while {@link Group#paused}. */
    boolean confirmedPause;
    /** Waiting for the rebalance to complete; null when not. */
    public Held<JoinResult> joining;
    /** Waiting for the leader's assignment; null when not. */
    public Held<SyncResult> syncing;

    Member(
            MemberIdentity identity,
            String clientId,
            String clientHost,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            List<Protocol> protocols) {
        this.id = identity.memberId();
        this.instanceId = identity.instanceId();
        this.clientId = clientId;
        this.clientHost = clientHost;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.rebalanceTimeoutMs = rebalanceTimeoutMs;
        this.protocols = protocols;
        this.protocolBytes = heapBytes(protocols);
    }

    /** Estimates the heap that the member takes. */
    long heapBytes() {
        return heapBytes(id, instanceId, clientId) + protocolBytes + HeapSize.of(assignment);
    }

    /** Estimates the heap that a member takes without its protocols and assignment. */
    static long heapBytes(String id, String instanceId, String clientId) {
        return OWN_BYTES + HeapSize.of(id) + HeapSize.of(instanceId) + HeapSize.of(clientId);
    }

    static long heapBytes(List<Protocol> protocols) {
        return HeapSize.of(protocols, Protocol::heapBytes) + (long) PROTOCOL_BYTES * protocols.size();
    }

    /** Describes the member as the cause of a rebalance. */
    Trigger.Member asCause() {
        return new Trigger.Member(id, new Trigger.Client(clientId, clientHost), joinedMs, rebalanceTimeoutMs);
    }

    boolean isStatic() {
        return instanceId != null;
    }

    /** Metadata for the protocol, or empty when the member does not follow it. */
    public byte[] metadata(String protocol) {
        for (Protocol candidate : protocols) {
            if (candidate.name().equals(protocol)) {
                return candidate.metadata();
            }
        }
        return NO_ASSIGNMENT;
    }

    /** Its session can not end now: the coordinator owes it an answer. */
    boolean isWaiting() {
        return !isNew && (joining != null || syncing != null);
    }
}
