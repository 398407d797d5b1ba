package io.flotilla.broker.peer;

import io.flotilla.broker.clock.ClockReading;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.buffer.Slices;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.PeerFrameRequest;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.PeerHelloResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dialing end of a link to one other broker: dials, greets, carries frames and calls, and dials again. Its state lives on
 * one loop; {@link #send}, {@link #pendingBytes}, {@link #call} and {@link #isUp} may be called from any thread.
 */
final class PeerLink implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    static final long GREETING_MS = PeerReception.SILENCE_MS / 3;
    private static final long MIN_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 500;
    /** More bytes waiting than this would only arrive too late to be of use, unless it is for a single frame that they are so many. */
    static final long MAX_PENDING_BYTES = 64L << 20;

    /** Behind so many bytes, a frame may wait for longer than the requests whose batches it holds. */
    private static final long BACKED_UP_BYTES = 256 << 10;

    /** A waiting frame is copied if it keeps more than this many times its size alive. One follower's share of a request is larger. */
    private static final int MAX_RETAINED_RATIO = 8;
    /**
     * More than any broker sends. What clients may send is no measure: a frame between brokers carries whole batches, of several partitions
     * and of the cluster metadata, and a link that refused one would break again each time it is sent.
     */
    static final int MAX_FRAME_BYTES = 1 << 30;

    private final PeerIdentity identity;
    private final PeerRoute route;
    private final int nodeId;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final Backoff backoff = new Backoff(MIN_PAUSE_MS, MAX_PAUSE_MS);
    private final Peers.Listener listener;
    private final PeerCalls calls;

    /** Runs before the link carries calls. */
    private final Runnable closeRelay;

    /** Gets the incarnation of each process that answers at the address. */
    private final LongConsumer reached;
    /** In bytes. It may be one record, as large as clients may send, behind which others and heartbeats are to go on. */
    private final AtomicInteger largestFrame = new AtomicInteger();

    /** The same as {@link #lanes} while the link is up, else null. */
    private volatile PeerLanes up;

    /** The highest format version that the other broker reads; set before the link is up. */
    private volatile int peerFormat;

    /** The connection, greeted or not; null while there is none. */
    private Connection connection;

    /** Belongs to {@link #connection}. */
    private PeerLogin login;
    /** Null until the handshake on {@link #connection} has succeeded. */
    private PeerLanes lanes;
    /** A lane has ended, so {@link #connection} is closing. */
    private boolean laneBroke;

    private long incarnation;
    private EventLoop.Timer timer;
    private boolean dialing;
    private boolean stopped;
    /** The link was up, broke, and the listener was not told of a refusal since. */
    private boolean broken;

    PeerLink(PeerDialer dialer, Peers.Listener listener, Runnable closeRelay, LongConsumer reached) {
        this.reached = reached;
        this.closeRelay = closeRelay;
        this.identity = dialer.identity();
        this.route = new PeerRoute(dialer);
        this.nodeId = dialer.nodeId();
        Environment environment = dialer.environment();
        this.loop =
                environment.scheduler().loop(nodeId % environment.scheduler().loops());
        this.random = environment.random().newGenerator();
        this.listener = listener;
        this.calls = new PeerCalls(dialer.name(), loop, environment.allocator());
    }

    /** A request frame to another broker; takes over the buffers in the request. */
    static ByteBuf encode(ByteBufAllocator allocator, ApiMessage request, short version, int correlationId) {
        return FrameEncoder.request(allocator, request, version, correlationId, null);
    }

    PeerRoute route() {
        return route;
    }

    boolean isUp() {
        return up != null;
    }

    /** Sends a frame on a loop's lane or on {@link Peers#MAIN}, or returns false; takes over the payload in any case. */
    boolean send(int lane, ByteBuf payload) {
        PeerLanes all = up;
        if (all == null
                || isTooOld(peerFormat)
                || all.pendingBytes() > Math.max(MAX_PENDING_BYTES, 2L * largestFrame.get())) {
            payload.release();
            return false;
        }
        if (payload.readableBytes() > largestFrame.get()) {
            largestFrame.accumulateAndGet(payload.readableBytes(), Math::max);
        }
        Connection to = lane == Peers.MAIN ? all.main() : all.of(lane);
        ByteBuf kept = to.pendingBytes() > BACKED_UP_BYTES ? Slices.compact(payload, MAX_RETAINED_RATIO) : payload;
        ByteBuf frame;
        try {
            frame = encode(to.allocator(), new PeerFrameRequest(kept), (short) 0, 0);
        } catch (OutOfMemoryError e) {
            // Memory outside the heap is bounded; what the payload held of it is free again.
            return false;
        }
        to.send(frame);
        return true;
    }

    long pendingBytes() {
        PeerLanes all = up;
        return all == null ? 0 : all.pendingBytes();
    }

    <R extends ApiMessage> CompletableFuture<R> call(ApiKey api, short version, ApiMessage request, long timeoutMs) {
        return calls.start(() -> up == null ? null : connection, api, version, request, timeoutMs);
    }

    void start() {
        loop.execute(this::dial);
    }

    void stop() {
        loop.execute(() -> {
            stopped = true;
            cancelTimer();
            // Told now: the end of the connection may come after a link to the broker's new address is up.
            down("no longer wanted");
            if (connection != null) {
                connection.close();
            }
        });
    }

    /** Replaces the connection. Completes once no frame can leave on the old one. */
    CompletableFuture<Void> redial(String reason) {
        return CompletableFuture.runAsync(
                () -> {
                    if (connection != null) {
                        laneEnded(reason);
                    }
                },
                loop);
    }

    /** Repeats the handshake now, so that the other broker gets this one's newest stamps. */
    void publishStamps() {
        loop.execute(() -> {
            if (up != null && !route.dialer().stamps().isEmpty()) {
                cancelTimer();
                greet();
            }
        });
    }

    /** The other broker greeted this one: it is there, so there is no point in waiting to dial it. */
    void greeted(long incarnation) {
        loop.execute(() -> {
            if (lanes != null && this.incarnation != incarnation) {
                // What this link leads to is a process before that one.
                connection.close();
            } else if (connection == null && !dialing) {
                cancelTimer();
                dial();
            }
        });
    }

    /** This broker has refused a second process with the peer's node id. That may be the original, and this link lead to its copy. */
    void duplicated(PeerHelloRequest hello) {
        loop.execute(() -> {
            if (up != null && route.yieldTo(hello)) {
                connection.close();
            }
        });
    }

    @Override
    public void opened(Connection opened) {
        dialing = false;
        connection = opened;
        login = route.dialer().newLogin(opened);
        if (stopped) {
            opened.close();
        } else {
            greet();
        }
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        try {
            calls.answered(frame);
        } catch (MalformedMessageException e) {
            LOG.warn("Closing the link to {}: a malformed response: {}", name(), e.getMessage());
            connection.close();
        } finally {
            frame.release();
        }
    }

    @Override
    public void closed(Connection was, Closed why) {
        dialing = false;
        connection = null;
        cancelTimer();
        calls.failAll(why.detail());
        if (stopped) {
            return;
        }
        boolean wasUp = down(why.detail()) || laneBroke;
        laneBroke = false;
        if (wasUp) {
            dial();
            return;
        }
        if (broken && why.cause() == Closed.Cause.REFUSED) {
            broken = false;
            LOG.info("The process of {} is gone: nothing listens there", name());
            listener.disconnected(nodeId, true);
        } else if (why.cause() == Closed.Cause.REMOTE) {
            route.complain("No link to " + name() + ": " + why.detail());
        } else if (why.cause() != Closed.Cause.LOCAL) {
            route.complainOfSilence("No link to " + name() + ": " + why.detail());
        }
        if (route.failOver()) {
            // A refusal at another address says nothing about the process that this link led to.
            broken = false;
        }
        dialAfterPause();
    }

    /** The link is down if it was up, which is what this returns. */
    private boolean down(String reason) {
        boolean wasUp = up != null;
        up = null;
        if (lanes != null) {
            lanes.close();
            lanes = null;
        }
        if (wasUp) {
            broken = true;
            LOG.info("Link to {} is down: {}", name(), reason);
            listener.disconnected(nodeId, false);
        }
        return wasUp;
    }

    /** Keeps to one connection: the other broker closes the older of two, so they would replace each other for ever. */
    private void dial() {
        if (!stopped && !dialing && connection == null) {
            timer = null;
            dialing = true;
            route.dialer().dial(loop, this);
        }
    }

    private void dialAfterPause() {
        if (!stopped) {
            long pauseMs = backoff.nextMs();
            // Half of the pause is left to chance, so that brokers that lost each other do not meet in step again.
            timer = loop.schedule(this::dial, pauseMs / 2 + random.nextLong(pauseMs / 2 + 1));
        }
    }

    private void greet() {
        Connection greeted = connection;
        long askedNanos = identity.clock().nanoTime();
        PeerHelloRequest.Builder hello = route.dialer().hello(login);
        if (lanes != null) {
            route.dialer().addStamps(hello);
        }
        calls.<PeerHelloResponse>start(
                        () -> greeted, ApiKey.PEER_HELLO, (short) 0, hello.build(), PeerReception.SILENCE_MS)
                .whenComplete((answer, failure) -> {
                    if (connection == greeted && !laneBroke && !stopped) {
                        greetingEnded(answer, failure, askedNanos);
                    }
                });
    }

    private void greetingEnded(PeerHelloResponse answer, Throwable failure, long askedNanos) {
        if (failure == null) {
            boolean duplicate =
                    answer.errorCode() == ErrorCode.DUPLICATE_BROKER_REGISTRATION.code() && answer.nodeId() == nodeId;
            route.dialer().announcement().answered(nodeId, duplicate);
        }
        if (failure != null) {
            route.complainOfSilence("Closing the link to " + name() + ": no answer to the handshake");
            connection.close();
        } else if (answer.errorCode() != ErrorCode.NONE.code()) {
            backoff.skipToMax();
            route.complain("Refused by " + name() + ": " + answer.errorMessage());
            listener.rejected(nodeId, answer.errorMessage());
            connection.close();
        } else if (login.onResponse(answer, identity.nodeId(), nodeId) == PeerLogin.State.PENDING) {
            greet();
        } else if (login.state() == PeerLogin.State.FAILED) {
            backoff.skipToMax();
            route.complain("No link to " + name() + ", which did not prove that it is a broker: " + login.failure());
            connection.close();
        } else if (isTooOld(answer.highestFormat())) {
            // Its own link to this broker stays up, so its registration gets a refusal that says why.
            backoff.skipToMax();
            route.complain("No link to " + name() + ": it reads only format version " + answer.highestFormat()
                    + ", and the cluster uses " + identity.clusterFormat().getAsInt()
                    + "; install a newer release there");
            connection.close();
        } else if (!route.dialer().checkStamps(answer)) {
            connection.close();
        } else {
            peerFormat = answer.highestFormat();
            compareClocks(answer, askedNanos);
            cancelTimer();
            timer = loop.schedule(this::greet, GREETING_MS);
            if (lanes == null) {
                incarnation = answer.incarnation();
                reached.accept(incarnation);
                lanes = new PeerLanes(route.dialer(), loop, connection, this::established, this::laneEnded);
                lanes.open(answer);
            }
        }
    }

    private void compareClocks(PeerHelloResponse answer, long askedNanos) {
        if (answer.systemMs() != -1) {
            var reading =
                    new ClockReading(answer.systemMs(), answer.steadyMs(), answer.timeConfirmed(), answer.storedMs());
            identity.clock().compare(nodeId, reading, askedNanos);
        }
    }

    /** Whether a broker that reads this format version could not read what the cluster sends. */
    private boolean isTooOld(int format) {
        return format < identity.highestFormat()
                && format < identity.clusterFormat().getAsInt();
    }

    /** The frames of one loop may be lost, which counts for the whole broker. */
    private void laneEnded(String reason) {
        laneBroke = true;
        down(reason);
        connection.close();
    }

    private void established() {
        closeRelay.run();
        up = lanes;
        broken = false;
        backoff.reset();
        route.established();
        listener.connected(nodeId, incarnation);
        publishStamps();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** The other broker in log lines: its node id and address. */
    private String name() {
        return route.dialer().name();
    }
}
