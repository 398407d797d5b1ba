package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A consumer without a group that reads everything from its beginning, and asks now and then where partitions begin and end, and for
 * records by their time. At times it goes back in a partition, and in the end to the beginning of each: what is at the end of a log comes
 * from memory, the rest from files.
 */
public final class ConsumerWorkload implements Workload {
    private static final long LOOK_MS = 40;
    private static final int GOES_BACK_ONE_IN = 12;
    private static final int LOOKS_FOR_PARTITIONS_ONE_IN = 16;
    private static final int LOOKS_BACK_MS = 8_000;

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final Map<String, PartitionReader.Reads> reads;
    private final List<PartitionReader> readers = new ArrayList<>();
    private final Oracle oracle;
    private final RandomGenerator random;
    private int looksLeft = Integer.MAX_VALUE;

    /** @param reads where to read each topic */
    public ConsumerWorkload(
            SimClient client,
            History history,
            int brokers,
            Map<String, PartitionReader.Reads> reads,
            int partitions,
            Oracle oracle) {
        this.client = client;
        this.history = history;
        this.oracle = oracle;
        this.random = client.process().newGenerator();
        this.directory = new Directory(client, brokers);
        this.reads = reads;
        for (String topic : reads.keySet()) {
            for (int i = 0; i < partitions; i++) {
                addReader(new Partition(topic, i));
            }
        }
    }

    private PartitionReader addReader(Partition partition) {
        PartitionReader reader =
                new PartitionReader(client, history, directory, partition, oracle, reads.get(partition.topic()));
        readers.add(reader);
        return reader;
    }

    @Override
    public void start() {
        client.after(100, () -> {
            readers.forEach(reader -> reader.start(0));
            look();
        });
    }

    /** Asks about a partition. */
    private void look() {
        client.after(LOOK_MS, this::look);
        if (random.nextInt(LOOKS_FOR_PARTITIONS_ONE_IN) == 0) {
            lookForPartitions();
        }
        if (looksLeft-- > 0) {
            PartitionReader reader = readers.get(random.nextInt(readers.size()));
            if (random.nextInt(GOES_BACK_ONE_IN) == 0) {
                reader.stop();
                reader.start(random.nextLong(reader.position() + 1));
            }
            askForEnds(reader);
            if (!reader.readsCommitted()) {
                askForTime(reader);
            }
        }
    }

    /** Asks about the topics, and reads the partitions that were found new by the answers so far. */
    private void lookForPartitions() {
        directory.refresh(List.copyOf(reads.keySet()));
        for (Partition partition : directory.partitions(reads.keySet())) {
            if (reader(partition) == null) {
                addReader(partition).start(0);
            }
        }
    }

    /** Who reads a partition, or null. */
    private PartitionReader reader(Partition partition) {
        return readers.stream()
                .filter(reader -> reader.partition().equals(partition))
                .findFirst()
                .orElse(null);
    }

    private void askForEnds(PartitionReader reader) {
        Partition partition = reader.partition();
        Event.Bound upper = reader.readsCommitted() ? Event.Bound.LAST_STABLE_OFFSET : Event.Bound.HIGH_WATERMARK;
        long since = history.mark();
        reader.offsets().askForEnds(partition, (start, end) -> {
            told(partition, Event.Bound.LOG_START, start, since);
            told(partition, upper, end, since);
        });
    }

    private void askForTime(PartitionReader reader) {
        Partition partition = reader.partition();
        long since = history.mark();
        boolean youngest = random.nextInt(4) == 0;
        long time = youngest ? OffsetQuery.MAX_TIMESTAMP : client.process().millis() - random.nextInt(LOOKS_BACK_MS);
        reader.offsets().ask(partition, time, answer -> {
            if (answer != null) {
                history.add(
                        youngest
                                ? new Event.YoungestTold(partition, answer.offset(), answer.timestamp(), since)
                                : new Event.FoundByTime(partition, time, answer.offset(), answer.timestamp(), since));
            }
        });
    }

    private void told(Partition partition, Event.Bound bound, long offset, long since) {
        if (offset >= 0) {
            history.add(new Event.BoundTold(Event.Source.CURRENT, partition, bound, offset, since));
        }
    }

    @Override
    public void conclude() {
        looksLeft = 5;
        readers.forEach(reader -> {
            reader.stop();
            reader.avoidRefusingReplicas();
            reader.start(0);
        });
    }

    @Override
    public String unfinished() {
        return reads.keySet().stream()
                .flatMap(topic -> oracle.partitions(topic).stream())
                .map(this::unread)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private String unread(Partition partition) {
        PartitionReader reader = reader(partition);
        long position = reader == null ? 0 : reader.position();
        if (position >= oracle.highWatermark(partition)) {
            return null;
        }
        return client.name() + " has read " + partition + " up to " + position + " of "
                + oracle.highWatermark(partition) + ": "
                + (reader == null ? "it does not know that partition" : reader.trouble());
    }
}
