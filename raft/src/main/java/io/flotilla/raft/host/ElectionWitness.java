package io.flotilla.raft.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.SoftState;
import io.flotilla.raft.host.ElectionCause.Kind;
import io.flotilla.raft.message.LeaderResigned;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.TimeoutNow;
import io.flotilla.raft.message.VoteRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link ElectionCause} from a group's inputs. A leader that gives up sends its reason as the payload of {@link TimeoutNow}
 * or {@link LeaderResigned}. Used on the group's loop only.
 */
@NullMarked
final class ElectionWitness {
    static final int MAX_REASON_BYTES = 300;

    private final RaftCore core;
    private final int nodeId;
    private int leader = RaftCore.NO_NODE;
    private int term;
    private ElectionCause cause;

    /** Becomes the cause if the latest input ends the leadership. */
    private @Nullable ElectionCause expected;

    private String handOverReason = "";

    ElectionWitness(RaftCore core, int nodeId) {
        this.core = core;
        this.nodeId = nodeId;
        this.cause = new ElectionCause(core.term() == 0 ? Kind.NEW_GROUP : Kind.RESTART, leader, "");
    }

    ElectionCause cause() {
        return cause;
    }

    void handingOver(String reason) {
        handOverReason = reason;
    }

    void steppedDown(String reason) {
        expect(Kind.STEP_DOWN, reason);
    }

    void forced() {
        expected = cause = new ElectionCause(Kind.FORCED, leader, "");
    }

    /** Call before the core learns that the node is down. */
    void peerDown(int node, Kind how) {
        if (node == leader) {
            expect(how, "");
        }
    }

    /** Call before the core steps the message. The payload stays the caller's. */
    void receiving(int from, RaftMessage message, ByteBuf payload) {
        expected = null;
        if (message instanceof VoteRequest vote && vote.transfer() && vote.term() > term) {
            expect(Kind.HAND_OVER, leader == nodeId ? handOverReason() : "");
        } else if (from == leader && message instanceof TimeoutNow) {
            expect(Kind.HAND_OVER, read(payload));
        } else if (from == leader && (message instanceof LeaderResigned || message instanceof VoteRequest)) {
            expect(Kind.STEP_DOWN, read(payload));
        }
    }

    /** Call before {@link #payloadOf} for the messages of the same {@code Ready}. */
    void roleChanged(SoftState state) {
        if (leader != RaftCore.NO_NODE && (state.leaderId() != leader || state.term() != term)) {
            cause = expected != null ? expected : unexpected(state);
        }
        expected = null;
        leader = state.leaderId();
        term = state.term();
    }

    /** Returns the reason to send with a message, or null. */
    @Nullable
    ByteBuf payloadOf(RaftMessage message) {
        String reason = message instanceof TimeoutNow
                ? handOverReason()
                : message instanceof LeaderResigned ? cause.reason() : "";
        return reason.isEmpty() ? null : Unpooled.wrappedBuffer(reason.getBytes(UTF_8));
    }

    /** Without a message or a request, only check-quorum ends a leadership within its term. */
    private ElectionCause unexpected(SoftState state) {
        return state.term() == term
                ? new ElectionCause(Kind.STEP_DOWN, leader, "it lost its majority")
                : new ElectionCause(Kind.DEPOSED, leader, "");
    }

    /** The core starts a transfer by itself once its leader has no vote. */
    private String handOverReason() {
        return core.configuration().isVoter(nodeId) ? handOverReason : "it is no longer a voter";
    }

    private void expect(Kind kind, String reason) {
        expected = new ElectionCause(kind, leader, reason);
    }

    static String read(ByteBuf payload) {
        return payload.toString(payload.readerIndex(), Math.min(payload.readableBytes(), MAX_REASON_BYTES), UTF_8);
    }
}
