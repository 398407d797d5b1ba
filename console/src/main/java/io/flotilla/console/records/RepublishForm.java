package io.flotilla.console.records;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Outcome;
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
            Outcome outcome) {}

    /** The name is escaped. */
    public record Header(String name, Editable value) {}

    private RepublishForm() {}

    static void addTo(Router router) {
        router.get(PATH, RepublishForm::form);
        router.post(PATH, RepublishForm::republish);
    }

    /** Whether there is a topic to which the user could write a record of this page's topic. */
    public static boolean isOffered(Visit visit) {
        return !visit.readOnly()
                && (visit.may().onTopic(Operation.WRITE, visit.text("topic"))
                        || visit.may().onAnyTopic(Operation.WRITE));
    }

    private static Response form(Visit visit) {
        if (!visit.readOnly() && !isOffered(visit)) {
            throw Refusal.denied("You need the right WRITE on a topic.");
        }
        Queries.Whole source = Queries.whole(visit);
        Record record = source.record();
        return visit.page(
                "records/republish",
                new Model(
                        editable(record.key(), MAX_KEY_BYTES, visit.text("keys")),
                        editable(record.value(), MAX_VALUE_BYTES, visit.text("values")),
                        editable(record.headers()),
                        source.outcome()));
    }

    private static @Nullable Editable editable(@Nullable ByteBuf bytes, int maxBytes, String numberType) {
        return size(bytes) > maxBytes
                ? null
                : Editable.of(array(bytes), NumberType.named(numberType).orElse(null));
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

    private static Response republish(Visit visit) {
        String topic = visit.text("to").strip();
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
        Record source = kept.isEmpty() ? null : Queries.whole(visit).record();
        NewRecord record = new NewRecord(
                source != null && kept.contains("key") ? array(source.key()) : typed(visit, "key"),
                source != null && kept.contains("value") ? array(source.value()) : typed(visit, "value"),
                source != null && kept.contains("headers") ? source.headers() : headers(visit),
                partition,
                null);
        return ProduceForm.produce(visit, topic, record);
    }

    private static byte @Nullable [] typed(Visit visit, String name) {
        return new Editable(visit.text(name + "As"), visit.text(name)).bytes();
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
