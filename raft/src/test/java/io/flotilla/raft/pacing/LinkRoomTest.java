package io.flotilla.raft.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkRoomTest {
    private static final long LOOK_NANOS = 20_000_000;
    private static final long SECONDS = 1_000_000_000;

    private final LinkRoom room = new LinkRoom();
    private long nowNanos;
    private long pendingBytes;
    private long longestWaitNanos;

    /** Sends whenever there is room, for a while, over a link of this speed. */
    private void send(long bytesPerSecond, long seconds) {
        long until = nowNanos + seconds * SECONDS;
        longestWaitNanos = 0;
        while (nowNanos < until) {
            room.look(pendingBytes, nowNanos);
            while (pendingBytes <= room.bytes()) {
                pendingBytes += 10_000;
                room.look(pendingBytes, nowNanos);
            }
            longestWaitNanos = Math.max(longestWaitNanos, pendingBytes * SECONDS / bytesPerSecond);
            pendingBytes = Math.max(0, pendingBytes - bytesPerSecond * LOOK_NANOS / SECONDS);
            nowNanos += LOOK_NANOS;
        }
    }

    @Test
    void aFastLinkIsKeptBusy() {
        send(500 << 20, 1);
        assertThat(room.bytes()).isEqualTo(LinkRoom.MOST_BYTES);
    }

    @Test
    void nothingWaitsForLongOnASlowLink() {
        send(1 << 20, 5);
        send(1 << 20, 20);
        assertThat(longestWaitNanos).isLessThan(SECONDS);
    }

    @Test
    void aLinkThatWasSlowForAWhileIsUsedInFullAgain() {
        send(1 << 20, 5);
        assertThat(room.bytes()).isLessThan(LinkRoom.FIRST_BYTES);
        send(500 << 20, 1);
        assertThat(room.bytes()).isEqualTo(LinkRoom.MOST_BYTES);
    }
}
