package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.records.KeySample;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordHeader;
import java.util.List;
import java.util.OptionalLong;

/** Produces one record. */
public final class ProduceForm {
    private static final short ACKS_ALL = -1;

    /** What the form offers. */
    public record Model(int partitions, EncodingChoices encodings) {}

    private ProduceForm() {}

    static void addTo(Router router, RegistryAccess registry) {
        router.get("/topics/{topic}/records/new", visit -> form(visit, registry));
        router.post("/topics/{topic}/records", visit -> produce(visit, visit.text("topic"), record(visit, registry)));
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

    static Response produce(Visit visit, String topic, NewRecord record) {
        Partitioning partitioning = partitioning(visit);
        // Before the write, which would be part of the sample.
        KeySample sample = record.key() == null || record.partition() != null
                ? KeySample.EMPTY
                : KeySample.of(visit.client(), topic);
        String warning = sample.warning(partitioning, record.value() == null, "choose the partitioner")
                .map(text -> " Warning: " + text + ".")
                .orElse("");
        try (Producer producer = new Producer(visit.client(), topic, ACKS_ALL, Compression.NONE)) {
            producer.partitionBy(partitioning);
            producer.add(record);
            producer.flush();
        }
        return visit.done(Links.topic(topic) + "/records", "Produced a record to " + topic + "." + warning);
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
                encoder.encode(true, key.isEmpty() ? null : key.getBytes(UTF_8)),
                encoder.encode(false, tombstone ? null : value.getBytes(UTF_8)),
                encoder.headers(),
                partition.isPresent() ? (int) partition.getAsLong() : null,
                null);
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
