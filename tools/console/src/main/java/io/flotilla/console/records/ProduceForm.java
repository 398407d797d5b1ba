package io.flotilla.console.records;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.records.KeySample;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Produces one record. */
public final class ProduceForm {
    private static final short ACKS_ALL = -1;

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
        Partitioning partitioning = partitioning(visit);
        // Before the write, which would be part of the sample.
        String warning = warnings(visit, topic, record, keyType);
        try (Producer producer = new Producer(visit.client(), topic, ACKS_ALL, Compression.NONE)) {
            producer.partitionBy(partitioning);
            producer.add(record);
            producer.flush();
        }
        String types = Listing.numberTypes(visit).replaceFirst("&", "?");
        return visit.done(Links.topic(topic) + "/records" + types, "Produced a record to " + topic + "." + warning);
    }

    private static String warnings(Visit visit, String topic, NewRecord record, RecordType keyType) {
        byte[] key = record.key();
        if (key == null) {
            return "";
        }
        KeySample sample = KeySample.of(visit.client(), topic);
        boolean tombstone = record.value() == null;
        Optional<String> misplaced = record.partition() == null
                ? sample.warning(partitioning(visit), tombstone, "choose the partitioner")
                : Optional.empty();
        return Stream.of(sample.typeWarning(key, keyType, tombstone, "choose the key type"), misplaced)
                .flatMap(Optional::stream)
                .map(text -> " Warning: " + text + ".")
                .collect(Collectors.joining());
    }

    private static Partitioning partitioning(Visit visit) {
        String name = visit.text("partitioner");
        return name.isEmpty()
                ? Partitioning.JAVA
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
        FormEncoder encoder =
                new FormEncoder(visit, registry.subjects(visit, visit.text("topic")), headers(visit.text("headers")));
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
