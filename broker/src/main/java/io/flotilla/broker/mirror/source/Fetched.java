package io.flotilla.broker.mirror.source;

import io.flotilla.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;

/** A Fetch response, whose records are slices of its frame. The receiver calls {@link #release} once, and retains what must live longer. */
public final class Fetched {
    private final FetchResponse response;
    private final short version;
    private final ByteBuf frame;

    Fetched(FetchResponse response, short version, ByteBuf frame) {
        this.response = response;
        this.version = version;
        this.frame = frame;
    }

    public FetchResponse response() {
        return response;
    }

    /** Returns the negotiated version. From 13 on, the response names topics by id. */
    public short version() {
        return version;
    }

    public void release() {
        frame.release();
    }
}
