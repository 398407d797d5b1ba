package io.flotilla.client.records;

import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that have a value where their usual tombstone misses it: in another partition than the partitioner chooses, as after partitions
 * were added, or with another schema id.
 *
 * <p>A Bloom filter keeps the memory within 16 MiB, so this never misses a partition, but can name one too many. That happens to about one
 * in 100,000 up to four million stray keys, and more often beyond. For one thread.
 */
@NullMarked
final class StrayKeys {
    static final StrayKeys NONE = new StrayKeys((key, partition) -> false, 0, 0);

    private static final int BITS_PER_RECORD = 32;
    private static final int MIN_BITS = 1 << 20;
    private static final int MAX_BITS = 1 << 27;
    private static final int HASHES = 7;

    /** An open transaction may still commit its keys. A scan has no pages, so the limits bound only one fetch. */
    private static final RecordQuery EVERYTHING = new RecordQuery(
            RecordQuery.Direction.FORWARD,
            RecordFilter.ALL,
            Isolation.READ_UNCOMMITTED,
            1,
            0,
            Long.MAX_VALUE,
            1_000,
            Decoder.NONE);

    private final BiPredicate<byte[], Integer> isStray;
    private final int partitions;
    private final int bits;
    private final BitSet filter = new BitSet();

    /** The partitions with a batch that is too large to read, which may hold any key. */
    private final BitSet unsearched = new BitSet();

    private StrayKeys(BiPredicate<byte[], Integer> isStray, int partitions, long records) {
        this.isStray = isStray;
        this.partitions = partitions;
        this.bits = (int) Math.max(MIN_BITS, Math.min(MAX_BITS / BITS_PER_RECORD, records) * BITS_PER_RECORD);
    }

    /**
     * Reads the whole topic, and fails if it cannot read a partition.
     *
     * @param isStray takes a key and its partition
     * @param progress takes the percentage that is done, after each fetch
     */
    static StrayKeys search(
            KafkaClient client, String topic, int count, BiPredicate<byte[], Integer> isStray, IntConsumer progress) {
        List<TopicPartition> partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        Map<TopicPartition, Long> starts = new Offsets(client).at(partitions, new Position.Start());
        Map<TopicPartition, Long> ends =
                new Offsets(client).at(partitions, new Position.End(), Isolation.READ_UNCOMMITTED);
        long[] sizes = partitions.stream()
                .mapToLong(partition -> ends.getOrDefault(partition, 0L) - starts.getOrDefault(partition, 0L))
                .toArray();
        long total = Arrays.stream(sizes).sum();
        StrayKeys strays = new StrayKeys(isStray, count, total);
        long covered = 0;
        for (TopicPartition partition : partitions) {
            long size = sizes[partition.partition()];
            covered += size;
            long coveredAtEnd = covered;
            if (size > 0) {
                strays.read(
                        client,
                        partition,
                        ends.getOrDefault(partition, 0L),
                        left -> progress.accept((int) (100.0 * (coveredAtEnd - left) / total)));
            }
        }
        return strays;
    }

    /** @param progress takes the number of offsets that are left */
    private void read(KafkaClient client, TopicPartition partition, long end, LongConsumer progress) {
        int number = partition.partition();
        RecordScan.Visitor visitor = new RecordScan.Visitor() {
            @Override
            public boolean record(Record record, Outcome outcome) {
                ByteBuf key = record.key();
                if (key != null && record.value() != null) {
                    add(ByteBufUtil.getBytes(key), number);
                }
                return true;
            }

            @Override
            public boolean skipped(long from, long to) {
                unsearched.set(number);
                return true;
            }
        };
        client.retrying(() -> {
            RecordScan scan =
                    new RecordBrowser(client, partition.topic(), EVERYTHING).scan(number, new Position.Start(), end);
            while (!scan.isDone()) {
                scan.advance(visitor);
                progress.accept(scan.end() - scan.position());
            }
            return scan;
        });
    }

    private void add(byte[] key, int partition) {
        if (isStray.test(key, partition)) {
            bitsOf(key, partition).forEach(filter::set);
        }
    }

    /** Returns the partitions that hold a key as a stray one. */
    IntStream partitionsOf(byte[] key) {
        return IntStream.range(0, partitions)
                .filter(partition -> isStray.test(key, partition))
                .filter(partition ->
                        unsearched.get(partition) || bitsOf(key, partition).allMatch(filter::get));
    }

    private IntStream bitsOf(byte[] key, int partition) {
        long hash = Partitioning.JAVA.hash(key) << 32 ^ Partitioning.LIBRDKAFKA.hash(key);
        return new SplittableRandom(hash + partition).ints(HASHES, 0, bits);
    }
}
