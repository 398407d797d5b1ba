package io.flotilla.broker.share.deadletter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.FindLettersResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.FieldSink;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordProbe.Field;
import io.flotilla.wire.record.RecordReader;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the letters of some records in batches of a dead-letter topic. It streams them, and must run on a worker. Used once. */
public final class LetterScan {
    private final Map<Integer, Long> below = new HashMap<>();
    private final SortedSet<Integer> partitions = new TreeSet<>();
    private long nextOffset;
    private long found;
    private long lastFound = -1;
    private long firstOther = -1;

    public LetterScan(List<FindLettersRequest.Bound> bounds, long fromOffset) {
        bounds.forEach(bound -> below.put(bound.partition(), bound.offset()));
        this.nextOffset = fromOffset;
    }

    /** Reads the batches, and adds what it has found to a response. */
    public FindLettersResponse run(ByteBuf batches, FindLettersResponse.Builder response) {
        BatchCursor cursor = new BatchCursor().wrap(batches);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (batch.recordCount() > 0 && !batch.isControl()) {
                read(batch);
            }
            nextOffset = Math.max(nextOffset, batch.nextOffset());
        }
        return response.nextOffset(nextOffset)
                .found(found)
                .lastFound(lastFound)
                .firstOther(firstOther)
                .partitions(List.copyOf(partitions))
                .build();
    }

    private void read(RecordBatch batch) {
        try (RecordReader letter = new RecordReader(batch)) {
            while (letter.next()) {
                if (letter.offset() >= nextOffset) {
                    Origin origin = new Origin();
                    letter.readFields(origin);
                    count(letter.offset(), origin);
                }
            }
        }
    }

    private void count(long offset, Origin origin) {
        try {
            int partition = Integer.parseInt(origin.partition.toString());
            if (Long.parseLong(origin.offset.toString()) < below.getOrDefault(partition, Long.MIN_VALUE)) {
                found++;
                lastFound = offset;
                partitions.add(partition);
                return;
            }
        } catch (NumberFormatException noLetter) {
            // Without ACLs, anybody can write to the topic.
        }
        firstOther = firstOther < 0 ? offset : firstOther;
    }

    /** Takes the two headers that say where a letter's record is. */
    private static final class Origin implements FieldSink {
        private static final int MAX_FIELD_BYTES = 32;

        final StringBuilder partition = new StringBuilder();
        final StringBuilder offset = new StringBuilder();
        private final StringBuilder name = new StringBuilder();
        private final StringBuilder ignored = new StringBuilder();
        private StringBuilder target = ignored;

        @Override
        public void begin(Field field, int length) {
            target = switch (field) {
                case KEY, VALUE -> ignored;
                case HEADER_NAME -> name;
                case HEADER_VALUE ->
                    DeadLetterHeaders.PARTITION.contentEquals(name)
                            ? partition
                            : DeadLetterHeaders.OFFSET.contentEquals(name) ? offset : ignored;
            };
            target.setLength(0);
        }

        @Override
        public void accept(byte[] bytes, int from, int length) {
            target.append(new String(bytes, from, Math.min(length, MAX_FIELD_BYTES - target.length()), ISO_8859_1));
        }
    }
}
