package io.flotilla.broker.dispatch;

import io.flotilla.wire.message.ApiMessage;
import io.netty.buffer.ByteBuf;

/** What goes back to a client. */
sealed interface Reply {
    /** A response to encode. */
    record Message(ApiMessage message) implements Reply {}

    /** A response's body as another broker encoded it; owned by whoever holds this. */
    record Encoded(ByteBuf body) implements Reply {}

    /** A whole response frame; owned by whoever holds this. */
    record Frame(ByteBuf frame) implements Reply {}

    /** Nothing: the client asked for no response. */
    record None() implements Reply {}

    /**
     * The end of the connection: the request failed, and the client asked for no response that could say so.
     *
     * @param reason what went wrong
     */
    record Close(String reason) implements Reply {}

    /** The reply a handler's response makes; handlers say null for nothing. */
    static Reply of(ApiMessage response) {
        return response == null ? new None() : new Message(response);
    }
}
