package io.flotilla.broker.peer;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The dialing end of a lane: one event loop's own connection to another broker, for that loop's frames. It authenticates and repeats its
 * handshake like the link that it belongs to, and never dials twice. Lives on its loop; {@link #dial} and {@link #close} are for any thread.
 */
@NullMarked
final class PeerLane implements ConnectionHandler {
    private final PeerDialer dialer;
    private final PeerHelloResponse link;
    private final short number;
    private final EventLoop loop;
    private final PeerCalls calls;
    private final Consumer<Connection> onAccepted;
    private final Consumer<String> onEnded;
    private @Nullable Connection connection;
    private EventLoop.@Nullable Timer timer;
    private boolean accepted;
    private boolean ended;

    /**
     * @param link the answer to the link's handshake
     * @param number of the lane and of its loop
     * @param onAccepted runs at most once, on the lane's loop
     * @param onEnded gets the reason, at most once, on the lane's loop
     */
    PeerLane(
            PeerDialer dialer,
            PeerHelloResponse link,
            int number,
            Consumer<Connection> onAccepted,
            Consumer<String> onEnded) {
        this.dialer = dialer;
        this.link = link;
        this.number = (short) number;
        this.loop = dialer.environment().scheduler().loop(number);
        this.calls = new PeerCalls(dialer.name(), loop, dialer.environment().allocator());
        this.onAccepted = onAccepted;
        this.onEnded = onEnded;
    }

    void dial() {
        loop.execute(() -> dialer.dial(loop, this));
    }

    void close() {
        loop.execute(() -> end("no longer wanted"));
    }

    @Override
    public void opened(Connection opened) {
        connection = opened;
        if (ended) {
            opened.close();
        } else {
            greet(opened, dialer.newLogin(opened));
        }
    }

    @Override
    public void frame(Connection from, ByteBuf frame) {
        try {
            calls.answered(frame);
        } catch (MalformedMessageException e) {
            end("a malformed response: " + e.getMessage());
        } finally {
            frame.release();
        }
    }

    @Override
    public void closed(@Nullable Connection was, Closed why) {
        connection = null;
        end(why.detail());
        calls.failAll(why.detail());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the last stage handles both outcomes
    private void greet(Connection on, PeerLogin login) {
        PeerHelloRequest hello =
                dialer.hello(login).session(link.session()).lane(number).build();
        calls.<PeerHelloResponse>start(() -> on, ApiKey.PEER_HELLO, (short) 0, hello, PeerReception.SILENCE_MS)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        end("no answer to the handshake");
                    } else if (!ended) {
                        answered(on, login, answer);
                    }
                });
    }

    private void answered(Connection on, PeerLogin login, PeerHelloResponse answer) {
        if (answer.errorCode() != ErrorCode.NONE.code()) {
            end(String.valueOf(answer.errorMessage()));
        } else if (login.onResponse(answer, dialer.identity().nodeId(), dialer.nodeId()) == PeerLogin.State.PENDING) {
            greet(on, login);
        } else if (login.state() == PeerLogin.State.FAILED) {
            end(login.failure());
        } else if (answer.incarnation() != link.incarnation()) {
            end("the broker has restarted");
        } else {
            timer = loop.schedule(() -> greet(on, login), PeerLink.GREETING_MS);
            if (!accepted) {
                accepted = true;
                onAccepted.accept(on);
            }
        }
    }

    private void end(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        if (timer != null) {
            timer.cancel();
        }
        if (connection != null) {
            connection.close();
        }
        onEnded.accept(reason);
    }
}
