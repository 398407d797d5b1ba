package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Outcome;
import io.flotilla.console.web.Refusal;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the records of a topic as lines of a file. In CSV, chosen columns replace the value and the headers. */
record RecordFile(boolean csv, String topic, Decoder decoder, Columns columns) {
    private static final JsonFactory JSON = new JsonFactory();

    /** A spreadsheet runs a cell that starts with one of these as a formula. */
    private static final String FORMULA_STARTS = "=+-@\t\r";

    /** Without it, Excel reads the file in the computer's legacy code page. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?([eE][-+]?\\d++)?");

    /**
     * A key or value as people read it.
     *
     * @param encoding {@code null}, {@code decoded}, {@code text} or {@code base64}
     */
    record Text(String text, String encoding) {
        static Text of(@Nullable ByteBuf bytes, @Nullable Decoded decoded) {
            if (bytes == null) {
                return new Text("", "null");
            }
            if (decoded != null && decoded.json() != null) {
                return new Text(decoded.json(), "decoded");
            }
            return isText(bytes) ? new Text(bytes.toString(UTF_8), "text") : new Text(base64(bytes), "base64");
        }

        /** Small numbers are valid UTF-8 too, but clipboards and spreadsheets lose their zero bytes. */
        private static boolean isText(ByteBuf bytes) {
            return bytes.bytesBefore((byte) 0) < 0 && ByteBufUtil.isText(bytes, UTF_8);
        }
    }

    private interface JsonWriter {
        void write(JsonGenerator out) throws IOException;
    }

    static RecordFile named(String name, String topic, Decoder decoder, Columns columns) {
        if (!name.equals("jsonl") && !name.equals("csv")) {
            throw Refusal.badInput("'as' must be jsonl or csv.");
        }
        return new RecordFile(name.equals("csv"), topic, decoder, columns);
    }

    String head() {
        if (!csv) {
            return "";
        }
        return BYTE_ORDER_MARK + "topic,partition,offset,timestamp,transaction,key,key_encoding,"
                + (columns.names().isEmpty()
                        ? "value,value_encoding,headers"
                        : "value_encoding,"
                                + columns.names().stream().map(RecordFile::cell).collect(Collectors.joining(",")))
                + "\r\n";
    }

    Text key(Record record) {
        return Text.of(
                record.key(),
                record.key() == null ? null : decoder.decode(topic, true, record.key(), record.headers()));
    }

    Text value(Record record) {
        return Text.of(
                record.value(),
                record.value() == null
                        ? null
                        : decoder.decodeValue(topic, record.key(), record.value(), record.headers()));
    }

    String line(int partition, Record record, Outcome outcome) {
        String transaction = outcome.mark();
        Text key = key(record);
        Text value = value(record);
        if (csv) {
            String time = record.timestamp() < 0
                    ? ""
                    : Instant.ofEpochMilli(record.timestamp()).toString();
            Stream<String> start = Stream.of(
                    topic, "" + partition, "" + record.offset(), time, transaction, key.text(), key.encoding());
            return Stream.concat(start.map(RecordFile::cell), valueCells(record, value))
                    .collect(Collectors.joining(",", "", "\r\n"));
        }
        return json(out -> {
                    out.writeStartObject();
                    out.writeStringField("topic", topic);
                    out.writeNumberField("partition", partition);
                    out.writeNumberField("offset", record.offset());
                    out.writeNumberField("timestamp", record.timestamp());
                    if (!transaction.isEmpty()) {
                        out.writeStringField(Outcome.FIELD, transaction);
                    }
                    writePart("key", record.key(), key, out);
                    writePart("value", record.value(), value, out);
                    out.writeFieldName("headers");
                    writeHeaders(record.headers(), out);
                    out.writeEndObject();
                })
                + "\n";
    }

    /** Beside chosen columns, the encoding still tells a tombstone from a record that lacks the fields. */
    private Stream<String> valueCells(Record record, Text value) {
        if (columns.names().isEmpty()) {
            return Stream.of(value.text(), value.encoding(), json(out -> writeHeaders(record.headers(), out)))
                    .map(RecordFile::cell);
        }
        return Stream.concat(Stream.of(value.encoding()), columns.whole(new Candidate(topic, record, decoder)).stream())
                .map(RecordFile::cell);
    }

    /** Returns the line that says what a file lacks. {@code produce --json} refuses it. */
    String incomplete(String why) {
        return csv
                ? cell("INCOMPLETE: " + why) + "\r\n"
                : json(out -> {
                            out.writeStartObject();
                            out.writeStringField("incomplete", why);
                            out.writeEndObject();
                        })
                        + "\n";
    }

    private static String cell(String text) {
        // A negative number is no formula, and must stay a number to be summed.
        boolean formula = !text.isEmpty()
                && FORMULA_STARTS.indexOf(text.charAt(0)) >= 0
                && !NUMBER.matcher(text).matches();
        return "\"" + (formula ? "'" : "") + text.replace("\"", "\"\"") + "\"";
    }

    /** The stored bytes are always there, so that producing the line needs no registry and changes nothing. */
    private static void writePart(String name, @Nullable ByteBuf bytes, Text shown, JsonGenerator out)
            throws IOException {
        boolean decoded = shown.encoding().equals("decoded");
        Text stored = decoded ? Text.of(bytes, null) : shown;
        out.writeStringField(
                stored.encoding().equals("base64") ? name + "Base64" : name, bytes == null ? null : stored.text());
        if (decoded) {
            out.writeFieldName(name + "Decoded");
            // A JSON schema's value is its producer's text, in which a line break can only be white space.
            out.writeRawValue(shown.text().replace('\n', ' ').replace('\r', ' '));
        }
    }

    private static void writeHeaders(List<RecordHeader> headers, JsonGenerator out) throws IOException {
        out.writeStartArray();
        for (RecordHeader header : headers) {
            out.writeStartObject();
            out.writeStringField("key", header.key());
            writePart("value", header.value(), Text.of(header.value(), null), out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static String base64(ByteBuf bytes) {
        return Base64.getEncoder().encodeToString(ByteBufUtil.getBytes(bytes));
    }

    private static String json(JsonWriter writer) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            writer.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
