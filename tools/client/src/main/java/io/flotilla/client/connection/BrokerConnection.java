package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.handshake.BrokerVersions;
import io.flotilla.wire.handshake.LoginRefusedException;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.message.AddressTicketRequest;
import io.flotilla.wire.message.AddressTicketResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ResponseHeader;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.UnwritableMessageException;
import io.flotilla.wire.text.Amounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * One connection to one broker, with each request in the highest version that both sides know. For one thread.
 * After a {@link ClientException} that is a network error the connection is of no more use.
 */
public final class BrokerConnection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 3_000;

    /** What an HTTP server's response starts with, read as the length of a frame. */
    private static final int HTTP = 0x48545450;

    /** A socket takes a heap buffer in one piece, and a direct one only in small copies. */
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    /** A smaller request fits into the socket's buffers, so its write does not wait for the broker. */
    private static final int MIN_BLOCKING_BYTES = 16 << 10;

    private final HostPort address;

    /** The socket below TLS. Closing it ends a blocked write, which closing the TLS socket would wait for. */
    private final Socket plain;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final ClientProfile profile;
    private final ClientSecurity security;
    private final long openedNanos = System.nanoTime();
    private BrokerVersions versions = BrokerVersions.NONE;
    private int correlationId;

    /** How long after opening the connection may start requests: less than its SASL session lasts (KIP-368). */
    private long usableNanos = Long.MAX_VALUE;

    /** Whether the broker has answered anything but ApiVersions, which needs no login. */
    private boolean served;

    private BrokerConnection(HostPort address, Socket plain, Socket socket, ClientProfile profile) throws IOException {
        this.plain = plain;
        this.profile = profile;
        this.security = profile.security();
        this.address = address;
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.out = socket.getOutputStream();
    }

    /** Connects, learns which APIs the broker offers, and authenticates. */
    static BrokerConnection open(HostPort address, ClientProfile profile, int timeoutMs) {
        ClientSecurity security = profile.security();
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), Math.min(timeoutMs, CONNECT_TIMEOUT_MS));
            socket.setTcpNoDelay(true);
            Socket secured =
                    security.tls() == null ? socket : TlsSockets.handshake(socket, address, security.tls(), timeoutMs);
            BrokerConnection connection = new BrokerConnection(address, socket, secured, profile);
            connection.negotiate(timeoutMs);
            if (profile.relay() != null) {
                connection.relay(profile.relay(), timeoutMs);
            }
            if (security.login() != null) {
                connection.logIn(security.login(), timeoutMs);
            }
            return connection;
        } catch (UnknownHostException e) {
            closeQuietly(socket);
            throw ClientException.network("cannot connect to " + address + ": there is no host of that name");
        } catch (IOException e) {
            closeQuietly(socket);
            String message = "cannot connect to " + address + ": " + e.getMessage();
            throw e instanceof ConnectException ? ClientException.refused(message) : ClientException.network(message);
        } catch (RuntimeException e) {
            closeQuietly(socket);
            throw e;
        }
    }

    private void negotiate(int timeoutMs) {
        ApiVersionsRequest request = ApiVersionsRequest.builder()
                .clientSoftwareName(profile.clientId())
                .clientSoftwareVersion("1")
                .build();
        short version = ApiKey.API_VERSIONS.highestVersion();
        ByteBuf body = exchange(request, version, timeoutMs, Integer.MAX_VALUE);
        // Every version begins with the error code. A broker that knows only older ones answers in version 0, and names
        // its highest (KIP-511). Only versions from 3 on report features.
        if (body.getShort(body.readerIndex()) == ErrorCode.UNSUPPORTED_VERSION.code()) {
            ApiVersionsResponse older = (ApiVersionsResponse) read(ApiKey.API_VERSIONS, body, (short) 0);
            version = new BrokerVersions(older).highest(ApiKey.API_VERSIONS).orElse((short) 0);
            body = exchange(request, version, timeoutMs, Integer.MAX_VALUE);
        }
        ApiVersionsResponse response = (ApiVersionsResponse) read(ApiKey.API_VERSIONS, body, version);
        ClientException.check(response.errorCode(), "asking " + address + " for its versions", null);
        versions = new BrokerVersions(response);
    }

    private void logIn(ClientSecurity.Login user, int timeoutMs) {
        SaslLogin login = user.start(address.host());
        try {
            while (!login.isComplete()) {
                ApiMessage response = call(login.nextRequest(), ApiMessage.class, timeoutMs);
                if (response instanceof SaslAuthenticateResponse token
                        && token.errorCode() != ErrorCode.SASL_AUTHENTICATION_FAILED.code()) {
                    // Unlike a refusal, such an error may be retriable.
                    ClientException.check(token.errorCode(), "logging in to " + address, token.errorMessage());
                }
                login.receive(response);
            }
        } catch (LoginRefusedException e) {
            String advice = switch (e.reason()) {
                case NO_SASL -> "; check the port and security.protocol";
                case WRONG_MECHANISM -> "; set sasl.mechanism";
                case UNTRUSTED_BROKER -> "; this may not be the broker that you meant";
                case WRONG_PASSWORD, OTHER -> "";
            };
            throw ClientException.authentication(
                    "cannot log in to " + address + " as " + user + ": " + e.getMessage() + advice);
        }
        if (login.lifetimeMs() > 0) {
            usableNanos = TimeUnit.MILLISECONDS.toNanos(login.lifetimeMs()) / 4 * 3;
        }
    }

    /** Comes before the login, so that the broker records a failed one with the relayed address too. */
    private void relay(Relay relay, int timeoutMs) {
        AddressTicketResponse ticket = call(new AddressTicketRequest(), AddressTicketResponse.class, timeoutMs);
        try {
            relay.vouch(ticket, timeoutMs)
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw lost("it did not get the browser's address: "
                    + Objects.requireNonNullElse(e.getCause().getMessage(), "no answer"));
        }
    }

    /** False once the connection was lost or closed. Closes one whose session is about to end, so that the caller logs in again. */
    public boolean isOpen() {
        if (isExpiring()) {
            close();
        }
        return !socket.isClosed();
    }

    /** Whether the session is about to end, so that no further request should start. */
    public boolean isExpiring() {
        return System.nanoTime() - openedNanos > usableNanos;
    }

    /** Sends a request and waits for its answer, at most {@code timeoutMs}. */
    public <R extends ApiMessage> R call(ApiRequest<R> request, int timeoutMs) {
        return call(request, request.responseType(), timeoutMs);
    }

    public <R extends ApiMessage> R call(ApiMessage request, Class<R> responseType, int timeoutMs) {
        return callClipped(request, responseType, timeoutMs, Integer.MAX_VALUE);
    }

    /** Like {@link #call}, but in no version above {@code maxVersion}. */
    public <R extends ApiMessage> R callUpTo(int maxVersion, ApiMessage request, Class<R> responseType, int timeoutMs) {
        ApiKey api = apiOf(request);
        short version = (short) Math.min(versionOf(api), maxVersion);
        return responseType.cast(read(api, exchange(request, version, timeoutMs, Integer.MAX_VALUE), version));
    }

    /** Like {@link #call}, but reads a response of more than {@code maxBytes} as a {@link ClippedFrame}, and then closes. */
    <R extends ApiMessage> R callClipped(ApiMessage request, Class<R> responseType, int timeoutMs, int maxBytes) {
        ApiKey api = apiOf(request);
        short version = versionOf(api);
        return responseType.cast(read(api, exchange(request, version, timeoutMs, maxBytes), version));
    }

    /** A request whose response has not been read. */
    public record Sent(ApiKey api, short version, int id) {}

    /** Sends a request, in no version above {@code maxVersion}, without waiting for its response. The caller must {@link #receive} all responses, in order. */
    public Sent sendUpTo(int maxVersion, ApiMessage request, int timeoutMs) {
        return write(request, (short) Math.min(versionOf(apiOf(request)), maxVersion), timeoutMs);
    }

    /** Waits for the response to the oldest unanswered request, at most {@code timeoutMs}. */
    public <R extends ApiMessage> R receive(Sent sent, Class<R> responseType, int timeoutMs) {
        return responseType.cast(read(sent.api(), readFrame(sent, timeoutMs, Integer.MAX_VALUE), sent.version()));
    }

    /** Whether the broker's release knows a format version, whatever the cluster's level. */
    public boolean supportsFormat(int version) {
        return versions.supports(ClusterFormat.FEATURE, version);
    }

    public boolean isFlotilla() {
        return supportsFormat(1);
    }

    boolean offers(ApiKey api) {
        return versions.highest(api).isPresent();
    }

    /** Returns the version in which this connection sends requests of an API. */
    public short versionOf(ApiKey api) {
        // Brokers do not announce what only Flotilla knows.
        if (api.isPrivate()) {
            return api.highestVersion();
        }
        return versions.highest(api)
                .orElseThrow(() -> ClientException.fatal(
                        address + " does not offer " + api.title() + " in a version that is known here"));
    }

    private ByteBuf exchange(ApiMessage request, short version, int timeoutMs, int maxBytes) {
        return readFrame(write(request, version, timeoutMs), timeoutMs, maxBytes);
    }

    private ByteBuf readFrame(Sent sent, int timeoutMs, int maxBytes) {
        try {
            socket.setSoTimeout(timeoutMs);
            int length = in.readInt();
            if (length == HTTP && !served) {
                throw lost("this port speaks HTTP, as a console, a schema registry or metrics do; give the port of a"
                        + " broker's Kafka listener, such as 9092");
            }
            boolean tooLarge = length <= maxBytes && length > profile.maxResponseBytes();
            if (served && tooLarge) {
                close();
                throw ClientException.fatal("the response of %s has %s, and %s reads at most %s"
                        .formatted(
                                address,
                                Amounts.bytes(length),
                                profile.clientId(),
                                Amounts.bytes(profile.maxResponseBytes())));
            }
            if (length < 0 || tooLarge) {
                throw new IOException("a response of " + length + " bytes");
            }
            ByteBuf frame = length > maxBytes ? readClipped(length) : readFully(length);
            int received = ResponseHeader.read(frame, sent.api().responseHeaderVersion(sent.version()))
                    .correlationId();
            if (received != sent.id()) {
                throw new IOException("response " + received + " to request " + sent.id());
            }
            served |= sent.api() != ApiKey.API_VERSIONS;
            return frame;
        } catch (SocketTimeoutException e) {
            close();
            throw ClientException.timeout("talking to " + address + ": no answer in " + timeoutMs + " ms");
        } catch (IOException | MalformedMessageException e) {
            throw broken(e, sent.api());
        }
    }

    private ByteBuf readFully(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return Unpooled.wrappedBuffer(bytes);
    }

    /** Closing spares the broker from sending the rest. */
    private ByteBuf readClipped(int length) throws IOException {
        ByteBuf head = readFully(Math.min(length, ClippedFrame.HEAD_BYTES));
        close();
        return ClippedFrame.of(head, length);
    }

    private Sent write(ApiMessage request, short version, int timeoutMs) {
        int id = correlationId++;
        ByteBuf frame;
        try {
            frame = Frames.encodeRequest(HEAP, request, version, id, profile.clientId());
        } catch (UnwritableMessageException e) {
            throw ClientException.fatal(address + " is too old: " + e.getMessage());
        }
        // A socket has no timeout for writes.
        CompletableFuture<Void> written = new CompletableFuture<>();
        if (frame.readableBytes() >= MIN_BLOCKING_BYTES) {
            var unused = written.orTimeout(timeoutMs, TimeUnit.MILLISECONDS).exceptionally(late -> {
                closeQuietly(plain);
                return null;
            });
        }
        try {
            frame.readBytes(out, frame.readableBytes());
            return new Sent(apiOf(request), version, id);
        } catch (IOException e) {
            throw written.isDone()
                    ? lost("it did not read a request in " + timeoutMs + " ms")
                    : broken(e, apiOf(request));
        } finally {
            written.complete(null);
            frame.release();
        }
    }

    private static ApiMessage read(ApiKey api, ByteBuf body, short version) {
        return api.readResponse(body, version);
    }

    /** A secured listener just closes the connection of a client with the wrong protocol, so this looks for the cause. */
    private ClientException broken(Exception cause, ApiKey api) {
        close();
        String why = cause.getMessage() == null ? "the connection was closed" : cause.getMessage();
        if (served) {
            return lost(why);
        }
        if (api == ApiKey.API_VERSIONS) {
            String hint = security.tls() == null
                    ? "; if this listener uses TLS, give --command-config a file with security.protocol=SSL or SASL_SSL"
                    : "; if this listener requires a client certificate, set ssl.keystore.location";
            return TlsSockets.refusal(address, cause).orElseGet(() -> lost(why + hint));
        }
        List<String> mechanisms = api == ApiKey.SASL_HANDSHAKE ? List.of() : requiredMechanisms();
        if (mechanisms.isEmpty()) {
            return lost(why);
        }
        return ClientException.authentication("%s requires a login by %s; give --command-config a file with"
                        .formatted(address, String.join(" or ", mechanisms))
                + " security.protocol=SASL_" + security.protocol() + ", sasl.mechanism and sasl.jaas.config");
    }

    /** Asks on a new connection which SASL mechanisms the listener has, if this client has no login. */
    private List<String> requiredMechanisms() {
        if (security.login() != null || !offers(ApiKey.SASL_HANDSHAKE)) {
            return List.of();
        }
        try (BrokerConnection probe = open(address, profile, CONNECT_TIMEOUT_MS)) {
            return probe.call(new SaslHandshakeRequest("PLAIN"), CONNECT_TIMEOUT_MS)
                    .mechanisms();
        } catch (ClientException e) {
            return List.of();
        }
    }

    private ClientException lost(String why) {
        close();
        return ClientException.network("talking to " + address + ": " + why);
    }

    private static ApiKey apiOf(ApiMessage request) {
        return ApiKey.of(request.apiKey()).orElseThrow();
    }

    @Override
    public void close() {
        closeQuietly(socket);
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing was left to lose.
        }
    }
}
