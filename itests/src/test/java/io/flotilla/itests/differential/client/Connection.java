package io.flotilla.itests.differential.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** A socket that carries Kafka's message classes without the checks of their request builders. Not thread-safe. */
public final class Connection implements AutoCloseable {
    public static final String CLIENT_ID = "differential";
    private static final int READ_LIMIT_MS = 30_000;

    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    public Connection(int port) {
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(READ_LIMIT_MS);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a request and returns its response. */
    public ApiMessage call(ApiMessage request, int version) {
        return read(write(request, (short) version));
    }

    RequestHeader write(ApiMessage request, short version) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, CLIENT_ID, ++correlationId);
        ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        try {
            socket.getOutputStream()
                    .write(frame.putInt(body.remaining()).put(body).array());
        } catch (IOException e) {
            // The next read reports it.
            close();
        }
        return header;
    }

    ApiMessage read(RequestHeader header) {
        ByteBuffer frame = readFrame();
        short version = header.apiVersion();
        ResponseHeader answered = ResponseHeader.parse(frame, header.apiKey().responseHeaderVersion(version));
        if (answered.correlationId() != header.correlationId()) {
            close();
            throw new NoAnswer("wrong correlation id");
        }
        ApiMessage response = header.apiKey().messageType.newResponse();
        try {
            response.read(new ByteBufferAccessor(frame), version);
        } catch (RuntimeException e) {
            throw new NoAnswer("unreadable: " + e.getMessage());
        }
        if (frame.hasRemaining()) {
            throw new NoAnswer("bytes after the response");
        }
        return response;
    }

    private ByteBuffer readFrame() {
        try {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return ByteBuffer.wrap(frame);
        } catch (IOException e) {
            close();
            throw new NoAnswer(e instanceof SocketTimeoutException ? "silent" : "closed");
        }
    }

    boolean hasInput() {
        try {
            return in.available() > 0;
        } catch (IOException e) {
            // The next read reports it.
            return true;
        }
    }

    boolean isClosed() {
        return socket.isClosed();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
