package io.flotilla.client.records;

import static io.flotilla.client.records.RecordQuery.Direction.BACKWARD;
import static io.flotilla.client.records.RecordQuery.Direction.FORWARD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.client.FakeKafka;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.RecordBrowser.Page;
import io.flotilla.client.records.RecordQuery.Direction;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("ci")
class RecordBrowserTest {
    private static final List<Integer> PARTITIONS = List.of(0, 1, 2);
    private static final long AMPLE_BYTES = 64 << 20;

    private final List<List<RecordBatch>> logs = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private final FakeKafka kafka = new FakeKafka()
            .topic("t", PARTITIONS.size())
            .on(ApiKey.LIST_OFFSETS, ListOffsetsRequest.class, this::listOffsets)
            .on(ApiKey.FETCH, FetchRequest.class, this::fetch);
    private final KafkaClient client = KafkaClient.connect(kafka.bootstrap(), 30_000);
    private volatile int leaderless = -1;
    private volatile ErrorCode failure = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    private long time;

    RecordBrowserTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        client.close();
        kafka.close();
    }

    @ParameterizedTest
    @EnumSource
    void pagesReturnEveryRecordOnceAndInTheOrderOfTime(Direction direction) {
        Random random = new Random(7);
        List<Long> times = new ArrayList<>();
        for (int batch = 0; batch < 60; batch++) {
            int size = random.nextInt(5) == 0 ? 100_000 : 10;
            int count = 1 + random.nextInt(9);
            append(random.nextInt(3), builder -> {
                builder.compression(random.nextBoolean() ? Compression.NONE : Compression.GZIP);
                for (int i = 0; i < count; i++) {
                    times.add(++time);
                    builder.append(time, "k", "v".repeat(size));
                }
            });
        }
        if (direction == BACKWARD) {
            Collections.reverse(times);
        }
        assertThat(found(pages(direction, "", AMPLE_BYTES)).stream().map(Found::timestamp))
                .containsExactlyElementsOf(times);
    }

    @ParameterizedTest
    @EnumSource
    void aSearchStopsAtItsLimitAndContinuesWithoutLoss(Direction direction) {
        for (int i = 0; i < 300; i++) {
            String key = i == 5 ? "a needle" : "k";
            String value = "x".repeat(10_000) + (i == 150 ? "needle" : "needl");
            RecordHeader header = RecordHeader.of(i == 200 ? "needle" : "h", i == 298 ? "needles" : "");
            append(i % 3, builder -> builder.append(++time, bytes(key), bytes(value), List.of(header)));
        }
        List<Page> pages = pages(direction, "needle", 300_000);
        assertThat(pages).hasSizeGreaterThan(5);
        assertThat(pages.stream().mapToLong(Page::covered).sum()).isEqualTo(300);
        assertThat(found(pages).stream().map(Found::timestamp)).containsExactlyInAnyOrder(6L, 151L, 201L, 299L);
    }

    @ParameterizedTest
    @EnumSource
    void hugeBatchesAreNamedButNeverHeld(Direction direction) {
        ByteBuf huge = Unpooled.wrappedBuffer(new byte[50 << 20]);
        append(0, builder -> builder.append(++time, "k", "before"));
        append(0, builder -> builder.append(++time, null, huge.duplicate(), List.of()));
        append(0, builder -> builder.compression(Compression.ZSTD).append(++time, null, huge.duplicate(), List.of()));
        append(0, builder -> builder.append(++time, "k", "after"));

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        List<Found> found = found(pages(direction, "", AMPLE_BYTES));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(45 << 20);
        assertThat(found).extracting(Found::offset).containsExactlyInAnyOrder(0L, 1L, 2L, 3L);
        assertThat(found.subList(1, 3)).hasOnlyElementsOfType(Found.Oversized.class);
    }

    @Test
    void aSearchListsARecordWithTooManyHeadersToSearch() {
        for (int count : List.of(1_000, 1_001)) {
            List<RecordHeader> headers = Collections.nCopies(count, RecordHeader.of("h", "of " + count));
            append(0, builder -> builder.append(++time, null, null, headers));
        }
        assertThat(found(pages(FORWARD, "of 1001", AMPLE_BYTES)))
                .singleElement()
                .matches(found -> found.offset() == 1 && !((Found.Preview) found).isSearchable());
    }

    @Test
    void aPartitionWithoutLeaderIsNamedAndKeepsItsPlace() {
        PARTITIONS.forEach(partition -> append(partition, builder -> builder.append(++time, "k", "v")));
        leaderless = 1;
        Page page = read(FORWARD, "", AMPLE_BYTES, Map.of());
        assertThat(page.found()).extracting(Found::partition).containsExactly(0, 2);
        assertThat(page.unavailable()).isEqualTo(Map.of(1, ""));
        assertThat(page.next()).isEqualTo(Map.of(0, 1L, 1, 0L, 2, 1L));
    }

    @Test
    void aFailedReadNamesItsCause() {
        append(1, builder -> builder.append(++time, "k", "v"));
        leaderless = 1;
        failure = ErrorCode.KAFKA_STORAGE_ERROR;
        assertThat(read(FORWARD, "", AMPLE_BYTES, Map.of()).unavailable().get(1))
                .startsWith("reading t-1: ");
    }

    @ParameterizedTest
    @EnumSource
    void aSlowFilterEndsAPageWithinABatchAndMissesNothing(Direction direction) {
        append(0, builder -> IntStream.range(0, 12).forEach(i -> builder.append(++time, "k", "v")));
        RecordFilter slow = record -> {
            KafkaClient.pause(20);
            return true;
        };
        RecordQuery query =
                new RecordQuery(direction, slow, Isolation.READ_UNCOMMITTED, 20, 100, AMPLE_BYTES, 30, Decoder.NONE);
        Position from = direction == FORWARD ? new Position.Start() : new Position.End();
        List<Page> pages = new ArrayList<>();
        Map<Integer, Long> next = Map.of();
        while (pages.size() < 100 && found(pages).size() < 12) {
            pages.add(new RecordBrowser(client, "t", query).read(List.of(0), from, next));
            next = pages.get(pages.size() - 1).next();
        }
        assertThat(pages).allMatch(page -> page.covered() < 12);
        assertThat(found(pages)).extracting(Found::offset).hasSize(12).doesNotHaveDuplicates();
    }

    @Test
    void aTailReturnsTheNewestRecordsAndCountsThoseThatItSkips() {
        append(0, builder -> builder.append(++time, "k", "seen"));
        Page first = read(BACKWARD, "", AMPLE_BYTES, Map.of());
        for (int i = 0; i < 25; i++) {
            append(i % 2, builder -> builder.append(++time, "k", "new"));
        }
        Page burst = browser(BACKWARD, "", AMPLE_BYTES).readSince(PARTITIONS, first.began());
        assertThat(burst.found())
                .hasSize(20)
                .first()
                .extracting(Found::timestamp)
                .isEqualTo(time);
        assertThat(burst.remaining()).isEqualTo(5);
        assertThat(browser(BACKWARD, "", AMPLE_BYTES)
                        .readSince(PARTITIONS, burst.began())
                        .found())
                .isEmpty();
    }

    private List<Page> pages(Direction direction, String search, long maxBytes) {
        List<Page> pages = new ArrayList<>();
        Page page = null;
        do {
            page = read(direction, search, maxBytes, page == null ? Map.of() : page.next());
            assertThat(pages).as("the pages make progress").hasSizeLessThan(200);
            pages.add(page);
        } while (page.remaining() > 0);
        return pages;
    }

    private Page read(Direction direction, String search, long maxBytes, Map<Integer, Long> resume) {
        Position from = direction == FORWARD ? new Position.Start() : new Position.End();
        return browser(direction, search, maxBytes).read(PARTITIONS, from, resume);
    }

    private RecordBrowser browser(Direction direction, String search, long maxBytes) {
        return new RecordBrowser(
                client,
                "t",
                new RecordQuery(
                        direction,
                        filter(search),
                        Isolation.READ_UNCOMMITTED,
                        20,
                        100,
                        maxBytes,
                        60_000,
                        Decoder.NONE));
    }

    private static RecordFilter filter(String search) {
        Predicate<ByteBuf> contains = bytes -> bytes != null && ByteBufUtil.indexOf(bytes(search), bytes) >= 0;
        return search.isEmpty()
                ? RecordFilter.ALL
                : record -> record.keyForms().stream().anyMatch(contains)
                        || record.valueForms().stream().anyMatch(contains)
                        || record.headers().stream()
                                .anyMatch(header -> header.key().contains(search) || contains.test(header.value()));
    }

    private static List<Found> found(List<Page> pages) {
        return pages.stream().flatMap(page -> page.found().stream()).toList();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }

    private void append(int partition, Consumer<RecordBatchBuilder> records) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            records.accept(builder);
            ByteBuf built = builder.build();
            RecordBatch batch = new RecordBatch().wrap(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(built)), 0);
            built.release();
            batch.setBaseOffset(end(partition));
            logs.get(partition).add(batch);
        }
    }

    private long end(int partition) {
        return logs.get(partition).stream()
                .mapToLong(RecordBatch::nextOffset)
                .max()
                .orElse(0);
    }

    private ListOffsetsResponse listOffsets(ListOffsetsRequest request) {
        List<ListOffsetsResponse.Partition> partitions = request.topics().get(0).partitions().stream()
                .map(asked -> ListOffsetsResponse.Partition.builder()
                        .partitionIndex(asked.partitionIndex())
                        .offset(asked.timestamp() == Topics.LATEST ? end(asked.partitionIndex()) : 0)
                        .build())
                .toList();
        return ListOffsetsResponse.builder()
                .topics(List.of(new ListOffsetsResponse.Topic("t", partitions)))
                .build();
    }

    /** Sends whole batches up to the limit, and always the first. */
    private FetchResponse fetch(FetchRequest request) {
        FetchRequest.Partition asked = request.topics().get(0).partitions().get(0);
        ByteBuf records = Unpooled.buffer();
        for (RecordBatch batch : logs.get(asked.partition())) {
            if (records.isReadable() && records.readableBytes() + batch.sizeInBytes() > asked.partitionMaxBytes()) {
                break;
            }
            if (batch.nextOffset() > asked.fetchOffset()) {
                records.writeBytes(batch.buffer().duplicate());
            }
        }
        ErrorCode error = asked.partition() == leaderless ? failure : ErrorCode.NONE;
        return FetchResponse.builder()
                .responses(List.of(FetchResponse.Topic.builder()
                        .topicId(FakeKafka.TOPIC_ID)
                        .partitions(List.of(FetchResponse.Partition.builder()
                                .partitionIndex(asked.partition())
                                .errorCode(error.code())
                                .records(records)
                                .build()))
                        .build()))
                .build();
    }
}
