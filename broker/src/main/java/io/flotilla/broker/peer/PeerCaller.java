package io.flotilla.broker.peer;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.PeerFrameRequest;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import io.flotilla.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving end of a link another broker dialed: takes its greetings and frames, and leaves its other requests to the
 * dispatcher's handler. It also receives a lane of such a link, which carries no requests. Lives on its connection's loop.
 */
final class PeerCaller implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCaller.class);

    private final PeerReception reception;
    private final PeerSecurity security;
    private final Environment environment;
    private final Peers.Listener listener;
    private final Metrics metrics;
    private final LogThrottle logThrottle;
    private final ConnectionHandler requests;
    private Connection connection;
    private PeerLogin login;
    /** Who is calling; null until a greeting was accepted. */
    private PeerReception.Guest guest;
    /** Whether the connection is a lane of the guest's link. {@link #requests} has ended then. */
    private boolean isLane;

    PeerCaller(
            PeerReception reception,
            PeerSecurity security,
            Environment environment,
            Peers.Listener listener,
            Metrics metrics,
            LogThrottle logThrottle,
            ConnectionHandler requests) {
        this.reception = reception;
        this.security = security;
        this.environment = environment;
        this.listener = listener;
        this.metrics = metrics;
        this.logThrottle = logThrottle;
        this.requests = requests;
    }

    @Override
    public void opened(Connection connection) {
        this.connection = connection;
        this.login = new PeerLogin(security, connection, environment.random());
        requests.opened(connection);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        boolean hello = AcceptedConnection.startsWith(frame, ApiKey.PEER_HELLO);
        if (reception.isClosed() || guest != null && (reception.isOutlived(guest) || reception.isForeign(guest))) {
            frame.release();
            connection.close();
            return;
        }
        if (guest == null && !hello) {
            refuse(frame, "a request before its handshake was accepted");
            return;
        }
        if (guest != null && !isLane) {
            reception.heard(guest);
        }
        try {
            if (hello) {
                greet(frame);
            } else if (AcceptedConnection.startsWith(frame, ApiKey.PEER_FRAME)) {
                deliver(frame);
            } else if (isLane) {
                refuse(frame, "a request on a connection for replication");
            } else {
                reception.closeRelay(guest.nodeId());
                requests.frame(connection, frame);
            }
        } catch (MalformedMessageException e) {
            refuse(frame, "a malformed frame: " + e.getMessage());
        }
    }

    @Override
    public void writable(Connection connection) {
        if (!isLane) {
            requests.writable(connection);
        }
    }

    @Override
    public void closed(Connection connection, Closed why) {
        if (isLane) {
            reception.laneClosed();
            return;
        }
        if (guest != null) {
            reception.left(guest);
        }
        requests.closed(connection, why);
    }

    private void deliver(ByteBuf frame) {
        int bytes = frame.readableBytes();
        RequestHeader header = Frames.readRequestHeader(frame);
        PeerFrameRequest request = PeerFrameRequest.read(frame, header.requestApiVersion());
        metrics.peerBytesReceived.add(bytes);
        // The payload is a slice of the frame and shares its one reference, which passes with it.
        listener.frame(guest.nodeId(), guest.incarnation(), request.payload());
    }

    private void greet(ByteBuf frame) {
        RequestHeader header = Frames.readRequestHeader(frame);
        short version = header.requestApiVersion();
        PeerHelloRequest hello = PeerHelloRequest.read(frame, version);
        frame.release();
        PeerHelloResponse.Builder answer = PeerHelloResponse.builder();
        login.onHello(hello, answer);
        if (login.state() == PeerLogin.State.TRUSTED) {
            admit(hello, answer);
        } else if (login.state() == PeerLogin.State.FAILED) {
            answer.errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()).errorMessage(login.failure());
        }
        connection.send(FrameEncoder.response(connection.allocator(), answer.build(), version, header.correlationId()));
        if (login.state() == PeerLogin.State.FAILED) {
            logThrottle.log(
                    LOG.atWarn(),
                    "Refusing {} as broker {}: {}",
                    connection.remoteAddress(),
                    hello.nodeId(),
                    login.failure());
            String remote = connection.remoteAddress();
            security.refused().accept(remote.substring(0, remote.lastIndexOf(':')), login.failure());
            connection.close();
        }
    }

    private void admit(PeerHelloRequest hello, PeerHelloResponse.Builder answer) {
        connection.authenticated();
        boolean opensLane = guest == null && hello.session() != PeerReception.NO_SESSION;
        PeerReception.Verdict verdict = isLane
                ? new PeerReception.Accepted(guest)
                : opensLane ? reception.judgeLane(hello, connection) : reception.judge(hello, connection);
        if (verdict instanceof PeerReception.Accepted accepted) {
            guest = accepted.guest();
            connection.setMaxFrameBytes(PeerLink.MAX_FRAME_BYTES);
            if (opensLane) {
                becomeLane(hello.lane());
            }
        }
        reception.answer(verdict, answer);
    }

    /** Brokers with equally many loops keep a partition on the same one, so its frames need not change threads here. */
    private void becomeLane(int number) {
        isLane = true;
        requests.closed(connection, new Closed(Closed.Cause.LOCAL, "it carries only replication"));
        Scheduler scheduler = environment.scheduler();
        connection.moveTo(scheduler.loop(Math.floorMod(number, scheduler.loops())));
    }

    private void refuse(ByteBuf frame, String what) {
        logThrottle.log(
                LOG.atWarn(), "Closing the connection with broker at {}: it sent {}", connection.remoteAddress(), what);
        frame.release();
        connection.close();
    }
}
