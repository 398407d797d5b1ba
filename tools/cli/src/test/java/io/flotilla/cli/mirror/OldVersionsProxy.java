package io.flotilla.cli.mirror;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Makes a broker look like an old one of another vendor: it offers only some APIs and versions, and no features. */
final class OldVersionsProxy implements AutoCloseable {
    /** The highest version of each API that new connections are offered. While it is empty, they get the broker's own. */
    final Map<ApiKey, Integer> versions = new ConcurrentHashMap<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    OldVersionsProxy() throws IOException {}

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void forwardTo(String broker) {
        Thread thread = new Thread(() -> serveNext(broker), "old-versions-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void serveNext(String address) {
        HostPort target = HostPort.parse(address);
        try (Socket client = server.accept();
                Socket broker = new Socket(target.host(), target.port())) {
            forwardTo(address);
            while (!server.isClosed()) {
                byte[] request = read(client);
                write(broker, request);
                byte[] response = read(broker);
                ByteBuffer header = ByteBuffer.wrap(request);
                write(
                        client,
                        !versions.isEmpty() && header.getShort() == ApiKey.API_VERSIONS.number()
                                ? offer(header.getShort(), header.getInt())
                                : response);
            }
        } catch (IOException expected) {
            // One side has closed.
        }
    }

    private byte[] offer(short version, int correlationId) {
        ApiVersionsResponse response = ApiVersionsResponse.builder()
                .apiKeys(versions.entrySet().stream()
                        .map(api -> new ApiVersionsResponse.ApiVersion(
                                api.getKey().number(), (short) 0, api.getValue().shortValue()))
                        .toList())
                .build();
        ByteBuf frame = FrameEncoder.response(UnpooledByteBufAllocator.DEFAULT, response, version, correlationId);
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }

    private static byte[] read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
