package io.flotilla.sim.mirror;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.StateRange;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import io.flotilla.wire.message.RequestHeader;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

/** A broker with the request versions of Kafka 2.8 and one partition, {@code t-0}, whose log and faults a test sets. */
final class ScriptedSource implements ConnectionHandler {
    static final String HOST = "10.0.0.9";
    private static final int PORT = 9092;
    private static final int POLL_MS = 50;

    final Map<ApiKey, Integer> versions = new TreeMap<>(Map.of(
            ApiKey.API_VERSIONS, 3,
            ApiKey.METADATA, 11,
            ApiKey.FETCH, 12,
            ApiKey.LIST_OFFSETS, 6,
            ApiKey.OFFSET_FOR_LEADER_EPOCH, 4,
            ApiKey.DESCRIBE_CONFIGS, 4));

    final Map<String, String> settings = new TreeMap<>(Map.of("retention.ms", "-1"));
    String clusterId = "source";
    UUID topicId = new UUID(5, 5);
    boolean exists = true;
    long start;
    long end;

    /** A fresh leader's high watermark may be below the log's end. */
    long highWatermarkLimit = Long.MAX_VALUE;

    ErrorCode error = ErrorCode.NONE;

    /** Of every response. */
    long delayMs;

    /** A fetch with a shorter wait gets no records, as from the tiered storage of Kafka 3.6. */
    long readMs;

    /** The share groups, which exist if {@link #versions} has ListGroups. All have the same progress. */
    List<String> queues = List.of("workers");

    long queueStart;

    /** What follows the start offset; null for a source that does not tell, as Kafka. */
    List<StateRange> queueRanges;

    ErrorCode queueError = ErrorCode.NONE;

    FetchRequest lastFetch;
    String lastClientId;

    /** By the offset after each. */
    private final NavigableMap<Long, byte[]> batches = new TreeMap<>();

    private final NavigableMap<Integer, Long> epochStarts = new TreeMap<>(Map.of(0, 0L));
    private final List<Connection> connections = new ArrayList<>();

    ScriptedSource(SimWorld world, SimNetwork network) throws IOException {
        new SimClient("source", HOST, world, network)
                .network()
                .listen(InetSocketAddress.createUnresolved(HOST, PORT), 1 << 20, () -> this);
    }

    /** Appends a batch at the end, and returns the stored bytes. */
    byte[] append(ByteBuf batch) {
        RecordBatch header = new RecordBatch().wrap(batch, batch.readerIndex());
        header.setBaseOffset(end);
        header.setPartitionLeaderEpoch(epochStarts.lastKey());
        end += header.lastOffsetDelta() + 1L;
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        batches.put(end, bytes);
        return bytes;
    }

    /** Elects a leader whose log ends at an offset. */
    void elect(long itsEnd) {
        int epoch = epochStarts.lastKey() + 1;
        end = itsEnd;
        batches.tailMap(end, false).clear();
        epochStarts.values().removeIf(offset -> offset >= itsEnd);
        epochStarts.put(epoch, end);
    }

    void disconnect() {
        List.copyOf(connections).forEach(Connection::close);
    }

    @Override
    public void opened(Connection connection) {
        connections.add(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        connections.remove(connection);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        RequestHeader header = Frames.readRequestHeader(frame);
        ApiKey api = ApiKey.of(header.requestApiKey()).orElseThrow();
        short version = header.requestApiVersion();
        ApiMessage request = api.readRequest(frame, version);
        frame.release();
        lastClientId = header.clientId();
        Runnable answer = () -> connection.send(
                FrameEncoder.response(connection.allocator(), answer(api, request), version, header.correlationId()));
        connection.loop().schedule(answer, delayMs + (api == ApiKey.FETCH ? POLL_MS : 0));
    }

    private ApiMessage answer(ApiKey api, ApiMessage request) {
        return switch (api) {
            case API_VERSIONS ->
                ApiVersionsResponse.builder()
                        .apiKeys(versions.entrySet().stream()
                                .map(known -> new ApiVersionsResponse.ApiVersion(
                                        known.getKey().number(),
                                        (short) 0,
                                        known.getValue().shortValue()))
                                .toList())
                        .build();
            case METADATA -> metadata();
            case DESCRIBE_CONFIGS -> configs((DescribeConfigsRequest) request);
            case LIST_OFFSETS ->
                new ListOffsetsResponse(
                        0,
                        List.of(new ListOffsetsResponse.Topic(
                                "t",
                                List.of(new ListOffsetsResponse.Partition(
                                        0, error.code(), -1, listOffset((ListOffsetsRequest) request), -1)))));
            case OFFSET_FOR_LEADER_EPOCH -> {
                int epoch = ((OffsetForLeaderEpochRequest) request)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .leaderEpoch();
                yield new OffsetForLeaderEpochResponse(
                        0, List.of(new OffsetForLeaderEpochResponse.Topic("t", List.of(endOf(epoch)))));
            }
            case FETCH ->
                FetchResponse.builder()
                        .responses(List.of(FetchResponse.Topic.builder()
                                .topic("t")
                                .partitions(List.of(fetch((FetchRequest) request)))
                                .build()))
                        .build();
            case LIST_GROUPS ->
                ListGroupsResponse.builder()
                        .groups(queues.stream()
                                .map(id -> ListGroupsResponse.Group.builder()
                                        .groupId(id)
                                        .protocolType("share")
                                        .build())
                                .toList())
                        .build();
            case DESCRIBE_SHARE_GROUP_OFFSETS -> queue((DescribeShareGroupOffsetsRequest) request);
            default -> throw new AssertionError("unexpected " + api);
        };
    }

    /** Has memory for one group in each response. */
    private DescribeShareGroupOffsetsResponse queue(DescribeShareGroupOffsetsRequest request) {
        var partition = DescribeShareGroupOffsetsResponse.Partition.builder()
                .startOffset(queueStart)
                .state(queueRanges == null ? null : new ShareState(queueStart, queueRanges).encode())
                .build();
        var topic = new DescribeShareGroupOffsetsResponse.Topic("t", topicId, List.of(partition));
        return new DescribeShareGroupOffsetsResponse(
                0,
                request.groups().stream()
                        .map(group -> new DescribeShareGroupOffsetsResponse.Group(
                                group.groupId(),
                                List.of(topic),
                                (group.equals(request.groups().get(0))
                                                ? queueError
                                                : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
                                        .code(),
                                null))
                        .toList());
    }

    private long listOffset(ListOffsetsRequest request) {
        return request.topics().get(0).partitions().get(0).timestamp() == -1 ? end : start;
    }

    private MetadataResponse metadata() {
        MetadataResponse.Partition partition = MetadataResponse.Partition.builder()
                .leaderId(9)
                .leaderEpoch(epochStarts.lastKey())
                .replicaNodes(List.of(9, 10, 11))
                .isrNodes(List.of(9))
                .build();
        MetadataResponse.Topic topic = MetadataResponse.Topic.builder()
                .name("t")
                .topicId(topicId)
                .partitions(List.of(partition))
                .build();
        return MetadataResponse.builder()
                .clusterId(clusterId)
                .brokers(List.of(new MetadataResponse.Broker(9, HOST, PORT, null)))
                .topics(exists ? List.of(topic) : List.of())
                .build();
    }

    private DescribeConfigsResponse configs(DescribeConfigsRequest request) {
        List<DescribeConfigsResponse.Config> configs = settings.entrySet().stream()
                .map(setting -> DescribeConfigsResponse.Config.builder()
                        .name(setting.getKey())
                        .value(setting.getValue())
                        .configSource((byte) 1)
                        .build())
                .toList();
        return new DescribeConfigsResponse(
                0,
                request.resources().stream()
                        .map(resource -> new DescribeConfigsResponse.Resource(
                                (short) 0, null, resource.resourceType(), resource.resourceName(), configs))
                        .toList());
    }

    private OffsetForLeaderEpochResponse.Partition endOf(int epoch) {
        Map.Entry<Integer, Long> next = epochStarts.higherEntry(epoch);
        Integer found = epochStarts.floorKey(epoch);
        return new OffsetForLeaderEpochResponse.Partition(
                error.code(), 0, found == null ? epoch : found, next == null ? end : next.getValue());
    }

    private FetchResponse.Partition fetch(FetchRequest request) {
        FetchRequest.Partition asked = request.topics().get(0).partitions().get(0);
        lastFetch = request;
        int maxBytes = Math.min(request.maxBytes(), asked.partitionMaxBytes());
        long offset = asked.fetchOffset();
        long highWatermark = Math.min(end, highWatermarkLimit);
        FetchResponse.Partition.Builder answer = FetchResponse.Partition.builder();
        OffsetForLeaderEpochResponse.Partition epoch = endOf(asked.lastFetchedEpoch());
        if (error != ErrorCode.NONE || !exists) {
            return answer.errorCode((exists ? error : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).code())
                    .build();
        } else if (asked.currentLeaderEpoch() >= 0 && asked.currentLeaderEpoch() < epochStarts.lastKey()) {
            return answer.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code()).build();
        } else if (offset >= start
                && asked.lastFetchedEpoch() >= 0
                && (epoch.leaderEpoch() < asked.lastFetchedEpoch() || epoch.endOffset() < offset)) {
            return answer.divergingEpoch(new FetchResponse.EpochEndOffset(epoch.leaderEpoch(), epoch.endOffset()))
                    .build();
        } else if (offset < start || offset > end) {
            return answer.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code()).build();
        }
        ByteBuf records = Unpooled.buffer();
        for (byte[] batch : batches.subMap(offset, false, Math.max(offset, highWatermark), true)
                .values()) {
            if (request.maxWaitMs() < readMs
                    || (records.isReadable() && records.readableBytes() + batch.length > maxBytes)) {
                break;
            }
            records.writeBytes(batch);
        }
        return answer.highWatermark(highWatermark)
                .logStartOffset(start)
                .records(records)
                .build();
    }
}
