package io.flotilla.itests.differential.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * One sequence's view of one broker: its connections, what it has learned, and the current step's transcript. Not thread-safe.
 *
 * <p>A connection is opened by naming it. Names that start with {@link #GUEST} log in as a user who has only the rights that steps grant.
 * Names that start with {@link #STRANGER} reach the SASL listener and do not log in. All others belong to a super user.
 */
public final class Client implements AutoCloseable {
    public static final String ADMIN = "admin";
    public static final String GUEST = "guest";
    public static final String STRANGER = "stranger";

    private static final long AWAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Endpoint endpoint;
    private final String prefix;
    private final String guest;
    private final Normalizer normalizer;
    private final Map<String, Connection> connections = new HashMap<>();
    private final Map<Class<?>, Object> states = new HashMap<>();
    private final List<Pending> transcript = new ArrayList<>();
    private final Set<String> conditions = new TreeSet<>();
    private long stepSeed;
    private boolean diverged;
    private Dice dice = new Dice(0);
    private String connection = ADMIN;

    /** @param prefix from {@link Prefixes#next} */
    public Client(Endpoint endpoint, String prefix, String guest) {
        this.endpoint = endpoint;
        this.prefix = prefix;
        this.guest = guest;
        this.normalizer = new Normalizer(prefix, guest, endpoint);
    }

    /** Runs a step and returns what is to be compared. */
    public List<Exchange> play(StepKind kind, long seed) {
        stepSeed = seed;
        dice = new Dice(seed);
        connection = ADMIN;
        transcript.clear();
        conditions.clear();
        try {
            kind.script().accept(this);
        } catch (NoAnswer e) {
            if (transcript.stream().allMatch(sent -> sent.failure != e)) {
                // A request that is not compared got no answer, or a wait ended in vain.
                Pending wait = new Pending(new ApiVersionsRequestData(), (short) 0);
                wait.failure = e;
                transcript.add(wait);
            }
        }
        return transcript.stream().map(Pending::exchange).toList();
    }

    public Dice dice() {
        return dice;
    }

    /** Returns this sequence's own name for a topic, group, user or the like. Listings omit the names of other sequences. */
    public String name(String shortName) {
        return prefix + shortName;
    }

    public int port() {
        return endpoint.port();
    }

    public String guestPrincipal() {
        return "User:" + guest;
    }

    /** The epoch of every partition's leader, since no leader changes. Responses are compared relative to it. */
    public int leaderEpoch() {
        return endpoint.firstLeaderEpoch();
    }

    /** Returns what steps remember about this broker, one object per class. */
    public <T> T state(Class<T> type, Supplier<T> initial) {
        if (!states.containsKey(type)) {
            states.put(type, initial.get());
        }
        return type.cast(states.get(type));
    }

    /**
     * Compares an id that the broker chose by its role, from this step on.
     *
     * @param id a member id, a {@code Uuid}, or a producer id as a {@code Long}
     */
    public void role(Object id, String role) {
        normalizer.role(id, role);
    }

    /** Returns the version that {@link #send} uses for this API throughout this step. The newest is the likeliest. */
    public short version(ApiKeys api) {
        Endpoint.Versions versions = endpoint.versions().get(api);
        Dice roll = new Dice(stepSeed + 1 + api.id);
        return (short) (roll.chance(25) ? versions.newest() : roll.between(versions.oldest(), versions.newest()));
    }

    /** Whether both brokers announce the API. */
    public boolean supports(ApiKeys api) {
        return endpoint.versions().containsKey(api);
    }

    /** Sends the step's further requests on the connection of this name. Each step starts on {@link #ADMIN}. */
    public Client on(String connectionName) {
        connection = connectionName;
        return this;
    }

    /** Goes on as the guest in a few steps. */
    public Client anyUser() {
        return on(dice.chance(Dice.ODD_PERCENT * 6 / 5) ? GUEST : ADMIN);
    }

    /** Marks the step's further requests with a condition, in the words of the table of allowed differences. */
    public void condition(boolean holds, String words) {
        if (holds) {
            conditions.add(words);
        }
    }

    /** Ends the episode after this step, because a listed difference may leave the brokers in different states without an error. */
    public void divergeIf(boolean holds) {
        diverged |= holds;
    }

    public boolean hasDiverged() {
        return diverged;
    }

    /** Marks the step's further requests if the list has an element twice. */
    public void conditionOnRepeats(List<?> list, String words) {
        condition(new HashSet<>(list).size() < list.size(), words);
    }

    /** Sends a request whose answer is compared. Kafka's classes refuse a field that the version lacks, unless it is ignorable. */
    public ApiMessage send(ApiMessage request) {
        return send(request, ApiMessage.class);
    }

    public <R> R send(ApiMessage request, Class<R> type) {
        return send(request, version(ApiKeys.forId(request.apiKey())), type);
    }

    public <R> R send(ApiMessage request, int version, Class<R> type) {
        return start(request, version).await(type);
    }

    /** Repeats a request while the broker asks for a retry. Only the last answer is compared. */
    public <R> void sendWithRetries(ApiMessage request, Class<R> type, Predicate<R> needsRetry) {
        await("the broker stops asking for a retry", () -> {
            boolean retry = needsRetry.test(send(request, type));
            if (retry) {
                transcript.remove(transcript.size() - 1);
            }
            return !retry;
        });
    }

    /** Sends a request that may block. Its answer is compared in this step, which waits for it at its end if the script has not. */
    public Pending start(ApiMessage request, int version) {
        Pending pending = new Pending(request, (short) version);
        pending.socket = open(connection);
        pending.header = pending.socket.write(request, (short) version);
        transcript.add(pending);
        return pending;
    }

    /** Sends a request that gets no response. ApiVersions follows it, to compare whether the connection stays open. */
    public void sendOneWay(ApiMessage request) {
        Pending pending = start(request, version(ApiKeys.forId(request.apiKey())));
        pending.header = pending.socket.write(new ApiVersionsRequestData(), (short) 0);
        pending.oneWay = true;
        pending.await(ApiMessage.class);
    }

    /** Sends a request in its newest version, as a super user, on a connection of its own. The answer is not compared. */
    public <R> R quietly(ApiMessage request, Class<R> type) {
        return quietly(
                request,
                endpoint.versions().get(ApiKeys.forId(request.apiKey())).newest(),
                type);
    }

    public <R> R quietly(ApiMessage request, int version, Class<R> type) {
        return type.cast(open("quiet").call(request, version));
    }

    /** Polls a condition. If it does not come true, the step ends, and the comparison shows what it waited for. */
    public void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + AWAIT_NANOS;
        for (long pauseMs = 1; !condition.getAsBoolean(); pauseMs = Math.min(2 * pauseMs, 50)) {
            if (System.nanoTime() - deadline > 0) {
                throw new NoAnswer("waited in vain until " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
    }

    /** Waits until the broker has applied every change of metadata that it has acknowledged. */
    public void settle() {
        MetadataBarrier.pass(this);
    }

    /** Closes a connection. Its next use opens a new one. */
    public void disconnect(String connectionName) {
        Connection open = connections.remove(connectionName);
        if (open != null) {
            open.close();
        }
    }

    private Connection open(String name) {
        Connection open = connections.get(name);
        if (open == null || open.isClosed()) {
            boolean isGuest = name.startsWith(GUEST);
            open = new Connection(isGuest || name.startsWith(STRANGER) ? endpoint.saslPort() : endpoint.port());
            connections.put(name, open);
            if (isGuest) {
                byte[] login = ("\0" + guest + "\0" + Endpoint.PASSWORD).getBytes(StandardCharsets.UTF_8);
                open.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
                open.call(new SaslAuthenticateRequestData().setAuthBytes(login), 2);
            }
        }
        return open;
    }

    @Override
    public void close() {
        connections.values().forEach(Connection::close);
    }

    /** A request that was sent. */
    public final class Pending {
        private final ApiMessage request;
        private final short version;
        private final String sentOn = connection;
        private final Set<String> marks = new TreeSet<>(conditions);
        private Connection socket;
        private RequestHeader header;
        private boolean oneWay;
        private ApiMessage response;
        private NoAnswer failure;
        private Consumer<JsonNode> mask = json -> {};

        private Pending(ApiMessage request, short version) {
            this.request = request;
            this.version = version;
        }

        /** Changes the response's JSON before the comparison, to leave out an id, a time or a placement that only the step can tell. */
        public Pending masking(Consumer<JsonNode> change) {
            mask = change;
            return this;
        }

        /** Returns whether {@link #await} would return at once. */
        public boolean isAnswered() {
            return response != null || failure != null || socket.hasInput();
        }

        public <R> R await(Class<R> type) {
            receive();
            if (failure != null) {
                throw failure;
            }
            return type.cast(response);
        }

        private void receive() {
            if (response == null && failure == null) {
                try {
                    response = endpoint.tamper().apply(socket.read(header));
                } catch (NoAnswer e) {
                    failure = e;
                }
            }
        }

        private Exchange exchange() {
            receive();
            JsonNode answer;
            if (failure != null || oneWay) {
                answer = TextNode.valueOf(failure == null ? "open" : failure.getMessage());
            } else {
                answer = normalizer.response(response, version);
                mask.accept(answer);
            }
            return new Exchange(
                    ApiKeys.forId(request.apiKey()),
                    version,
                    sentOn,
                    marks,
                    normalizer.request(request, version),
                    answer);
        }
    }
}
