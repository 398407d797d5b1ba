package io.flotilla.client.usage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.usage.FrequentKeys.Encoding;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Counts the keys of sampled records, and writes the most frequent ones for people. For one thread. */
final class KeyTally {
    private static final int MAX_KEYS = 10;
    private static final int MAX_KEPT_BYTES = 1024;
    private static final int MAX_SHOWN_CHARS = 100;
    private static final String SCHEMA_HEADER = "__key_schema_id";

    /** A magic byte of 0 and the schema's id precede a key that names a schema. */
    private static final int SCHEMA_PREFIX_BYTES = 1 + Integer.BYTES;

    private final Map<Identity, Seen> keys = new LinkedHashMap<>();
    private final Map<Integer, Long> sampled = new HashMap<>();
    private long withoutKey;

    /** Tells long keys apart without keeping them. */
    private record Identity(ByteBuffer head, int size, long checksum) {}

    private record Seen(List<RecordHeader> schemaHeaders, SortedMap<Integer, Long> byPartition) {}

    private record Shown(String text, Encoding encoding, String hint) {}

    /** Keeps none of the buffers. */
    void add(int partition, @Nullable ByteBuf key, List<RecordHeader> headers) {
        sampled.merge(partition, 1L, Long::sum);
        if (key == null) {
            withoutKey++;
            return;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(key.nioBuffer());
        Identity identity = new Identity(ByteBuffer.wrap(head(key)), key.readableBytes(), checksum.getValue());
        keys.computeIfAbsent(identity, first -> new Seen(schemaHeaders(headers), new TreeMap<>()))
                .byPartition()
                .merge(partition, 1L, Long::sum);
    }

    private static byte[] head(ByteBuf bytes) {
        return ByteBufUtil.getBytes(bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), MAX_KEPT_BYTES));
    }

    private static List<RecordHeader> schemaHeaders(List<RecordHeader> headers) {
        return headers.stream()
                .filter(header -> header.key().equals(SCHEMA_HEADER) && header.value() != null)
                .reduce((earlier, last) -> last)
                .map(header -> new RecordHeader(SCHEMA_HEADER, Unpooled.wrappedBuffer(head(header.value()))))
                .stream()
                .toList();
    }

    /**
     * Weighs each partition's records by its share, so the result does not depend on how many of them were sampled.
     *
     * @param decoder called only for the most frequent keys that look as if they named a schema
     */
    FrequentKeys result(String topic, Map<Integer, Double> shares, Decoder decoder) {
        record Ranked(Identity identity, Seen seen, double share) {}
        List<FrequentKeys.Key> top = keys.entrySet().stream()
                .map(key -> new Ranked(key.getKey(), key.getValue(), share(key.getValue(), shares)))
                .sorted(Comparator.comparingDouble(key -> -key.share()))
                .limit(MAX_KEYS)
                .map(key -> {
                    Shown shown = show(topic, key.identity(), key.seen().schemaHeaders(), decoder);
                    return new FrequentKeys.Key(
                            shown.text(),
                            shown.encoding(),
                            shown.hint(),
                            sum(key.seen().byPartition()),
                            key.share(),
                            new TreeSet<>(key.seen().byPartition().keySet()));
                })
                .toList();
        return new FrequentKeys(sum(sampled), withoutKey, top);
    }

    private static long sum(Map<Integer, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private double share(Seen seen, Map<Integer, Double> shares) {
        return seen.byPartition().entrySet().stream()
                .mapToDouble(count -> shares.getOrDefault(count.getKey(), 0.0)
                        * count.getValue()
                        / sampled.getOrDefault(count.getKey(), 1L))
                .sum();
    }

    private static Shown show(String topic, Identity key, List<RecordHeader> headers, Decoder decoder) {
        ByteBuffer bytes = key.head();
        boolean whole = bytes.remaining() == key.size();
        boolean framed = key.size() > SCHEMA_PREFIX_BYTES && bytes.get(0) == 0 && bytes.getInt(1) > 0;
        Decoded decoded = whole && (framed || !headers.isEmpty())
                ? decoder.decode(topic, true, Unpooled.wrappedBuffer(bytes), headers)
                : null;
        if (decoded != null && decoded.json() != null) {
            return new Shown(clip(decoded.json()), Encoding.JSON, "");
        }
        // A character that the end of a long key's head cuts in two is no error.
        CharBuffer chars = CharBuffer.allocate(bytes.remaining());
        boolean isUtf8 =
                !UTF_8.newDecoder().decode(bytes.duplicate(), chars, whole).isError();
        String text = chars.flip().toString();
        if (isUtf8 && text.chars().noneMatch(c -> Character.isISOControl(c) && c != '\t' && c != '\n')) {
            return new Shown(clip(text), Encoding.TEXT, "");
        }
        byte[] head = new byte[bytes.remaining()];
        bytes.get(0, head);
        String hint = switch (key.size()) {
            case Integer.BYTES -> bytes.getInt(0) + " as int32";
            case Long.BYTES -> bytes.getLong(0) + " as int64";
            default -> framed ? "probably schema " + bytes.getInt(1) : "";
        };
        return new Shown(clip("0x" + HexFormat.of().formatHex(head)), Encoding.HEX, hint);
    }

    private static String clip(String text) {
        return text.codePointCount(0, text.length()) <= MAX_SHOWN_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_SHOWN_CHARS)) + "…";
    }
}
