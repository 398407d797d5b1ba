package io.flotilla.cli.records;

import io.flotilla.cli.output.Escapes;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Writes records as a pattern says, with kcat's letters. Keys and values go out as the bytes they are, unless they are decoded. */
final class RecordFormat {
    /** For help texts. */
    static final String LETTERS = "%%s value, %%k key, %%h headers, %%t topic, %%p partition, %%o offset,"
            + " %%T timestamp, \\n newline, \\t tab";

    private final List<Part> parts = new ArrayList<>();
    private final Decoding decoding;

    /** Writes a record, or a part of it. */
    interface Part {
        void write(TopicPartition partition, Record record, OutputStream out) throws IOException;
    }

    /**
     * @param fields wraps what each letter writes, but not the pattern's own text
     * @param decoding null to leave keys and values as they are
     * @throws IllegalArgumentException when the pattern has an unknown letter
     */
    RecordFormat(String pattern, UnaryOperator<Part> fields, Decoding decoding) {
        this.decoding = decoding;
        StringBuilder literal = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            boolean special = c == '%' || c == '\\';
            if (special && i + 1 == pattern.length()) {
                throw new IllegalArgumentException("'" + c + "' at the end of the format");
            }
            if (c == '%' && pattern.charAt(i + 1) != '%') {
                addLiteral(literal);
                parts.add(fields.apply(part(pattern.charAt(++i))));
            } else {
                literal.append(special ? escaped(c, pattern.charAt(++i)) : c);
            }
        }
        addLiteral(literal);
    }

    void write(TopicPartition partition, Record record, OutputStream out) throws IOException {
        for (Part part : parts) {
            part.write(partition, record, out);
        }
    }

    /** Returns a part that is safe for a terminal: UTF-8 text with {@link Escapes#text}. */
    static Part escaping(Part part) {
        return (partition, record, out) -> {
            ByteArrayOutputStream raw = new ByteArrayOutputStream();
            part.write(partition, record, raw);
            write(Escapes.text(raw.toString(StandardCharsets.UTF_8)), out);
        };
    }

    private void addLiteral(StringBuilder literal) {
        if (literal.length() > 0) {
            byte[] bytes = literal.toString().getBytes(StandardCharsets.UTF_8);
            parts.add((partition, record, out) -> out.write(bytes));
            literal.setLength(0);
        }
    }

    private static char escaped(char mark, char c) {
        if (mark == '%') {
            return c;
        }
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '\\' -> '\\';
            default -> throw new IllegalArgumentException("unknown '\\" + c + "' in the format");
        };
    }

    private Part part(char letter) {
        return switch (letter) {
            case 's' ->
                (partition, record, out) ->
                        write(decoding == null ? record.value() : decoding.text(partition, record, false), out);
            case 'k' ->
                (partition, record, out) ->
                        write(decoding == null ? record.key() : decoding.text(partition, record, true), out);
            case 'h' -> (partition, record, out) -> writeHeaders(record.headers(), out);
            case 't' -> (partition, record, out) -> write(partition.topic(), out);
            case 'p' -> (partition, record, out) -> write(Integer.toString(partition.partition()), out);
            case 'o' -> (partition, record, out) -> write(Long.toString(record.offset()), out);
            case 'T' -> (partition, record, out) -> write(Long.toString(record.timestamp()), out);
            default -> throw new IllegalArgumentException("unknown '%" + letter + "' in the format");
        };
    }

    private static void writeHeaders(List<RecordHeader> headers, OutputStream out) throws IOException {
        for (int i = 0; i < headers.size(); i++) {
            write((i == 0 ? "" : ",") + headers.get(i).key() + "=", out);
            write(headers.get(i).value(), out);
        }
    }

    private static void write(String text, OutputStream out) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Null, as of a tombstone, is written as nothing. */
    private static void write(ByteBuf bytes, OutputStream out) throws IOException {
        if (bytes != null) {
            bytes.getBytes(bytes.readerIndex(), out, bytes.readableBytes());
        }
    }
}
