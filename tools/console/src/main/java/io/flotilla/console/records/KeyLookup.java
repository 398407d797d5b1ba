package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Partitioner;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.RecordFilter;
import io.flotilla.client.records.RecordType;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of the key in the parameter {@code key}, whose type is in {@code keys}. Without a type, it takes the key as the list
 * shows it: as text, as {@code 0x} and hex digits, or decoded. For one thread.
 */
final class KeyLookup implements RecordFilter {
    private static final Pattern SHOWN_AS_HEX = Pattern.compile("0x(\\p{XDigit}{2})++");

    /** The bytes that the text can stand for. */
    private final List<byte[]> readings;

    private final List<ByteBuf> stored;

    /** The JSON that it can stand for; none if the key has a type. */
    private final List<ByteBuf> decoded;

    private KeyLookup(List<byte[]> readings, List<String> json) {
        this.readings = readings;
        this.stored = readings.stream().map(Unpooled::wrappedBuffer).toList();
        this.decoded = json.stream()
                .map(text -> Unpooled.wrappedBuffer(text.getBytes(UTF_8)))
                .toList();
    }

    /** Returns null if the request names no key. */
    static @Nullable KeyLookup of(Visit visit) {
        String text = visit.text("key");
        if (text.isEmpty()) {
            return null;
        }
        RecordType type = RecordType.named(visit.text("keys")).orElse(null);
        if (type != null) {
            try {
                return new KeyLookup(List.of(type.encode(text)), List.of());
            } catch (IllegalArgumentException e) {
                throw Refusal.badInput(Formats.sentence("The key " + e.getMessage()));
            }
        }
        byte[] utf8 = text.getBytes(UTF_8);
        return new KeyLookup(
                SHOWN_AS_HEX.matcher(text).matches() ? List.of(utf8, RecordType.HEX.encode(text)) : List.of(utf8),
                List.of(text, "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + "\""));
    }

    @Override
    public boolean matches(Candidate record) {
        ByteBuf key = record.key();
        if (key == null) {
            return false;
        }
        return stored.contains(key)
                || (!decoded.isEmpty()
                        && record.keyForms().stream().anyMatch(form -> !form.equals(key) && decoded.contains(form)));
    }

    /** Returns where the usual partitioners put the key today. Others, or an earlier number of partitions, put it elsewhere. */
    Set<Integer> likelyPartitions(int count) {
        return Stream.of(Partitioning.JAVA, Partitioning.LIBRDKAFKA)
                .flatMap(partitioning -> readings.stream().map(new Partitioner(partitioning, count, 0)::partition))
                .collect(Collectors.toSet());
    }
}
