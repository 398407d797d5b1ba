package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three brokers with one event loop each, on real sockets and with the default timeouts. */
@Tag("ci")
class BusyBrokerTest {
    private static final String TOPIC = "logs";
    private static final short VERSION = 8;
    private static final int PRODUCERS = 400;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<Integer> ports = new ArrayList<>();
    private final List<RealEnvironment> environments = new ArrayList<>();
    private final List<Broker> brokers = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private int leader;

    @BeforeEach
    void start() throws IOException, StartException {
        IntStream.of(FreePorts.find(3)).forEach(ports::add);
        for (int i = 0; i < ports.size(); i++) {
            startBroker(i);
        }
        brokers.forEach(broker -> assertThat(broker.ready()).succeedsWithin(PATIENCE));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address(0)))) {
            assertThat(admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3)))
                            .all())
                    .succeedsWithin(PATIENCE);
        }
        Await.until("the topic has a leader", () -> leaderOtherThan(-1) >= 0);
        leader = leaderOtherThan(-1);
    }

    @AfterEach
    void stop() throws IOException {
        released.complete(null);
        for (Socket socket : sockets) {
            socket.close();
        }
        brokers.stream().map(BrokerTestHooks::stopAtOnce).toList().forEach(CompletableFuture::join);
        environments.forEach(RealEnvironment::close);
    }

    @Test
    void aFleetsBacklogOfCompressedBatchesCausesNoElection() throws IOException {
        byte[] request = costlyProduce();
        while (sockets.size() < PRODUCERS) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(leader));
            socket.setSoTimeout((int) PATIENCE.toMillis());
            sockets.add(socket);
        }
        int term = replica(leader).term();

        for (Socket socket : sockets) {
            socket.getOutputStream().write(request);
        }

        for (Socket socket : sockets) {
            assertThat(readError(socket)).isEqualTo(ErrorCode.NONE);
        }
        assertThat(replica(leader).term()).isEqualTo(term);
    }

    @Test
    void aBrokerWhoseLoopHangsLosesItsLeadership() {
        environments.get(leader).environment().scheduler().loop(0).execute(released::join);

        Await.until("another broker leads", () -> leaderOtherThan(leader) >= 0);
    }

    /** Small enough for one read, and as costly as a request that the loop validates itself can be. */
    private static byte[] costlyProduce() {
        ByteBuf batch;
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            builder.compression(Compression.GZIP);
            long now = System.currentTimeMillis();
            for (int i = 0; i < 30_000; i++) {
                builder.append(now, null, "GET /index.html 200 ".repeat(6));
            }
            batch = builder.build();
        }
        ProduceRequest request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs((int) PATIENCE.toMillis())
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(TOPIC)
                        .partitionData(List.of(new ProduceRequest.Partition(0, batch)))
                        .build()))
                .build();
        ByteBuf body = FrameEncoder.body(UnpooledByteBufAllocator.DEFAULT, request, VERSION);
        ByteBuf frame = Unpooled.buffer().writeInt(0);
        frame.writeShort(0).writeShort(VERSION).writeInt(1).writeShort(0).writeBytes(body);
        body.release();
        return ByteBufUtil.getBytes(frame.setInt(0, frame.readableBytes() - Integer.BYTES));
    }

    private static ErrorCode readError(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuf body = Unpooled.wrappedBuffer(in.readNBytes(in.readInt())).skipBytes(Integer.BYTES);
        ProduceResponse.Topic topic =
                ProduceResponse.read(body, VERSION).responses().get(0);
        return ErrorCode.of(topic.partitionResponses().get(0).errorCode());
    }

    private int leaderOtherThan(int former) {
        return IntStream.range(0, brokers.size())
                .filter(i -> i != former && replica(i) != null && replica(i).isLeading())
                .findFirst()
                .orElse(-1);
    }

    private Replica replica(int broker) {
        return brokers.get(broker).replicas().all().stream()
                .filter(replica -> replica.topic().equals(TOPIC))
                .findFirst()
                .orElse(null);
    }

    private void startBroker(int index) throws IOException, StartException {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                Integer.toString(index + 1),
                "controller.quorum.voters",
                "1@%s,2@%s,3@%s".formatted(address(0), address(1), address(2)),
                "listeners",
                "PLAINTEXT://" + address(index),
                "log.dirs",
                "/data",
                "num.network.threads",
                "1",
                "auto.leader.rebalance.enable",
                "false"));
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, new MemoryFileSystem(), metrics);
        environments.add(real);
        brokers.add(BrokerTestHooks.start(config, real.environment(), metrics, Rules.ALL));
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }
}
