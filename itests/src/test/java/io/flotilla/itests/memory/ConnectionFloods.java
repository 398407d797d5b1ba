package io.flotilla.itests.memory;

import static io.flotilla.itests.memory.FloodedCluster.TIMEOUT_MS;
import static io.flotilla.itests.memory.FloodedCluster.WIDE;

import io.flotilla.broker.memory.Pool;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.ElementLimit;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.record.Compression;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Fills the pools that hold requests, responses and sessions, on one broker. The connections stay open. */
final class ConnectionFloods {
    static final int BROKER = 1;

    /** Has large batches, which move to tiered storage. */
    static final String BULK = "bulk";

    private static final int BATCH_BYTES = 1_000_000;
    private static final int SESSION_PARTITIONS = 9_000;
    private static final int PARTIAL_BYTES = 4 << 20;

    private ConnectionFloods() {}

    static void largeProduces(FloodedCluster cluster) {
        ByteBuf batch = RecordFloods.build(
                Compression.NONE, builder -> builder.append(System.currentTimeMillis(), null, new byte[BATCH_BYTES]));
        cluster.awaitPartitionsLedBy(BROKER, BULK);
        ProduceRequest request = RecordFloods.request(cluster, BROKER, BULK, partition -> batch);
        int clients = cluster.count(
                2, BATCH_BYTES * request.topicData().get(0).partitionData().size());
        cluster.inParallel(Collections.nCopies(clients, () -> cluster.sendUnread(BROKER, 1, n -> request)));
    }

    static void fetchSessions(FloodedCluster cluster) {
        List<Integer> partitions =
                IntStream.range(0, SESSION_PARTITIONS).boxed().toList();
        FetchRequest request = fetch(cluster, WIDE, partitions).sessionEpoch(0).build();
        BrokerConnection connection = cluster.hold(cluster.connect(BROKER));
        for (int i = 0; i < cluster.count(8, 100 * SESSION_PARTITIONS); i++) {
            connection.call(request, TIMEOUT_MS);
        }
    }

    static void shareSessions(FloodedCluster cluster) {
        var topic = new ShareFetchRequest.Topic(
                cluster.topic(WIDE).topicId(),
                IntStream.range(0, SESSION_PARTITIONS)
                        .mapToObj(partition -> new ShareFetchRequest.Partition(partition, List.of()))
                        .toList());
        for (int i = 0; i < cluster.count(8, 50 * SESSION_PARTITIONS); i++) {
            ShareFetchRequest request = ShareFetchRequest.builder()
                    .groupId("workers-" + i)
                    .memberId("member")
                    .maxRecords(1)
                    .topics(List.of(topic))
                    .build();
            if (cluster.hold(cluster.connect(BROKER)).call(request, TIMEOUT_MS).errorCode() != ErrorCode.NONE.code()) {
                return;
            }
        }
    }

    static void waitingFetches(FloodedCluster cluster) {
        List<Integer> partitions = cluster.awaitPartitionsLedBy(BROKER, WIDE);
        long limit = cluster.pools(BROKER).get(Pool.FETCHES).limitBytes();
        FetchRequest request = fetch(cluster, WIDE, partitions)
                .minBytes(Integer.MAX_VALUE)
                .maxWaitMs(TIMEOUT_MS)
                .build();
        cluster.sendUnread(BROKER, (int) (limit / 400 / partitions.size()), n -> request);
    }

    static void tieredReads(FloodedCluster cluster) {
        List<Integer> partitions = cluster.awaitPartitionsLedBy(BROKER, BULK);
        cluster.sendUnread(
                BROKER, 100, n -> fetch(cluster, BULK, partitions, n % 8).build());
    }

    static void unreadResponses(FloodedCluster cluster) {
        List<String> groups = new StateReader(cluster, BROKER).groups();
        cluster.sendUnread(BROKER, 1, n -> StateReader.allOffsets(mention(groups, "run-", 10)));
        cluster.sendUnread(BROKER, 1, n -> StateReader.allShareOffsets(mention(groups, "share-", 10)));
        cluster.sendUnread(BROKER, 50, n -> StateReader.allOffsets(mention(groups, "run-", 1)));
        cluster.sendUnread(BROKER, 20, n -> ListGroupsRequest.builder().build());
        cluster.sendUnread(BROKER, 20, n -> ListTransactionsRequest.builder().build());
        cluster.sendUnread(
                BROKER, 100, n -> MetadataRequest.builder().topics(null).build());
    }

    private static List<String> mention(List<String> groups, String prefix, int times) {
        return groups.stream()
                .filter(id -> id.startsWith(prefix))
                .flatMap(id -> Collections.nCopies(times, id).stream())
                .toList();
    }

    /** The first lists fit a full heap, and keep the turn busy while the longer ones arrive. */
    static void longLists(FloodedCluster cluster) {
        DescribeGroupsRequest fitting = describe(cluster.count(32, 300));
        cluster.sendUnread(BROKER, 8, n -> fitting);
        DescribeGroupsRequest longest = describe(ElementLimit.MOST);
        cluster.sendUnread(BROKER, 1, n -> longest);
        DescribeGroupsRequest longer = describe(200_000);
        cluster.inParallel(
                Collections.nCopies(cluster.count(4, 2_000_000), () -> cluster.sendUnread(BROKER, 1, n -> longer)));
    }

    private static DescribeGroupsRequest describe(int groups) {
        return new DescribeGroupsRequest(
                IntStream.range(0, groups).mapToObj(n -> "g" + n).toList(), false);
    }

    static void partialRequests(FloodedCluster cluster) throws IOException {
        byte[] start = ByteBuffer.allocate(PARTIAL_BYTES)
                .putInt(PARTIAL_BYTES)
                .putShort((short) 0)
                .putShort((short) 3)
                .array();
        for (int i = 0; i < cluster.count(2, PARTIAL_BYTES); i++) {
            RawConnection connection = cluster.hold(new RawConnection(cluster.processes.port(BROKER)));
            try {
                connection.sendBytes(start);
            } catch (SocketException closed) {
                connection.close();
            }
        }
    }

    private static FetchRequest.Builder fetch(FloodedCluster cluster, String topic, List<Integer> partitions) {
        return fetch(cluster, topic, partitions, 0);
    }

    private static FetchRequest.Builder fetch(
            FloodedCluster cluster, String topic, List<Integer> partitions, long offset) {
        List<FetchRequest.Partition> wanted = partitions.stream()
                .map(partition -> FetchRequest.Partition.builder()
                        .partition(partition)
                        .fetchOffset(offset)
                        .partitionMaxBytes(8 * BATCH_BYTES)
                        .build())
                .toList();
        return FetchRequest.builder()
                .topics(List.of(
                        new FetchRequest.Topic(topic, cluster.topic(topic).topicId(), wanted)));
    }
}
