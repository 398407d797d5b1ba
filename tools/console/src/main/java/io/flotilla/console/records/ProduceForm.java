package io.flotilla.console.records;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.records.KeyPlacement;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.client.records.RecordType;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Produces one record. */
public final class ProduceForm {
    private static final short ACKS_ALL = -1;
    private static final long MAX_SEARCH_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** What the form offers. */
    public record Model(int partitions, EncodingChoices encodings) {}

    private ProduceForm() {}

    static void addTo(Router router, RegistryAccess registry) {
        router.get("/topics/{topic}/records/new", visit -> form(visit, registry));
        router.post(
                "/topics/{topic}/records",
                visit -> produce(visit, visit.text("topic"), record(visit, registry), type(visit, true)));
    }

    private static Response form(Visit visit, RegistryAccess registry) {
        String topic = visit.text("topic");
        return visit.page(
                "records/produce",
                new Model(partitionCount(visit, topic), EncodingChoices.of(registry.subjects(visit, topic))));
    }

    /** Fails for a topic that does not exist, which a producer would create. */
    static int partitionCount(Visit visit, String topic) {
        return new Topics(visit.client()).describe(topic).partitions().size();
    }

    static Response produce(Visit visit, String topic, NewRecord record, RecordType keyType) {
        Partitioning chosen = partitioning(visit);
        long start = System.nanoTime();
        String remarks;
        try (Producer producer = new Producer(visit.client(), topic, ACKS_ALL, Compression.NONE)) {
            KeyPlacement placement =
                    new KeyPlacement(visit.client(), producer, topic, chosen, percent -> limitSearch(start));
            List<NewRecord> placed = placement.place(record);
            // Before the write, which would be part of the sample.
            remarks = copies(placed.size() - 1) + warnings(placement, record, keyType);
            placed.forEach(producer::add);
            producer.flush();
        }
        String next = Links.topic(topic) + (visit.may().onTopic(Operation.READ, topic) ? "/records" : "/records/new");
        return visit.done(TypeChoices.carriedTo(next, visit), "Produced a record to " + topic + "." + remarks);
    }

    private static void limitSearch(long startNanos) {
        if (System.nanoTime() - startNanos > MAX_SEARCH_NANOS) {
            throw Refusal.badInput("Nothing was written: the topic is too large to search here for the partitions that"
                    + " hold the key. Name the partition, or use `flotilla produce --tombstones`.");
        }
    }

    private static String copies(int count) {
        return count == 0
                ? ""
                : " The tombstone also went to " + Amounts.count(count, "other partition") + " with its key.";
    }

    private static String warnings(KeyPlacement placement, NewRecord record, RecordType keyType) {
        byte[] key = record.key();
        if (key == null) {
            return "";
        }
        return Stream.of(
                        placement.sample().typeWarning(key, keyType, record.value() == null, "choose the key type"),
                        placement.warning(record, "choose the partitioner"))
                .flatMap(Optional::stream)
                .map(text -> " Warning: " + text + ".")
                .collect(Collectors.joining());
    }

    private static @Nullable Partitioning partitioning(Visit visit) {
        String name = visit.text("partitioner");
        return name.isEmpty()
                ? null
                : Partitioning.named(name)
                        .orElseThrow(() -> Refusal.badInput("'partitioner' must be java or librdkafka."));
    }

    private static NewRecord record(Visit visit, RegistryAccess registry) {
        OptionalLong partition = visit.number("partition", 0, partitionCount(visit, visit.text("topic")) - 1);
        // Browsers send each line break of a text area as CR LF.
        String key = visit.text("key").replace("\r\n", "\n");
        String value = visit.text("value").replace("\r\n", "\n");
        boolean tombstone = !visit.text("tombstone").isEmpty();
        if (tombstone && !value.isEmpty()) {
            throw Refusal.badInput("A tombstone has no value. Clear the value or the checkbox.");
        }
        FormEncoder encoder = new FormEncoder(visit, registry, visit.text("topic"), headers(visit.text("headers")));
        return new NewRecord(
                key.isEmpty() ? null : encode(visit, encoder, true, key),
                tombstone ? null : encode(visit, encoder, false, value),
                encoder.headers(),
                partition.isPresent() ? (int) partition.getAsLong() : null,
                null);
    }

    private static byte @Nullable [] encode(Visit visit, FormEncoder encoder, boolean isKey, String text) {
        RecordType type = type(visit, isKey);
        byte[] bytes;
        try {
            bytes = type.encode(text);
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("The " + (isKey ? "key " : "value ") + e.getMessage() + ".");
        }
        return type == RecordType.HEX ? encoder.encodeBinary(isKey, bytes) : encoder.encode(isKey, bytes);
    }

    private static RecordType type(Visit visit, boolean isKey) {
        return Objects.requireNonNullElse(TypeChoices.chosen(visit, isKey ? "keys" : "values"), RecordType.STRING);
    }

    private static List<RecordHeader> headers(String lines) {
        return lines.lines()
                .filter(line -> !line.isBlank())
                .map(ProduceForm::header)
                .toList();
    }

    private static RecordHeader header(String line) {
        int equals = line.indexOf('=');
        if (equals < 1) {
            throw Refusal.badInput("'" + line + "' is not a header; write one name=value on each line.");
        }
        return RecordHeader.of(line.substring(0, equals), line.substring(equals + 1));
    }
}
