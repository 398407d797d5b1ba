package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.records.RecordType;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Produces a copy of a record, which the user may edit first. */
public final class RepublishForm {
    private static final String PATH = "/topics/{topic}/records/{partition}/{offset}/republish";

    /** A byte can take six characters in a form, and all parts must fit into its 256 KiB. */
    private static final int MAX_VALUE_BYTES = 24 << 10;

    private static final int MAX_KEY_BYTES = 4 << 10;
    private static final int MAX_HEADER_BYTES = 4 << 10;

    /** What the fields of one header add to a form. */
    private static final int HEADER_OVERHEAD_BYTES = 16;

    /** A part that is null is too large to edit, and is copied as it is. */
    public record Model(
            @Nullable Editable key,
            @Nullable Editable value,
            @Nullable List<Header> headers,
            Outcome outcome,
            EncodingChoices encodings) {}

    /** The name is escaped. */
    public record Header(String name, Editable value) {}

    private RepublishForm() {}

    static void addTo(Router router, RegistryAccess registry) {
        router.get(PATH, visit -> form(visit, registry));
        router.post(PATH, visit -> republish(visit, registry));
    }

    /** Whether there is a topic to which the user could write a record of this page's topic. */
    public static boolean isOffered(Visit visit) {
        return !visit.readOnly()
                && (visit.may().onTopic(Operation.WRITE, visit.text("topic"))
                        || visit.may().onAnyTopic(Operation.WRITE));
    }

    private static Response form(Visit visit, RegistryAccess registry) {
        if (!visit.readOnly() && !isOffered(visit)) {
            throw Refusal.denied("You need the right WRITE on a topic.");
        }
        Queries.Whole source = Queries.whole(visit);
        Decoder decoder = ChosenDecoder.of(visit, registry.decoder(visit));
        return visit.page(
                "records/republish",
                new Model(
                        editable(visit, decoder, source.record(), true),
                        editable(visit, decoder, source.record(), false),
                        editable(source.record().headers()),
                        source.outcome(),
                        EncodingChoices.of(registry.subjects(visit, visit.text("topic")))));
    }

    private static @Nullable Editable editable(Visit visit, Decoder decoder, Record record, boolean isKey) {
        ByteBuf bytes = isKey ? record.key() : record.value();
        int maxBytes = isKey ? MAX_KEY_BYTES : MAX_VALUE_BYTES;
        if (size(bytes) > maxBytes) {
            return null;
        }
        Decoded decoded = bytes == null ? null : decoder.decode(visit.text("topic"), isKey, bytes, record.headers());
        if (decoded != null && decoded.json() != null && !decoded.schemaId().isEmpty()) {
            String json = Rendering.json(decoded.json(), true).orElse(decoded.json());
            if (json.getBytes(UTF_8).length <= maxBytes) {
                return new Editable(Editable.DECODED, json);
            }
        }
        return Editable.of(
                array(bytes),
                RecordType.named(visit.text(isKey ? "keys" : "values")).orElse(null));
    }

    private static @Nullable List<Header> editable(List<RecordHeader> headers) {
        long bytes = headers.stream()
                .mapToLong(header -> HEADER_OVERHEAD_BYTES + 2L * header.key().length() + size(header.value()))
                .sum();
        // The form takes an empty name for a removed header.
        if (bytes > MAX_HEADER_BYTES
                || headers.stream().anyMatch(header -> header.key().isEmpty())) {
            return null;
        }
        return headers.stream()
                .map(header ->
                        new Header(Editable.escape(header.key(), true), Editable.of(array(header.value()), null)))
                .toList();
    }

    private static Response republish(Visit visit, RegistryAccess registry) {
        String topic = visit.name("to");
        if (topic.isEmpty()) {
            throw Refusal.badInput("Name the topic to write to.");
        }
        OptionalLong chosen = visit.number("toPartition", 0, ProduceForm.partitionCount(visit, topic) - 1);
        Integer partition = null;
        if (chosen.isPresent() || topic.equals(visit.text("topic"))) {
            // The producer may have had a partitioner of its own, and a key must stay in its partition.
            partition = (int) chosen.orElse(Queries.partition(visit));
        }
        List<String> kept = visit.texts("keep");
        // Read only if needed, since retention may have deleted it while the user typed.
        Supplier<Record> source = () -> Queries.whole(visit).record();
        FormEncoder encoder = new FormEncoder(
                visit, registry, topic, kept.contains("headers") ? source.get().headers() : headers(visit));
        NewRecord record = new NewRecord(
                part(visit, encoder, source, true),
                part(visit, encoder, source, false),
                encoder.headers(),
                partition,
                null);
        return ProduceForm.produce(
                visit, topic, record, RecordType.named(visit.text("keyAs")).orElse(RecordType.STRING));
    }

    private static byte @Nullable [] part(Visit visit, FormEncoder encoder, Supplier<Record> source, boolean isKey) {
        String name = isKey ? "key" : "value";
        if (visit.texts("keep").contains(name)) {
            return encoder.encodeBinary(
                    isKey, array(isKey ? source.get().key() : source.get().value()));
        }
        Editable typed = new Editable(visit.text(name + "As"), visit.text(name));
        byte[] bytes = typed.bytes();
        if (typed.notation().equals("hex")) {
            return encoder.encodeBinary(isKey, bytes);
        }
        return bytes != null && typed.notation().equals(Editable.DECODED)
                ? encoder.encodeEdited(isKey, bytes, source.get())
                : encoder.encode(isKey, bytes);
    }

    private static List<RecordHeader> headers(Visit visit) {
        List<String> names = visit.texts("headerName");
        List<String> values = visit.texts("header");
        List<String> notations = visit.texts("headerAs");
        if (values.size() != names.size() || notations.size() != names.size()) {
            throw Refusal.badInput("Each header needs a name, a value and a notation.");
        }
        List<RecordHeader> headers = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            if (!names.get(i).isEmpty()) {
                byte[] value = new Editable(notations.get(i), values.get(i)).bytes();
                headers.add(new RecordHeader(
                        Editable.unescape(names.get(i)), value == null ? null : Unpooled.wrappedBuffer(value)));
            }
        }
        return headers;
    }

    private static int size(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }

    private static byte @Nullable [] array(@Nullable ByteBuf bytes) {
        return bytes == null ? null : ByteBufUtil.getBytes(bytes);
    }
}
