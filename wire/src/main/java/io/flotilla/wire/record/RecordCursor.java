package io.flotilla.wire.record;

import io.flotilla.wire.record.RecordProbe.Field;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Walks the records of one batch where they lie, uncompressed, allocating nothing unless asked for a key, a value or
 * headers. Every length is checked against the bytes left, so damaged bytes end the walk and never leave it. Not
 * thread-safe.
 *
 * <p>Layout of a record (varints are zig-zag encoded as in Protocol Buffers; a length of -1 means null):
 *
 * <pre>
 * length varint, attributes int8 (unused), timestampDelta varlong, offsetDelta varint,
 * keyLength varint, key, valueLength varint, value,
 * headerCount varint, headerCount times: keyLength varint, key UTF-8, valueLength varint, value
 * </pre>
 */
public final class RecordCursor {
    /** What {@link #next} found. All but {@link #RECORD} are final. */
    public enum Step {
        /** A whole record. */
        RECORD,
        /** As many records as the header counts have been read, and no bytes are left. */
        END,
        /** The bytes are not what the header or the record promised: see {@link #problem}. */
        MALFORMED
    }

    /**
     * Most bytes taken from the buffer at a time. Numbers are read from an array, because a buffer's own getter checks bounds and
     * liveness for each byte, which takes longer than what is done with it.
     */
    private static final int MOST_AHEAD = 2048;

    /** Of records that are larger on average most is skipped: then {@link #FEW_AHEAD} are taken. */
    private static final int SMALL_RECORD_BYTES = 512;

    private static final int FEW_AHEAD = 128;

    private ByteBuf body;
    /** Replaces the body while compressed records are walked; else null. */
    private RecordStream stream;

    /** Grows on demand, because many cursors read only one small batch. */
    private byte[] ahead = new byte[FEW_AHEAD];

    /** Index in the body of the first byte that was taken ahead. */
    private int aheadFrom;

    private int aheadSize;
    private int aheadLimit;
    /** How many of them the walk has passed; more than there are if it has skipped some. */
    private int aheadAt;

    private int end;
    private int maxLength;
    private int count;
    private long baseOffset;
    private long baseTimestamp;
    private boolean logAppendTime;

    private int index;
    private int position;
    private int offsetDelta;
    private long timestamp;

    private int keyPosition;
    private int keyLength;
    private int valuePosition;
    private int valueLength;
    private int headerCount;
    private int headersPosition;
    private String problem;
    private RecordProbe probe;

    /** Starts over at the records of an uncompressed batch. */
    public RecordCursor wrap(RecordBatch batch) {
        int from = batch.recordsPosition();
        return wrap(batch, batch.buffer(), from, from + batch.recordsSizeInBytes());
    }

    /**
     * Starts over at records that lie apart from their header because they were decompressed.
     *
     * @param batch the header; read now and not kept
     * @param body the decompressed records: its readable bytes
     */
    public RecordCursor wrap(RecordBatch batch, ByteBuf body) {
        return wrap(batch, body, body.readerIndex(), body.writerIndex());
    }

    /**
     * Starts over at records that are decompressed during the walk. Keys, values and headers cannot be read then, and {@link #next}
     * throws what the stream throws. A record of over {@code maxRecordBytes} ends the walk before it is decompressed.
     */
    RecordCursor wrap(RecordBatch batch, RecordStream records, int maxRecordBytes) {
        wrap(batch, null, 0, Integer.MAX_VALUE);
        stream = records;
        maxLength = maxRecordBytes;
        aheadLimit = MOST_AHEAD;
        return this;
    }

    private RecordCursor wrap(RecordBatch batch, ByteBuf body, int from, int to) {
        this.body = body;
        this.stream = null;
        this.end = to;
        this.maxLength = Integer.MAX_VALUE;
        this.count = batch.recordCount();
        this.baseOffset = batch.baseOffset();
        this.logAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        this.baseTimestamp = logAppendTime ? batch.maxTimestamp() : batch.baseTimestamp();
        this.aheadLimit = to - from > (long) count * SMALL_RECORD_BYTES ? FEW_AHEAD : MOST_AHEAD;
        this.index = -1;
        this.position = from;
        this.problem = null;
        moveTo(from);
        return this;
    }

    /** Shows the records of the following walks to a probe, or to none if null. */
    void setProbe(RecordProbe probe) {
        this.probe = probe;
    }

    /** Moves to the next record. */
    public Step next() {
        if (problem != null) {
            return Step.MALFORMED;
        }
        if (index + 1 >= count) {
            position = at();
            boolean ends = stream == null ? at() == end : stream.endsAt(at());
            return ends ? Step.END : malformed("bytes left after the last record");
        }
        index++;
        position = at();
        int length = readVarint(end);
        if (problem != null || length < 0 || length > end - at()) {
            return malformed("record length beyond the batch");
        }
        if (length > maxLength) {
            return malformed(
                    "%d bytes once decompressed, max.decompressed.message.bytes is %d".formatted(length, maxLength));
        }
        return readRecord(at() + length) ? Step.RECORD : malformed("record contents contradict its length");
    }

    private boolean readRecord(int recordEnd) {
        if (at() == recordEnd) {
            return false;
        }
        nextByte(); // the attributes, unused by any client so far
        long timestampDelta = readVarlong(recordEnd);
        timestamp = logAppendTime ? baseTimestamp : baseTimestamp + timestampDelta;
        offsetDelta = readVarint(recordEnd);
        keyLength = readLength(recordEnd);
        keyPosition = at();
        pass(Field.KEY, keyLength, recordEnd);
        valueLength = readLength(recordEnd);
        valuePosition = at();
        pass(Field.VALUE, valueLength, recordEnd);
        headerCount = readVarint(recordEnd);
        headersPosition = at();
        if (problem != null || headerCount < 0) {
            return false;
        }
        for (int i = 0; i < headerCount && problem == null; i++) {
            int length = readVarint(recordEnd);
            if (length < 0) {
                return false;
            }
            pass(Field.HEADER_NAME, length, recordEnd);
            pass(Field.HEADER_VALUE, readLength(recordEnd), recordEnd);
        }
        boolean whole = problem == null && at() == recordEnd;
        if (whole && probe != null) {
            probe.endRecord(index);
        }
        return whole;
    }

    /** Number of the record in the batch, from 0. */
    public int index() {
        return index;
    }

    /** Absolute index of the record's first byte, or of where the walk ended, in the buffer that holds the records. */
    public int position() {
        return position;
    }

    /** Offset of the record. */
    public long offset() {
        return baseOffset + offsetDelta;
    }

    /** Offset of the record relative to the batch's base offset. */
    public int offsetDelta() {
        return offsetDelta;
    }

    /** Timestamp of the record, in milliseconds since the epoch. */
    public long timestamp() {
        return timestamp;
    }

    /** Whether the record has a key (an empty one is one). */
    public boolean hasKey() {
        return keyLength >= 0;
    }

    /** Bytes of the key, or -1 if it has none. */
    public int keyLength() {
        return keyLength;
    }

    /** A view of the key, not retained, or null if it has none. */
    public ByteBuf key() {
        return keyLength < 0 ? null : body.slice(keyPosition, keyLength);
    }

    /** Whether the record has a value; without one it is a tombstone in a compacted topic. */
    public boolean hasValue() {
        return valueLength >= 0;
    }

    /** A view of the value, not retained, or null if it has none. */
    public ByteBuf value() {
        return valueLength < 0 ? null : body.slice(valuePosition, valueLength);
    }

    /** Number of headers. */
    public int headerCount() {
        return headerCount;
    }

    /** The headers, their values as views that are not retained. */
    public List<RecordHeader> headers() {
        if (headerCount == 0) {
            return List.of();
        }
        int resume = at();
        List<RecordHeader> headers = new ArrayList<>(headerCount);
        moveTo(headersPosition);
        for (int i = 0; i < headerCount; i++) {
            int length = readVarint(resume);
            String key = body.toString(at(), length, StandardCharsets.UTF_8);
            aheadAt += length;
            int size = readLength(resume);
            headers.add(new RecordHeader(key, size < 0 ? null : body.slice(at(), size)));
            skip(size, resume);
        }
        moveTo(resume);
        return headers;
    }

    /** The record as a value whose key, value and headers are views: good for as long as the bytes are. */
    public Record record() {
        return new Record(offset(), timestamp, key(), value(), headers());
    }

    /** What was wrong at {@link Step#MALFORMED}, otherwise null. */
    public String problem() {
        return problem;
    }

    private Step malformed(String what) {
        problem = what;
        return Step.MALFORMED;
    }

    private void pass(Field field, int length, int limit) {
        skip(
                probe == null || length > limit - at() ? length : length - copy(probe.target(field, length), length),
                limit);
    }

    /** Moves over as many bytes of a field as fit into the target, and returns how many. */
    private int copy(byte[] target, int length) {
        int wanted = target == null ? 0 : Math.min(length, target.length);
        int copied = 0;
        while (copied < wanted) {
            if (aheadAt >= aheadSize) {
                takeAhead();
            }
            int step = Math.min(wanted - copied, aheadSize - aheadAt);
            System.arraycopy(ahead, aheadAt, target, copied, step);
            aheadAt += step;
            copied += step;
        }
        return copied;
    }

    private void skip(int length, int limit) {
        if (length > limit - at()) {
            problem = "field length beyond the record";
        } else if (length > 0) {
            aheadAt += length;
        }
    }

    /** Where the walk is in the body. */
    private int at() {
        return aheadFrom + aheadAt;
    }

    private void moveTo(int position) {
        aheadFrom = position;
        aheadAt = 0;
        aheadSize = 0;
    }

    /** The byte at the position, which is before the end; moves on. Small enough for every compiler to put it where it is called. */
    private byte nextByte() {
        if (aheadAt >= aheadSize) {
            takeAhead();
        }
        return ahead[aheadAt++];
    }

    private void takeAhead() {
        moveTo(at());
        if (stream == null) {
            aheadSize = Math.min(aheadLimit, end - aheadFrom);
            makeRoom(aheadSize);
            body.getBytes(aheadFrom, ahead, 0, aheadSize);
        } else {
            makeRoom(aheadLimit);
            aheadSize = stream.read(aheadFrom, ahead, aheadLimit);
        }
    }

    private void makeRoom(int bytes) {
        if (ahead.length < bytes) {
            ahead = new byte[ahead.length == FEW_AHEAD ? bytes : MOST_AHEAD];
        }
    }

    /** A length of which every negative value means null, as Kafka reads it. */
    private int readLength(int limit) {
        return Math.max(-1, readVarint(limit));
    }

    /** Nearly all have one byte or two, and those are at hand: they are read with one check instead of three for each byte. */
    private int readVarint(int limit) {
        int next = aheadAt;
        if (next + 1 < aheadSize && aheadFrom + next + 1 < limit) {
            int raw = ahead[next++];
            if (raw < 0) {
                // Stays negative if a third one follows.
                raw = raw & 0x7f | ahead[next++] << 7;
            }
            if (raw >= 0) {
                aheadAt = next;
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        return readAnyVarint(limit);
    }

    private int readAnyVarint(int limit) {
        int raw = 0;
        for (int shift = 0; shift < 35 && at() < limit; shift += 7) {
            byte next = nextByte();
            raw |= (next & 0x7f) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        problem = "unfinished number";
        return 0;
    }

    private long readVarlong(int limit) {
        long raw = 0;
        for (int shift = 0; shift < 70 && at() < limit; shift += 7) {
            byte next = nextByte();
            raw |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        problem = "unfinished number";
        return 0;
    }
}
