package io.flotilla.broker.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.SaslSession;
import io.flotilla.broker.authn.SaslStep;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.RequestHeader;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of a {@link KafkaConnection} on a SASL listener. It answers the requests of a login itself, and lets others through only
 * while a session holds; before the first login, only ApiVersions passes. Lives on its connection's loop.
 */
@NullMarked
final class SaslConnection implements ConnectionHandler {
    /** A client asks once, and again if it must fall back to an older version. */
    private static final int MAX_API_VERSIONS = 4;

    /** Lets a user that deletes itself, or closes its own connections, get the response. */
    private static final long ENDED_LOGIN_DELAY_MS = 2_000;

    /** What the next frame must be. */
    private enum Expecting {
        HANDSHAKE,
        /** SaslAuthenticate, after SaslHandshake 1. */
        TOKEN,
        /** A token without a request header, after SaslHandshake 0. */
        BARE_TOKEN,
        REQUEST,
        /** Reading is paused, or the connection is closing. */
        NOTHING
    }

    private final KafkaConnection requests;
    private final Authenticator authenticator;

    @SuppressWarnings("NullAway.Init") // set by opened
    private Connection connection;

    @SuppressWarnings("NullAway.Init") // set by opened
    private SaslSession session;

    private Expecting expecting = Expecting.HANDSHAKE;
    private int apiVersionsRequests;

    SaslConnection(KafkaConnection requests, Authenticator authenticator) {
        this.requests = requests;
        this.authenticator = authenticator;
    }

    @Override
    public void opened(Connection connection) {
        this.connection = connection;
        requests.opened(connection);
        requests.awaitLogin();
        session = authenticator.newSession(requests.clientAddress(), this::loginEnded);
    }

    /** Only before the first login begins. */
    void setClientAddress(String relayed) {
        requests.setClientAddress(relayed);
        session = authenticator.newSession(relayed, this::loginEnded);
    }

    /** Any thread. Does not wait for running requests: a fetch may wait for minutes, and then return new records. */
    private void loginEnded() {
        connection.loop().schedule(connection::close, ENDED_LOGIN_DELAY_MS);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (passes(frame)) {
            requests.frame(connection, frame);
            return;
        }
        try {
            if (expecting == Expecting.BARE_TOKEN) {
                evaluate(ByteBufUtil.getBytes(frame), null);
            } else if (expecting != Expecting.NOTHING) {
                receive(Frames.readRequestHeader(frame), frame);
            }
        } catch (MalformedMessageException e) {
            refuse("the client sent a malformed request; check its security.protocol");
        } finally {
            frame.release();
        }
    }

    @Override
    public void writable(Connection connection) {
        requests.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        expecting = Expecting.NOTHING;
        session.closed();
        requests.closed(connection, why);
    }

    private boolean passes(ByteBuf frame) {
        if (expecting == Expecting.HANDSHAKE) {
            return isRequest(frame, ApiKey.API_VERSIONS) && ++apiVersionsRequests <= MAX_API_VERSIONS;
        }
        // A handshake that may not start a re-authentication passes, and its handler answers ILLEGAL_SASL_STATE.
        if (expecting != Expecting.REQUEST
                || (isRequest(frame, ApiKey.SASL_HANDSHAKE) && session.mayReauthenticate())) {
            return false;
        }
        // No timer ends a session: an idle client re-authenticates only when it has something to send.
        if (!session.admitsRequest()) {
            pause(connection::close);
            return false;
        }
        return true;
    }

    private static boolean isRequest(ByteBuf frame, ApiKey api) {
        return frame.readableBytes() >= Short.BYTES && frame.getShort(frame.readerIndex()) == api.number();
    }

    private void receive(RequestHeader header, ByteBuf body) {
        ApiKey expected = expecting == Expecting.TOKEN ? ApiKey.SASL_AUTHENTICATE : ApiKey.SASL_HANDSHAKE;
        short version = header.requestApiVersion();
        if (header.requestApiKey() != expected.number() || !expected.supports(version)) {
            String sent = ApiKey.of(header.requestApiKey()).map(ApiKey::title).orElse("an unknown request");
            refuse("the client sent " + sent + " version " + version + " instead of " + expected.title()
                    + "; check its security.protocol");
        } else if (expected == ApiKey.SASL_HANDSHAKE) {
            String mechanism = SaslHandshakeRequest.read(body, version).mechanism();
            pause(() -> handshake(mechanism, header));
        } else {
            evaluate(SaslAuthenticateRequest.read(body, version).authBytes(), header);
        }
    }

    private void handshake(String mechanism, RequestHeader header) {
        long delayMs = session.reauthenticationDelayMs();
        if (delayMs > 0) {
            connection.loop().schedule(() -> handshake(mechanism, header), delayMs);
        } else if (session.begin(mechanism)) {
            send(new SaslHandshakeResponse(ErrorCode.NONE.code(), authenticator.mechanisms()), header);
            resume(header.requestApiVersion() == 0 ? Expecting.BARE_TOKEN : Expecting.TOKEN);
        } else {
            fail(
                    new SaslHandshakeResponse(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code(), authenticator.mechanisms()),
                    header);
        }
    }

    /** The header is null for a bare token. */
    @SuppressWarnings("FutureReturnValueIgnored") // the evaluation never fails, and the last stage handles the rest
    private void evaluate(byte[] token, @Nullable RequestHeader header) {
        pause(() -> session.evaluate(token, connection.loop())
                .thenAccept(step -> answer(step, header))
                .exceptionally(failure -> {
                    requests.abandon(failure);
                    return null;
                }));
    }

    private void answer(SaslStep step, @Nullable RequestHeader header) {
        switch (step) {
            case SaslStep.Challenge challenge -> {
                sendToken(challenge.token(), 0, header);
                resume(header == null ? Expecting.BARE_TOKEN : Expecting.TOKEN);
            }
            case SaslStep.Success success -> {
                requests.setPrincipal(Principal.user(success.user()));
                requests.setGroups(success.groups());
                connection.authenticated();
                String last = success.token();
                // After a bare token, a client that expects no last token would take an empty one for a response.
                if (last != null || header != null) {
                    sendToken(UTF_8.encode(last == null ? "" : last), success.lifetimeMs(), header);
                }
                resume(Expecting.REQUEST);
            }
            case SaslStep.Failure failure ->
                fail(
                        SaslAuthenticateResponse.builder()
                                .errorCode(ErrorCode.SASL_AUTHENTICATION_FAILED.code())
                                .errorMessage(failure.message())
                                .build(),
                        header);
            case SaslStep.Unavailable _ -> connection.close();
        }
    }

    private void sendToken(ByteBuffer token, long lifetimeMs, @Nullable RequestHeader header) {
        byte[] bytes = new byte[token.remaining()];
        token.get(token.position(), bytes);
        if (header == null) {
            connection.send(connection.allocator().buffer(bytes.length).writeBytes(bytes));
        } else {
            send(new SaslAuthenticateResponse(ErrorCode.NONE.code(), "", bytes, lifetimeMs), header);
        }
    }

    private void send(ApiMessage response, RequestHeader header) {
        connection.send(FrameEncoder.response(
                connection.allocator(), response, header.requestApiVersion(), header.correlationId()));
    }

    private void refuse(String reason) {
        session.refuse(reason);
        pause(() -> afterFailureDelay(connection::close));
    }

    /** A bare token has no place for an error, so its sender sees only the connection close. */
    private void fail(ApiMessage response, @Nullable RequestHeader header) {
        afterFailureDelay(() -> {
            if (header != null) {
                send(response, header);
            }
            connection.close();
        });
    }

    private void afterFailureDelay(Runnable task) {
        connection.loop().schedule(task, authenticator.failureDelayMs());
    }

    /** Stops reading, and runs the task once the earlier requests are answered, so that responses keep their order. */
    private void pause(Runnable task) {
        expecting = Expecting.NOTHING;
        requests.pause(task);
    }

    private void resume(Expecting next) {
        expecting = next;
        requests.resume();
    }
}
