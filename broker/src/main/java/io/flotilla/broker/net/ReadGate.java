package io.flotilla.broker.net;

import io.netty.channel.Channel;
import org.jspecify.annotations.NullMarked;

/**
 * Stops and resumes the reads of one socket, also after the other side has closed it. A producer with acks=0 closes with megabytes still
 * in the socket, and Netty's epoll transport then reads them all, whatever {@code autoRead} says; only an exception stops it. Lives on
 * the channel's loop.
 */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // a registration fails only if the channel has closed
final class ReadGate {
    /** Enough to notice that a client with a few small requests has left. An open socket gets one such read at most. */
    private static final int MAX_READS_WHILE_STOPPED = 4;

    /** Ends Netty's read loop; the pipeline must ignore it. */
    static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException() {
            super(null, null, false, false);
        }
    }

    private final Channel channel;
    private boolean open = true;
    private int readsWhileStopped;

    /** After a refused read, Netty has removed the socket from epoll, and only a new registration adds it again. */
    private boolean unpolled;

    private boolean registering;

    ReadGate(Channel channel) {
        this.channel = channel;
    }

    void stop() {
        open = false;
        channel.config().setAutoRead(false);
    }

    void resume() {
        open = true;
        readsWhileStopped = 0;
        if (!unpolled) {
            channel.config().setAutoRead(true);
        } else if (!registering) {
            registering = true;
            channel.deregister()
                    .addListener(
                            removed -> channel.eventLoop().register(channel).addListener(added -> registered()));
        }
    }

    /** Throws {@link StoppedException} if the socket must not be read now. */
    void beforeRead() {
        if (!open && (unpolled || ++readsWhileStopped > MAX_READS_WHILE_STOPPED)) {
            unpolled = true;
            throw new StoppedException();
        }
    }

    private void registered() {
        registering = false;
        unpolled = false;
        channel.config().setAutoRead(open);
    }
}
