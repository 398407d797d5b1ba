package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.flotilla.cli.output.Json;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.records.RecordType;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A record as one line of JSON, which {@code consume} writes and {@code produce} reads. Bytes that are not UTF-8 go into
 * {@code keyBase64} or {@code valueBase64}, so that nothing is lost on the way.
 */
@NullMarked
final class RecordJson {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final String HEADERS =
            "headers must be an array of objects with a key and a value, or an object of names and values";

    private final byte[] line;
    private final JsonParser parser;

    /** Which of key and value a schema will encode. Their strings keep the quotes. */
    private final Set<String> encoded;

    private RecordJson(byte[] line, JsonParser parser, Set<String> encoded) {
        this.encoded = encoded;
        this.line = line;
        this.parser = parser;
    }

    static void write(
            TopicPartition partition,
            Record record,
            Outcome outcome,
            @Nullable Decoding decoding,
            boolean headerMap,
            OutputStream out)
            throws IOException {
        Map<String, @Nullable Object> fields = Json.object(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "offset", record.offset(),
                "timestamp", record.timestamp());
        if (outcome != Outcome.COMMITTED) {
            fields.put(Outcome.FIELD, outcome.mark());
        }
        put(fields, partition, record, true, decoding);
        put(fields, partition, record, false, decoding);
        List<Map<String, @Nullable Object>> headers = new ArrayList<>();
        for (RecordHeader header : record.headers()) {
            Map<String, @Nullable Object> pair = Json.object("key", header.key());
            put(pair, "value", header.value());
            headers.add(pair);
        }
        fields.put("headers", headers);
        if (headerMap) {
            Map<String, @Nullable Object> byName = Json.object();
            for (RecordHeader header : record.headers()) {
                byName.put(
                        header.key(),
                        header.value() == null ? null : header.value().toString(UTF_8));
            }
            fields.put("headerMap", byName);
        }
        out.write((Json.line(fields) + "\n").getBytes(UTF_8));
    }

    private static void put(
            Map<String, @Nullable Object> fields,
            TopicPartition partition,
            Record record,
            boolean isKey,
            @Nullable Decoding decoding) {
        String name = isKey ? "key" : "value";
        ByteBuf bytes = isKey ? record.key() : record.value();
        Decoded decoded = decoding == null ? null : decoding.decode(partition, record, isKey);
        RecordType type = decoding == null ? null : decoding.type(isKey);
        if (decoded == null) {
            put(fields, name, bytes);
        } else if (decoded.json() == null) {
            fields.put(name + "Base64", Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(bytes)));
            fields.put(name + "Error", (type == null ? "schema " + decoded.schemaId() + ": " : "") + decoded.problem());
        } else if (type != null) {
            fields.put(name, new Json.Raw(decoded.json()));
            fields.put(name + "Type", type.toString());
        } else {
            String id = decoded.schemaId();
            Map<String, @Nullable Object> schema =
                    id.contains("-") ? Json.object("guid", id) : Json.object("id", Integer.valueOf(id));
            schema.put("subject", decoded.subject());
            schema.put("version", decoded.subject() == null ? null : decoded.version());
            fields.put(name, new Json.Raw(decoded.json()));
            fields.put(name + "Schema", schema);
        }
    }

    private static void put(Map<String, @Nullable Object> fields, String name, @Nullable ByteBuf bytes) {
        if (bytes == null) {
            fields.put(name, null);
            return;
        }
        byte[] raw = ByteBufUtil.getBytes(bytes);
        String text = new String(raw, UTF_8);
        if (Arrays.equals(text.getBytes(UTF_8), raw)) {
            fields.put(name, text);
        } else {
            fields.put(name + "Base64", Base64.getEncoder().encodeToString(raw));
        }
    }

    /**
     * Reads the record of a line.
     *
     * @param encoded which of {@code key} and {@code value} to return as JSON
     * @param types by {@code key} and {@code value}, the types of those that the line neither gives a type nor has as Base64
     * @return null for a record of an aborted transaction
     * @throws IllegalArgumentException if the line is not a record; the message says why
     */
    static @Nullable NewRecord read(byte[] line, Set<String> encoded, Map<String, RecordType> types) {
        return parse(line, encoded, json -> json.record(new HashMap<>(types))).orElse(null);
    }

    /** Reads an object of headers. Throws {@link IllegalArgumentException} for anything else. */
    static List<RecordHeader> readHeaders(String object) {
        return parse(object.getBytes(UTF_8), Set.of(), json -> {
            json.parser.nextToken();
            List<RecordHeader> headers = json.headers();
            require(json.parser.nextToken() == null, "expected one object");
            return headers;
        });
    }

    private interface Reading<T> {
        T from(RecordJson json) throws IOException;
    }

    private static <T> T parse(byte[] line, Set<String> encoded, Reading<T> reading) {
        try (JsonParser parser = FACTORY.createParser(line)) {
            return reading.from(new RecordJson(line, parser, encoded));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage().replaceAll("(?s) \\(start marker.*", ""), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private Optional<NewRecord> record(Map<String, RecordType> types) throws IOException {
        require(
                parser.nextToken() == JsonToken.START_OBJECT,
                "expected an object such as {\"key\": \"k\", \"value\": \"v\"}");
        byte[] key = null;
        byte[] value = null;
        boolean hasValue = false;
        List<RecordHeader> headers = List.of();
        Integer partition = null;
        Long timestamp = null;
        Outcome outcome = Outcome.COMMITTED;
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            boolean isNull = parser.nextToken() == JsonToken.VALUE_NULL;
            if (field.endsWith("Base64")) {
                types.remove(field.replace("Base64", ""));
            }
            switch (field) {
                case "keyType", "valueType" -> types.put(field.replace("Type", ""), type(field));
                case "key", "keyBase64" -> key = data(field);
                case "value", "valueBase64" -> {
                    value = data(field);
                    hasValue = true;
                }
                case "headers" -> headers = isNull ? List.of() : headers();
                case "partition" -> partition = isNull ? null : (int) number(field, 0, Integer.MAX_VALUE);
                case "timestamp" -> timestamp = isNull ? null : number(field, -1, Long.MAX_VALUE);
                case "topic", "offset", "headerMap", "keyError", "valueError", "keyDecoded", "valueDecoded" ->
                    parser.skipChildren();
                case Outcome.FIELD -> outcome = isNull ? Outcome.COMMITTED : Outcome.ofMark(parser.getText());
                case "keySchema", "valueSchema" -> {
                    String part = field.replace("Schema", "");
                    require(
                            encoded.contains(part),
                            "its " + part + " was decoded; encode it again with "
                                    + (part.equals("key") ? "--key-subject" : "--encode"));
                    parser.skipChildren();
                }
                default ->
                    throw new IllegalArgumentException("unknown field '" + field
                            + "'; use key, keyBase64, value, valueBase64, headers, timestamp and partition");
            }
        }
        require(parser.nextToken() == null, "expected one object on each line");
        require(hasValue, "it has no value; write \"value\": null for a tombstone");
        require(
                outcome == Outcome.COMMITTED || outcome == Outcome.ABORTED,
                "its transaction is not known to be committed; consume with --isolation read_committed, download with"
                        + " \"Committed only\", or remove the field 'transaction'");
        return outcome == Outcome.ABORTED
                ? Optional.empty()
                : Optional.of(new NewRecord(
                        typed(key, types.get("key")), typed(value, types.get("value")), headers, partition, timestamp));
    }

    private RecordType type(String field) throws IOException {
        require(!encoded.contains(field.replace("Type", "")), "a schema cannot encode what has a " + field);
        return RecordType.named(parser.getText())
                .orElseThrow(
                        () -> new IllegalArgumentException(field + " must be one of " + List.of(RecordType.values())));
    }

    /** Throws {@link IllegalArgumentException} for text of another type. A string keeps its bytes, whatever their encoding. */
    static byte @Nullable [] typed(byte @Nullable [] text, @Nullable RecordType type) {
        return text == null || type == null || type == RecordType.STRING ? text : type.encode(new String(text, UTF_8));
    }

    private List<RecordHeader> headers() throws IOException {
        List<RecordHeader> headers = new ArrayList<>();
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                byte[] value = bytes("value");
                headers.add(new RecordHeader(name, value == null ? null : Unpooled.wrappedBuffer(value)));
            }
            return headers;
        }
        require(parser.currentToken() == JsonToken.START_ARRAY, HEADERS);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            require(parser.currentToken() == JsonToken.START_OBJECT, HEADERS);
            byte[] key = null;
            byte[] value = null;
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                parser.nextToken();
                switch (field) {
                    case "key" -> key = bytes(field);
                    case "value", "valueBase64" -> value = bytes(field);
                    default -> throw new IllegalArgumentException(HEADERS);
                }
            }
            if (key == null) {
                throw new IllegalArgumentException(HEADERS);
            }
            headers.add(new RecordHeader(new String(key, UTF_8), value == null ? null : Unpooled.wrappedBuffer(value)));
        }
        return headers;
    }

    private byte @Nullable [] data(String field) throws IOException {
        require(
                !field.endsWith("Base64") || !encoded.contains(field.replace("Base64", "")),
                field + " cannot be encoded; give JSON");
        return encoded.contains(field) && parser.currentToken() == JsonToken.VALUE_STRING
                ? Json.line(parser.getText()).getBytes(UTF_8)
                : bytes(field);
    }

    /** A string gives its text. Any other JSON value gives itself, as it was written. */
    private byte @Nullable [] bytes(String field) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            return null;
        }
        if (field.endsWith("Base64")) {
            require(token == JsonToken.VALUE_STRING, field + " must be a string");
            return parser.getBinaryValue();
        }
        if (!token.isStructStart()) {
            return parser.getText().getBytes(UTF_8);
        }
        int start = (int) parser.currentTokenLocation().getByteOffset();
        require(start >= 0, "it is not UTF-8");
        parser.skipChildren();
        return Arrays.copyOfRange(line, start, (int) parser.currentLocation().getByteOffset());
    }

    private long number(String field, long min, long max) throws IOException {
        require(
                parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                        && parser.getLongValue() >= min
                        && parser.getLongValue() <= max,
                field + " must be a whole number from " + min + " to " + max);
        return parser.getLongValue();
    }

    private static void require(boolean right, String message) {
        if (!right) {
            throw new IllegalArgumentException(message);
        }
    }
}
