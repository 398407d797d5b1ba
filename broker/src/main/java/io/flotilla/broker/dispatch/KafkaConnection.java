package io.flotilla.broker.dispatch;

import io.flotilla.broker.clients.ConnectedClient;
import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.clients.GroupUse;
import io.flotilla.broker.dispatch.steering.ConnectionSteering;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.request.ApiVersionsHandler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Route;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection's conversation. A client's requests take effect in the order it sent them, as in Kafka: each starts when the earlier ones
 * are answered, except that consecutive produces run together, because they reach each partition in order anyway. Responses leave in the
 * same order. Nothing more is read while a request waits for its turn, past a limit or a quota, or while the client does not take its responses.
 * {@link RequestAdmission} decides when a produce is read. Another broker's requests are independent of each other and never wait. Lives on its connection's loop.
 */
final class KafkaConnection implements ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /** A delayed response keeps its connection in memory, also after the client has left. */
    private static final int DELAYED_OVERHEAD_BYTES = 4 << 10;

    private static final Reply STEERED_AWAY = new Reply.Close(
            "this broker starts, stops, has a hanging disk or reaches too few brokers; the client should ask another");

    private static final Reply NO_HEAP =
            new Reply.Close("its response does not fit the heap beside those of other clients");

    private final Dispatcher dispatcher;
    private final RequestLimits limits;
    private final LogThrottle logThrottle;
    private final Throttle throttle;
    private final RequestHeap.Account heap;
    private final @Nullable ConnectionSteering steering;
    private final boolean peer;
    private final String listener;
    private final long id;
    private final Deque<Exchange> inFlight = new ArrayDeque<>();
    /** Requests that were read and have not started, in order. More than one only if they arrived together with the connection's end. */
    private final Deque<Waiting> waiting = new ArrayDeque<>(1);

    private ResponseMemory.Account responseMemory;

    private Connection connection;
    private RequestAdmission admission;
    private String clientAddress;
    private ConnectedClient client;
    /** Of the last produce or fetch. */
    private final GroupUse groupUse = new GroupUse();

    private ConnectionUsage usage = ConnectionUsage.NONE;

    private boolean listed;
    private boolean awaitsLogin;
    /** Requests that have started and have no answer: any number of produces, or one other request. */
    private int running;
    /** The long polls among {@link #running}. */
    private int longPolls;

    private boolean producing;
    private long bytesInFlight;

    private boolean reading = true;
    /** The loop of large requests reads it too. */
    private volatile boolean closed;

    private Principal principal;
    private Groups groups = Groups.NONE;
    private boolean paused;
    /** Runs once no request is in flight; null unless {@link #pause} waits for that. */
    private Runnable whenIdle;

    /** A large request has only its body. */
    private record Waiting(Exchange exchange, RequestHeader header, ApiMessage request, ByteBuf body) {}

    /** @param peer whether another broker is at the other end, who may use private APIs */
    KafkaConnection(Dispatcher dispatcher, RequestLimits limits, boolean peer, String listener) {
        this.dispatcher = dispatcher;
        this.limits = limits;
        this.logThrottle = dispatcher.table().logThrottle();
        this.throttle = new Throttle(dispatcher.quotas(), dispatcher.clock(), this::startWaiting);
        this.heap = dispatcher.heap().account();
        this.steering = peer ? null : dispatcher.newSteering(listener);
        this.peer = peer;
        this.principal = peer ? Principal.BROKER : Principal.ANONYMOUS;
        this.listener = listener;
        this.id = dispatcher.nextConnectionId();
    }

    @Override
    public void opened(Connection connection) {
        this.connection = connection;
        responseMemory = dispatcher.responses().account(connection);
        throttle.opened(connection.loop());
        admission = new RequestAdmission(
                dispatcher.budget(), limits.guaranteedBytes(), connection.loop(), this::adjustReading);
        if (!peer) {
            connection.setAdmission(admission);
        }
        String remote = connection.remoteAddress();
        this.clientAddress = remote.substring(0, remote.lastIndexOf(':'));
        this.client = new ConnectedClient(port(remote), dispatcher.clock().nanoTime());
    }

    /** Networks in memory need not number their ports. */
    private static int port(String remote) {
        try {
            return Integer.parseInt(remote.substring(remote.lastIndexOf(':') + 1));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        throttle.beginWork();
        try {
            receive(frame);
        } catch (MalformedMessageException e) {
            refuse(frame, "a malformed request: " + e.getMessage());
        } finally {
            // Only now, when the budget counts the request itself, may its reservation go.
            admission.arrived();
            throttle.endWork();
        }
    }

    @Override
    public void writable(Connection connection) {

        startWaiting();
    }

    @Override
    public void closed(Connection connection, Closed why) {
        closed = true;
        throttle.closed();
        if (admission != null) { // Null if the connection never opened.
            admission.closed();
            responseMemory.dropBacklog();
        }

        LOG.debug("Connection {} with {} ended: {}", id, clientAddress, why.detail());
        usage.retire();
        startWaiting();
        dispatcher.table().disconnected(id);
    }

    String clientAddress() {
        return clientAddress;
    }

    void setClientAddress(String relayed) {
        clientAddress = relayed;
    }

    /** Sets who sends the requests from now on. */
    void setPrincipal(Principal authenticated) {
        principal = authenticated;
        awaitsLogin = false;
    }

    void awaitLogin() {
        awaitsLogin = true;
    }

    void setGroups(Groups latest) {
        groups = latest;
    }

    /** Reads nothing until {@link #resume}, and runs the task once all requests so far are answered. */
    void pause(Runnable task) {
        paused = true;
        adjustReading();
        if (inFlight.isEmpty()) {
            task.run();
        } else {
            whenIdle = task;
        }
    }

    void resume() {
        paused = false;
        adjustReading();
    }

    private void receive(ByteBuf frame) {
        int frameBytes = frame.readableBytes();
        RequestHeader header = Frames.readRequestHeader(frame);
        Route route = dispatcher.table().route(header.requestApiKey()).orElse(null);
        short version = header.requestApiVersion();
        if (route == null || !route.forClients() && !peer) {
            refuse(frame, "API " + header.requestApiKey() + ", which this broker does not answer");
        } else if (route.api().supports(version)) {
            int bodyStart = frame.readerIndex();
            ApiMessage request =
                    peer ? LargeRequests.readIfSmall(route, frame, version) : heap.readIfSmall(route, frame, version);
            boolean large = request == null;
            ByteBuf body =
                    large || route.onController() ? frame.readerIndex(bodyStart).slice() : null;
            long now = dispatcher.clock().nanoTime();
            Exchange exchange = new Exchange(route, version, header.correlationId(), frame, frameBytes, large, now);
            heap.assignTo(exchange);
            client.received(principal, clientAddress, header.clientId(), frameBytes, now);
            introduce(request);
            accept(exchange, header, request, body);
        } else if (route.api() == ApiKey.API_VERSIONS) {
            answerUnsupportedApiVersions(route, header, frame, frameBytes);
        } else {
            refuse(frame, route.api().title() + " version " + version + ", which is not supported");
        }
    }

    /** Lists the client with its first request after any login, since a leaked connection may send no second one. */
    private void introduce(ApiMessage request) {
        if (request instanceof ApiVersionsRequest versions) {
            client.setSoftware(versions.clientSoftwareName(), versions.clientSoftwareVersion());
        }
        if (!listed && !awaitsLogin && !peer && !closed) {
            listed = true;
            dispatcher.table().clients().add(id, client);
        }
    }

    /** A produce or fetch counts toward its topics' usage from here until it is answered. */
    private RequestContext context(Exchange exchange, RequestHeader header, boolean large, long waitedNanos) {
        groupUse.requested(dispatcher.usage(), exchange.route().api(), principal, header.clientId());
        if (exchange.isProduce() || exchange.isFetch()) {
            usage = usage.started(dispatcher.usage(), principal, header.clientId(), clientAddress);
            exchange.countIn(usage);
            client.setUsage(usage);
            if (closed) {
                usage.retire();
            }
        }
        return new RequestContext(
                (large ? dispatcher.largeRequests().loop() : connection.loop())
                        .forClients(exchange.route().api()),
                header.requestApiVersion(),
                header.clientId(),
                client.software(),
                clientAddress,
                id,
                (int) TimeUnit.NANOSECONDS.toMillis(waitedNanos),
                false,
                listener,
                principal,
                groups,
                Permissions.ALL,
                responseMemory,
                exchange.usage());
    }

    private void accept(Exchange exchange, RequestHeader header, ApiMessage request, ByteBuf body) {
        inFlight.add(exchange);
        bytesInFlight += exchange.frameBytes();
        if (peer || (waiting.isEmpty() && mayStart(exchange))) {
            start(exchange, context(exchange, header, request == null, 0), request, body);
        } else {
            waiting.add(new Waiting(exchange, header, request, body));
        }
        adjustReading();
    }

    /** A fetch also waits until earlier responses have left: its own is large, and a client that reads none could take all memory. */
    private boolean mayStart(Exchange exchange) {
        if (throttle.isMuted()) {
            return false;
        }
        return isIdle()
                ? closed || !exchange.isFetch() || connection.isWritable()
                : producing && exchange.isPipelined();
    }

    /** A closed connection's last requests do not wait for its long poll, because no limit counts their heap meanwhile. */
    private boolean isIdle() {
        return running == (closed ? longPolls : 0);
    }

    /** Also runs after the connection has closed: a producer with acks=0 leaves as soon as it has sent its records. */
    private void startWaiting() {
        while (!waiting.isEmpty() && mayStart(waiting.element().exchange())) {
            Waiting next = waiting.remove();
            long waitedNanos = dispatcher.clock().nanoTime() - next.exchange().arrivedNanos();
            throttle.beginWork();
            start(
                    next.exchange(),
                    context(next.exchange(), next.header(), next.request() == null, waitedNanos),
                    next.request(),
                    next.body());
            throttle.endWork();
        }
        adjustReading();
    }

    private void start(Exchange exchange, RequestContext context, ApiMessage request, ByteBuf body) {
        running++;
        if (exchange.isLongPoll()) {
            longPolls++;
        }
        producing = exchange.isPipelined();
        throttle.started(context, exchange, request);
        admission.started(exchange, request);
        if (closed && exchange.isFetch()) {
            finish(exchange, new Reply.None(), null);
        } else if (request == null) {
            answerLarge(exchange, context, body);
        } else {
            dispatcher
                    .answer(exchange.route(), context, request, body)
                    .whenComplete((reply, failure) -> answered(exchange, context, reply, failure));
        }
    }

    /** Any thread. Another loop may answer a fleet faster than this one can encode the responses. */
    private void answered(Exchange exchange, RequestContext context, Reply reply, Throwable failure) {
        EventLoop loop = connection.loop();
        if (peer || loop.inEventLoop()) {
            loop.dispatch(() -> finish(exchange, steer(exchange, context, reply), failure));
            return;
        }
        Executor turn = loop.forClients(exchange.route().api());
        int bytes = exchange.listingBytes(reply);
        if (bytes <= ResponseMemory.FREE_BYTES) {
            turn.execute(() -> finish(exchange, steer(exchange, context, reply), failure));
        } else if (dispatcher.heap().tryHoldResponse(bytes)) {
            turn.execute(() -> {
                dispatcher.heap().releaseResponse(bytes);
                finish(exchange, steer(exchange, context, reply), failure);
            });
        } else {
            turn.execute(() -> finish(exchange, NO_HEAP, null));
        }
    }

    private void answerLarge(Exchange exchange, RequestContext context, ByteBuf body) {
        var request = new LargeRequests.Request(
                connection,
                exchange,
                context,
                body,
                () -> closed,
                reply -> throttle.answered(exchange, steer(exchange, context, reply)),
                nanos -> connection.loop().dispatch(() -> throttle.addWork(nanos)));
        dispatcher
                .largeRequests()
                .answer(request, peer)
                .whenComplete((reply, failure) -> connection.loop().dispatch(() -> {
                    if (closed) {
                        // The handler may have started after the first call, and opened a session.
                        dispatcher.table().disconnected(id);
                    }
                    finishCharged(exchange, reply, failure);
                }));
    }

    private Reply steer(Exchange exchange, RequestContext context, Reply reply) {
        if (steering != null
                && reply instanceof Reply.Message own
                && ConnectionSteering.applies(exchange.route(), context.clientId())) {
            return steering.steer(own.message(), exchange.version(), exchange.arrivedNanos())
                    .map(Reply::of)
                    .orElse(STEERED_AWAY);
        }
        return reply;
    }

    /** The one request whose version need not be known: the answer is how clients find out (KIP-511). */
    private void answerUnsupportedApiVersions(Route route, RequestHeader header, ByteBuf frame, int frameBytes) {
        long now = dispatcher.clock().nanoTime();
        Exchange exchange = new Exchange(route, (short) 0, header.correlationId(), frame, frameBytes, false, now);
        inFlight.add(exchange);
        bytesInFlight += frameBytes;
        running++;
        admission.started(exchange, null);
        route.metrics().failed();
        finish(exchange, Reply.of(ApiVersionsHandler.unsupportedVersion()), null);
    }

    private void finish(Exchange exchange, Reply reply, Throwable failure) {
        finishCharged(exchange, failure == null ? throttle.answered(exchange, reply) : null, failure);
    }

    /** Keeps only the encoded response, so that the request and its reply leave the heap. */
    private void finishLater(Exchange exchange, Reply reply, int delayMs) {
        try {
            Reply encoded = exchange.framed(reply, connection.allocator());
            responseMemory.hold(DELAYED_OVERHEAD_BYTES
                    + (encoded instanceof Reply.Frame response
                            ? response.frame().capacity()
                            : 0));
            connection.loop().schedule(() -> finishCharged(exchange, encoded, null), delayMs);
        } catch (RuntimeException | OutOfMemoryError e) {
            finishCharged(exchange, null, e);
        }
    }

    private void finishCharged(Exchange exchange, Reply reply, Throwable failure) {
        int delayMs = exchange.isFetch() ? responseMemory.takeDelayMs() : 0;
        if (delayMs > 0 && failure == null && !peer && !closed) {
            finishLater(exchange, reply, delayMs);
            return;
        }
        exchange.answer(
                failure == null ? reply : new Reply.None(), dispatcher.clock().nanoTime());
        bytesInFlight -= exchange.frameBytes();
        heap.release(exchange);
        running--;
        if (exchange.isLongPoll()) {
            longPolls--;
        }
        if (isIdle() && !waiting.isEmpty()) {
            // In a turn of its own: this may run inside a partition's commit, which the next request must see
            // completed.
            connection.loop().forClients(KafkaConnection.class).execute(this::startWaiting);
        }
        if (failure != null) {
            abandon(failure);
        }
        if (peer || closed) {
            // Brokers tell answers by their numbers, so one that takes long, or never comes, holds up no other.
            // On a closed connection, sending only frees the response.
            inFlight.remove(exchange);
            send(exchange);
        }
        while (!inFlight.isEmpty() && inFlight.peek().answered()) {
            send(inFlight.poll());
        }
        responseMemory.release();
        admission.answered(exchange);
        if (whenIdle != null && inFlight.isEmpty()) {
            connection.loop().execute(whenIdle);
            whenIdle = null;
        }
        adjustReading();
    }

    private void send(Exchange exchange) {
        throttle.beginWork();
        try {
            ByteBuf response = exchange.encode(connection.allocator());
            if (response != null) {
                client.sent(response.readableBytes());
                if (peer || closed) {
                    connection.send(response);
                } else {
                    responseMemory.send(response);
                }
            } else if (exchange.reply() instanceof Reply.Close close) {
                logThrottle.log(
                        LOG.atInfo(), "Closing the connection with {}: {}", connection.remoteAddress(), close.reason());
                connection.close();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Memory outside the heap is bounded, and clients that fetch much may use it up.
            abandon(e);
        } finally {
            throttle.endWork();
        }
    }

    /** Gives up on the conversation: a missing answer would have the client take the next one for it. */
    void abandon(Throwable failure) {
        logThrottle.log(
                LOG.atError().setCause(failure),
                "Closing the connection with {}: a request cannot be answered",
                connection.remoteAddress());
        connection.close();
    }

    private void refuse(ByteBuf frame, String what) {
        logThrottle.log(LOG.atWarn(), "Closing the connection with {}: it sent {}", connection.remoteAddress(), what);
        frame.release();
        connection.close();
    }

    private void adjustReading() {
        if (closed) {
            return;
        }
        boolean wanted = !admission.isWaiting()
                && !heap.mustWait()
                && !paused
                && waiting.isEmpty()
                && !throttle.isMuted()
                && inFlight.size() < limits.maxRequests()
                && bytesInFlight < limits.maxConnectionBytes()
                && (peer || connection.isWritable());
        if (wanted != reading) {
            reading = wanted;
            connection.setReading(wanted);
        }
    }
}
