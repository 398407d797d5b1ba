package io.flotilla.registry.validation;

import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.broker.config.properties.SubjectStrategy;
import io.flotilla.broker.env.Clock;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchCheck.RecordFault;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordProbe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One pass over the records of a batch, against one state of the registry. Not thread-safe. */
final class Scan implements RecordProbe {
    static final int MAX_PAYLOAD_BYTES = 16 << 20;

    /** How long one batch may hold a thread. The last record may take longer. */
    static final long MAX_DECODE_MS = 5_000;

    static final int MAX_FAULTS = 100;
    private static final int MAX_DETAIL_CHARS = 300;

    enum Kind {
        /** On an event loop, for ids only. Gives up at the first record that it cannot accept. */
        QUICK,
        /** The state may lack the newest schemas, so it gives up at the first unknown id. */
        TENTATIVE,
        /** The state has every schema that was registered before the batch arrived. */
        FINAL
    }

    /** What all scans of a broker share. */
    record Services(Subjects subjects, ParsedSchemas parsed, Clock clock) {}

    private record Use(Subjects.Rule rule, SchemaId id) {}

    private final Services services;
    private final RegistryState state;
    private final Kind kind;
    private final boolean payloads;
    private final long deadlineNanos;
    private final @Nullable RecordPart key;
    private final @Nullable RecordPart value;
    private final Map<Use, Version> found = new HashMap<>();
    private final List<RecordFault> faults = new ArrayList<>();

    private final byte[] headerName = new byte[SchemaId.VALUE_HEADER.length()];
    private int headerNameLength;

    /** The first fault without its details, which may quote the data. */
    private String summary = "";

    private boolean gaveUp;
    private boolean outOfTime;

    Scan(Services services, RegistryState state, Kind kind, String topic, SchemaValidation settings) {
        this.services = services;
        this.state = state;
        this.kind = kind;
        this.payloads = settings.payloads();
        this.deadlineNanos = payloads ? services.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_DECODE_MS) : 0;
        int maxBytes = payloads ? MAX_PAYLOAD_BYTES : SchemaId.Guid.BYTES;
        this.key = part(topic, "key", settings.keys(), SchemaId.KEY_HEADER, maxBytes);
        this.value = part(topic, "value", settings.values(), SchemaId.VALUE_HEADER, maxBytes);
    }

    private static @Nullable RecordPart part(
            String topic, String part, @Nullable SubjectStrategy strategy, String header, int maxBytes) {
        return strategy == null ? null : new RecordPart(new Subjects.Rule(topic, part, strategy), header, maxBytes);
    }

    @Override
    public byte @Nullable [] target(Field field, int length) {
        if (isOver()) {
            return null;
        }
        return switch (field) {
            case KEY -> key == null ? null : key.dataTarget(length);
            case VALUE -> value == null ? null : value.dataTarget(length);
            case HEADER_NAME -> {
                headerNameLength = length;
                yield headerName;
            }
            case HEADER_VALUE -> {
                if (key != null && key.isHeader(headerName, headerNameLength)) {
                    yield key.headerTarget(length);
                }
                yield value != null && value.isHeader(headerName, headerNameLength) ? value.headerTarget(length) : null;
            }
        };
    }

    @Override
    public void endRecord(int index) {
        if (isOver()) {
            return;
        }
        if (payloads && index > 0 && services.clock().nanoTime() - deadlineNanos > 0) {
            outOfTime = true;
        } else if (accepts(key, index)) {
            // Clients allow one fault for each record.
            accepts(value, index);
        }
    }

    private boolean isOver() {
        return gaveUp || outOfTime || faults.size() == MAX_FAULTS;
    }

    private boolean accepts(@Nullable RecordPart part, int index) {
        return part == null || part.isNull() || (!payloads && part.repeatsAccepted()) || examine(part, index);
    }

    private boolean examine(RecordPart part, int index) {
        SchemaId.Framed framed = part.read();
        if (framed == null) {
            return refuse(
                    part, index, "has no schema id in its first bytes or its header; use a registry's serializer", "");
        }
        SchemaId id = framed.id();
        Version version = found.computeIfAbsent(
                new Use(part.rule, id), use -> services.subjects().find(state, part.rule, id, kind == Kind.QUICK));
        if (version == null) {
            gaveUp = kind != Kind.FINAL;
            return refuse(
                    part, index, "has " + describe(id) + ", which is not registered under " + part.rule.describe(), "");
        }
        if (!payloads) {
            part.setAccepted(id);
            return true;
        }
        if (!part.isComplete()) {
            return refuse(
                    part,
                    index,
                    "is larger than the " + MAX_PAYLOAD_BYTES + " bytes that schema.validation.mode=payload decodes",
                    "");
        }
        try {
            services.parsed().of(state, version).validate(framed.payload());
            return true;
        } catch (InvalidDataException e) {
            return refuse(part, index, "does not match " + describe(id), ": " + e.getMessage());
        } catch (RegistryException e) {
            return refuse(part, index, "has " + describe(id) + ", whose schema does not parse", ": " + e.getMessage());
        }
    }

    static String describe(SchemaId id) {
        return id instanceof SchemaId.Id number
                ? "schema id " + number.id()
                : "schema GUID " + ((SchemaId.Guid) id).guid();
    }

    private boolean refuse(RecordPart part, int index, String problem, String detail) {
        gaveUp |= kind == Kind.QUICK;
        String reason = "the " + part.rule.part() + " " + problem;
        if (faults.isEmpty()) {
            summary = "record " + index + ": " + reason;
        }
        faults.add(new RecordFault(index, reason + detail.substring(0, Math.min(detail.length(), MAX_DETAIL_CHARS))));
        return false;
    }

    boolean passed() {
        return faults.isEmpty() && !outOfTime;
    }

    /** Whether the batch needs another pass, against a newer state. */
    boolean gaveUp() {
        return gaveUp;
    }

    /** The result of a pass that did not give up. */
    BatchCheck verdict() {
        if (!faults.isEmpty()) {
            String others = faults.size() == 1
                    ? ""
                    : ", and " + (isOver() ? "at least " : "") + (faults.size() - 1) + " more records";
            return new BatchCheck.Rejected(
                    BatchFault.SCHEMA_MISMATCH, RecordBatch.HEADER_BYTES, List.copyOf(faults), summary + others);
        }
        return outOfTime
                ? new BatchCheck.Rejected(
                        BatchFault.TOO_LARGE,
                        RecordBatch.HEADER_BYTES,
                        List.of(),
                        "decoding the batch takes more than " + MAX_DECODE_MS + " ms; send smaller batches")
                : BatchCheck.VALID;
    }
}
