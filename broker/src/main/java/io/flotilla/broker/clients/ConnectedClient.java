package io.flotilla.broker.clients;

import io.flotilla.broker.security.Principal;
import io.flotilla.wire.message.DescribeClientsResponse;
import org.jspecify.annotations.Nullable;

/**
 * The names and traffic of one client connection. Only the connection's loop writes. The fields are plain, so that a request pays no
 * barrier for them; a reader on another thread may therefore see values that are slightly behind.
 */
public final class ConnectedClient {
    private final int port;
    private final long openedNanos;

    private Principal principal = Principal.ANONYMOUS;
    private String address = "";
    private @Nullable String clientId;
    private String software = "";
    private String version = "";
    private ConnectionUsage usage = ConnectionUsage.NONE;
    private long lastRequestNanos;
    private long requests;
    private long requestBytes;
    private long responseBytes;

    /** The counters at one moment. */
    public record Traffic(long requests, long requestBytes, long responseBytes) {}

    public ConnectedClient(int port, long openedNanos) {
        this.port = port;
        this.openedNanos = openedNanos;
        this.lastRequestNanos = openedNanos;
    }

    public void received(Principal sender, String from, @Nullable String id, int bytes, long nowNanos) {
        principal = sender;
        address = from;
        clientId = id;
        lastRequestNanos = nowNanos;
        requests++;
        requestBytes += bytes;
    }

    public void sent(int bytes) {
        responseBytes += bytes;
    }

    /** Records what the client said in ApiVersions (KIP-511). */
    public void setSoftware(String name, String release) {
        software = ClientNames.clip(name);
        version = ClientNames.clip(release);
    }

    /** Empty if the client did not say. */
    public String software() {
        return software;
    }

    /** Sets what counts the connection's produces and fetches from now on. */
    public void setUsage(ConnectionUsage current) {
        usage = current;
    }

    /** Returns the rack that the connection's fetches name, with their rate, or null if they name none. */
    public DescribeClientsResponse.@Nullable Rack rack(long nowNanos) {
        return usage.describeRack(nowNanos);
    }

    public ClientNames names() {
        return ClientNames.of(principal.name(), clientId, address, software, version);
    }

    public Traffic traffic() {
        return new Traffic(requests, requestBytes, responseBytes);
    }

    /** The port at the client's end. */
    public int port() {
        return port;
    }

    public long openedNanos() {
        return openedNanos;
    }

    public long lastRequestNanos() {
        return lastRequestNanos;
    }
}
