package io.flotilla.bench.cluster;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.ApiVersionsResponse.ApiVersion;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A program that stands in for brokers: it answers a Produce request as soon as its {@link DurableReplicas} have synced as many bytes.
 * Its cost is the floor for any broker that syncs on a majority. One process stands for all brokers, with a thread for each connection.
 */
final class InstantBrokers {
    /** Produce requests name topics up to version 12, later ones have their ids. */
    private static final short PRODUCE_VERSION = 12;

    private static final ApiVersionsResponse VERSIONS = ApiVersionsResponse.builder()
            .apiKeys(List.of(
                    versions(ApiKey.PRODUCE, PRODUCE_VERSION),
                    versions(ApiKey.METADATA, ApiKey.METADATA.highestVersion()),
                    versions(ApiKey.API_VERSIONS, ApiKey.API_VERSIONS.highestVersion()),
                    versions(ApiKey.CREATE_TOPICS, ApiKey.CREATE_TOPICS.highestVersion()),
                    versions(ApiKey.INIT_PRODUCER_ID, ApiKey.INIT_PRODUCER_ID.highestVersion())))
            .build();

    private final List<MetadataResponse.Broker> brokers;
    private final Map<String, Integer> partitions = new ConcurrentHashMap<>();
    private final AtomicLong producerIds = new AtomicLong();

    private InstantBrokers(List<Integer> ports) {
        this.brokers = IntStream.range(0, ports.size())
                .mapToObj(i -> new MetadataResponse.Broker(i + 1, "127.0.0.1", ports.get(i), null))
                .toList();
    }

    /** Arguments: the ports of the brokers, with commas between; a directory. Runs until it is killed. */
    public static void main(String[] arguments) throws Exception {
        List<Integer> ports =
                Arrays.stream(arguments[0].split(",")).map(Integer::valueOf).toList();
        start(ports, Path.of(arguments[1]));
        Thread.currentThread().join();
    }

    /**
     * Serves on 127.0.0.1 from when it returns until this program ends.
     *
     * @param data where the brokers have the files of their {@link DurableReplicas}
     */
    static void start(List<Integer> ports, Path data) throws IOException {
        InstantBrokers brokers = new InstantBrokers(ports);
        for (int port : ports) {
            DurableReplicas replicas = DurableReplicas.start(data.resolve("broker-" + port));
            ServerSocketChannel server = ServerSocketChannel.open();
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            Blocking.inBackground(() -> brokers.accept(server, replicas));
        }
    }

    private static ApiVersion versions(ApiKey api, short highest) {
        return new ApiVersion(api.number(), api.lowestAdvertisedVersion(), highest);
    }

    private void accept(ServerSocketChannel server, DurableReplicas replicas) throws IOException {
        while (true) {
            // As real brokers do: else an answer waits until the one before it is acknowledged.
            SocketChannel client = server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
            Blocking.inBackground(() -> converse(client, replicas));
        }
    }

    private void converse(SocketChannel client, DurableReplicas replicas) {
        try (client) {
            ByteBuffer length = ByteBuffer.allocateDirect(Frames.LENGTH_BYTES);
            ByteBuffer frame = ByteBuffer.allocateDirect(1 << 20);
            while (Blocking.fill(length.clear(), client)) {
                int size = length.getInt(0);
                frame = size <= frame.capacity() ? frame : ByteBuffer.allocateDirect(size);
                if (!Blocking.fill(frame.clear().limit(size), client)) {
                    return;
                }
                take(client, Unpooled.wrappedBuffer(frame.flip()), replicas);
            }
        } catch (IOException e) {
            // A client that goes need not say so.
        }
    }

    private void take(SocketChannel client, ByteBuf frame, DurableReplicas replicas) {
        int size = frame.readableBytes();
        RequestHeader header = Frames.readRequestHeader(frame);
        ApiKey api = ApiKey.of(header.requestApiKey()).orElseThrow();
        short version = header.requestApiVersion();
        ApiMessage response = response(api.readRequest(frame, version));
        ByteBuf body =
                FrameEncoder.response(UnpooledByteBufAllocator.DEFAULT, response, version, header.correlationId());
        replicas.take(api == ApiKey.PRODUCE ? size : 0, () -> send(client, body));
    }

    private static void send(SocketChannel client, ByteBuf body) {
        try {
            ByteBuffer length = ByteBuffer.allocate(Frames.LENGTH_BYTES).putInt(0, body.readableBytes());
            Blocking.write(client, length, body.nioBuffer());
        } catch (IOException e) {
            // The client has gone, as the thread that reads from it finds out.
        } finally {
            body.release();
        }
    }

    private ApiMessage response(ApiMessage request) {
        if (request instanceof ProduceRequest produce) {
            return acknowledged(produce);
        } else if (request instanceof MetadataRequest metadata) {
            return described(metadata);
        } else if (request instanceof CreateTopicsRequest creation) {
            return created(creation);
        }
        return switch (ApiKey.of(request.apiKey()).orElseThrow()) {
            case API_VERSIONS -> VERSIONS;
            case INIT_PRODUCER_ID ->
                InitProducerIdResponse.builder()
                        .producerId(producerIds.incrementAndGet())
                        .build();
            default -> throw new IllegalArgumentException("not advertised: " + request);
        };
    }

    private static ProduceResponse acknowledged(ProduceRequest request) {
        return ProduceResponse.builder()
                .responses(request.topicData().stream()
                        .map(topic -> ProduceResponse.Topic.builder()
                                .name(topic.name())
                                .partitionResponses(topic.partitionData().stream()
                                        .map(partition -> ProduceResponse.Partition.builder()
                                                .index(partition.index())
                                                .build())
                                        .toList())
                                .build())
                        .toList())
                .build();
    }

    private CreateTopicsResponse created(CreateTopicsRequest request) {
        request.topics().forEach(topic -> partitions.put(topic.name(), topic.numPartitions()));
        return CreateTopicsResponse.builder()
                .topics(request.topics().stream()
                        .map(topic -> CreateTopicsResponse.Topic.builder()
                                .name(topic.name())
                                .build())
                        .toList())
                .build();
    }

    private MetadataResponse described(MetadataRequest request) {
        List<String> asked = request.topics() == null
                ? List.copyOf(partitions.keySet())
                : request.topics().stream().map(MetadataRequest.Topic::name).toList();
        return MetadataResponse.builder()
                .brokers(brokers)
                .clusterId("instant")
                .controllerId(1)
                .topics(asked.stream().map(this::described).toList())
                .build();
    }

    private MetadataResponse.Topic described(String topic) {
        List<Integer> all =
                brokers.stream().map(MetadataResponse.Broker::nodeId).toList();
        return MetadataResponse.Topic.builder()
                .name(topic)
                .partitions(IntStream.range(0, partitions.getOrDefault(topic, 0))
                        .mapToObj(i -> new MetadataResponse.Partition(
                                (short) 0, i, all.get(i % all.size()), 0, all, all, List.of()))
                        .toList())
                .build();
    }
}
