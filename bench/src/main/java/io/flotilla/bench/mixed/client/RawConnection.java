package io.flotilla.bench.mixed.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;

/** A blocking connection to one broker, which costs far less than one of Kafka's clients and hides no error. Not thread-safe. */
public final class RawConnection implements AutoCloseable {
    private final Socket transport;
    private final Socket socket;
    private final DataInputStream in;

    /** @param socket the transport itself, or TLS on top of it */
    RawConnection(Socket transport, Socket socket) throws IOException {
        this.transport = transport;
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
    }

    public void send(RawRequest request) throws IOException {
        socket.getOutputStream().write(request.frame());
    }

    /** Reads the next response, which must answer a request of this API and version. */
    public <T extends ApiMessage> T receive(RawRequest request, Class<T> type) throws IOException {
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return type.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(response), request.header())
                .data());
    }

    public <T extends ApiMessage> T call(RawRequest request, Class<T> type) throws IOException {
        send(request);
        return receive(request, type);
    }

    /** Reads the next response without decoding it. */
    public void skipResponse() throws IOException {
        in.skipNBytes(in.readInt());
    }

    /** Closes as a process that ends does, without a farewell in TLS. */
    @Override
    public void close() throws IOException {
        transport.close();
    }
}
