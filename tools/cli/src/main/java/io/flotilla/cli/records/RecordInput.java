package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.RecordType;
import io.flotilla.wire.record.RecordHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code produce} that say how a line becomes a record. Call {@link #check} first. */
@NullMarked
final class RecordInput {
    @Option(
            names = {"-k", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "What stands before this in a line is the record's key; \\t is a tab. Blank lines are skipped, and"
                            + " other lines without it are refused.")
    private @Nullable String keySeparator;

    @Option(names = "--key", paramLabel = "KEY", description = "Give every record this key.")
    private @Nullable String key;

    @Option(
            names = "--keep-expired",
            description = "Also write records whose timestamps are older than the topic's retention.")
    private boolean keepExpired;

    @Option(
            names = {"-Z", "--tombstones"},
            description =
                    "Write an empty value as null, which deletes its key from each partition of a compacted topic that holds it."
                            + " Needs -k or --key.")
    private boolean tombstones;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Add this header to every record; may be repeated. Also takes a JSON object of headers.")
    private List<String> headerOptions = new ArrayList<>();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Write to this partition (default: by the key's hash).")
    private @Nullable Integer partition;

    @Option(
            names = "--json",
            description =
                    "Each line is a record as `consume --json` prints it: value, and optionally key, headers and"
                            + " timestamp. Headers may also be an object of names and values. A null value is a tombstone; keyBase64 and valueBase64 carry bytes. The fields topic and"
                            + " offset are ignored, and partition counts only with --keep-partitions. Records of aborted transactions are skipped; one of an open transaction stops the command.")
    private boolean json;

    @Option(names = "--keep-partitions", description = "With --json, write each record to the partition that it names.")
    private boolean keepPartitions;

    @Option(names = "--raw", description = "Split the input at each LF, and change, skip or check nothing else.")
    private boolean raw;

    @Mixin
    private TypeOptions types = new TypeOptions();

    private final List<RecordHeader> headers = new ArrayList<>();

    /** By what they are for: key or value. */
    private final Map<String, RecordType> typesByPart = new HashMap<>();

    private byte[] separator = {};

    void check(Usage usage) {
        usage.requireAtMostOne("--json", "--key-separator");
        usage.require(key == null || !(json || keySeparator != null), "--key excludes --key-separator and --json");
        usage.requireAtMostOne("--partition", "--keep-partitions", "--partitioner");
        usage.require(
                !tombstones || keySeparator != null || key != null, "--tombstones needs --key-separator or --key");
        usage.require(!keepPartitions || json, "--keep-partitions needs --json");
        usage.require(partition == null || partition >= 0, "--partition must be 0 or more");
        usage.require(types.of(true) == null || hasKeys(), "--key-type needs --key-separator, --key or --json");
        Optional.ofNullable(types.of(true)).ifPresent(type -> typesByPart.put("key", type));
        Optional.ofNullable(types.of(false)).ifPresent(type -> typesByPart.put("value", type));
        if (keySeparator != null) {
            separator = keySeparator.replace("\\t", "\t").getBytes(StandardCharsets.UTF_8);
        }
        for (String header : headerOptions) {
            if (header.startsWith("{") && header.endsWith("}")) {
                try {
                    headers.addAll(RecordJson.readHeaders(header));
                    continue;
                } catch (IllegalArgumentException e) {
                    // It may still be NAME=VALUE.
                    usage.require(header.contains("=") && !header.startsWith("{\""), "--header: " + e.getMessage());
                }
            }
            int equals = header.indexOf('=');
            usage.require(equals > 0, "--header takes NAME=VALUE, but was '" + header + "'");
            headers.add(RecordHeader.of(header.substring(0, equals), header.substring(equals + 1)));
        }
    }

    boolean hasKeys() {
        return json || keySeparator != null || key != null;
    }

    boolean isRaw() {
        return raw;
    }

    /** Whether a line must be JSON or of a type. */
    boolean isParsed() {
        return json || !types.isEmpty();
    }

    /** Whether indented JSON would become a record for each line, without the user having asked for that. */
    boolean splitsJson() {
        return !json && !raw && valueIsText();
    }

    RecordType keyType() {
        return typesByPart.getOrDefault("key", RecordType.STRING);
    }

    boolean keepsExpired() {
        return keepExpired;
    }

    /** Whether {@code --tombstones} takes keys as text only because the user named no type. */
    boolean deletesUntypedKeys() {
        return tombstones && types.of(true) == null;
    }

    private boolean valueIsText() {
        return typesByPart.getOrDefault("value", RecordType.STRING) == RecordType.STRING;
    }

    /**
     * Returns a line together with those that complete its JSON, if it must be JSON.
     *
     * @param encode whether a schema will encode the value
     */
    byte[] complete(byte[] line, LineReader lines, boolean encode) throws IOException {
        if (raw || !(json || encode)) {
            return line;
        }
        int at = keySeparator == null ? 0 : indexOf(separator, line);
        return at < 0 ? line : JsonLines.complete(line, keySeparator == null ? 0 : at + separator.length, lines);
    }

    /**
     * Returns the record of a line, or null if it is blank or aborted.
     *
     * @param encoded which of {@code key} and {@code value} a schema will encode
     * @throws CommandException naming the line
     */
    @Nullable
    NewRecord record(byte[] line, long number, Set<String> encoded) {
        if (json) {
            return TextLines.isBlank(line) ? null : parseJson(line, number, encoded);
        }
        if (keySeparator == null) {
            boolean skipped = !valueIsText() && !tombstones && !raw && TextLines.isBlank(line);
            return skipped ? null : record(key == null ? null : key.getBytes(StandardCharsets.UTF_8), line, number);
        }
        int at = indexOf(separator, line);
        if (at < 0 && !raw && TextLines.isBlank(line)) {
            return null;
        }
        if (at < 0) {
            throw new CommandException("line " + number + " has no key separator '" + keySeparator + "'");
        }
        return record(Arrays.copyOf(line, at), Arrays.copyOfRange(line, at + separator.length, line.length), number);
    }

    private NewRecord record(byte @Nullable [] keyText, byte[] valueText, long number) {
        byte[] value = tombstones && valueText.length == 0 ? null : typed(false, valueText, number);
        return new NewRecord(typed(true, keyText, number), value, headers, partition, null);
    }

    private byte @Nullable [] typed(boolean isKey, byte @Nullable [] text, long number) {
        try {
            return RecordJson.typed(text, types.of(isKey));
        } catch (IllegalArgumentException e) {
            throw new CommandException("line " + number + ": the " + (isKey ? "key " : "value ") + e.getMessage());
        }
    }

    private @Nullable NewRecord parseJson(byte[] line, long number, Set<String> encoded) {
        try {
            NewRecord read = RecordJson.read(line, encoded, typesByPart);
            if (read == null) {
                return null;
            }
            List<RecordHeader> all =
                    Stream.concat(read.headers().stream(), headers.stream()).toList();
            return new NewRecord(
                    read.key(), read.value(), all, keepPartitions ? read.partition() : partition, read.timestamp());
        } catch (IllegalArgumentException e) {
            throw new CommandException("line " + number + " is not a JSON record: " + e.getMessage());
        }
    }

    private static int indexOf(byte[] part, byte[] line) {
        for (int at = 0; at <= line.length - part.length; at++) {
            if (part.length == 0
                    || (line[at] == part[0] && Arrays.equals(line, at, at + part.length, part, 0, part.length))) {
                return at;
            }
        }
        return -1;
    }
}
