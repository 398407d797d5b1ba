package io.flotilla.cli.records;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.RegistryOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.Amounts;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code flotilla produce}. */
@Command(
        name = "produce",
        description = {
            "Write the lines of the standard input to a topic, one record each, until the input ends.",
            "A byte order mark and the CR of CRLF are dropped; all other bytes go out as they are.",
            "UTF-16 text, and text whose lines end with CR alone, is refused.",
            "A topic that does not exist is created if the cluster allows that."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every record was acknowledged",
            "1:some were not; the message names their lines",
            "2:wrong usage"
        })
public final class ProduceCommand implements Runnable {
    private final InputStream in;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RegistryOptions registry;

    @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
    private String topic;

    @Option(
            names = {"-k", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "What stands before this in a line is the record's key; \\t is a tab. Blank lines are skipped, and"
                            + " other lines without it are refused.")
    private String keySeparator;

    @Option(
            names = {"-Z", "--tombstones"},
            description = "Write an empty value as null, which deletes its key from a compacted topic. Needs -k.")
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
    private Integer partition;

    @Option(
            names = "--partitioner",
            paramLabel = "NAME",
            description = "Hash keys like the topic's other producers: java (the default), or librdkafka for kcat and"
                    + " Confluent's Python, Go and .NET clients.")
    private Partitioning partitioning = Partitioning.JAVA;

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

    @Option(
            names = "--acks",
            paramLabel = "WHO",
            defaultValue = "all",
            description =
                    "all: wait for a majority; 1: the same in Flotilla; 0: do not wait (default: ${DEFAULT-VALUE}).")
    private Acks acks;

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "CODEC",
            defaultValue = "none",
            description = "One of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Compression compression;

    @Option(
            names = "--encode",
            description =
                    "Each value is JSON, which may span lines; encode it with the schema of the subject TOPIC-value. Blank lines are skipped.")
    private boolean encode;

    @Option(names = "--subject", paramLabel = "SUBJECT", description = "Like --encode, with this subject.")
    private String subject;

    @Option(names = "--schema-version", paramLabel = "N", description = "The version for values (default: the newest).")
    private Integer schemaVersion;

    @Option(
            names = "--message",
            paramLabel = "NAME",
            description = "The Protobuf message of values (default: the first).")
    private String message;

    @Option(
            names = "--key-subject",
            paramLabel = "SUBJECT",
            description = "Each key is JSON; encode it with this subject's newest schema.")
    private String keySubject;

    private final List<RecordHeader> headers = new ArrayList<>();

    /** By what they encode: key or value. */
    private final Map<String, Encoding> encodings = new TreeMap<>();

    private byte[] separator;

    /** The records of aborted transactions that were skipped. */
    private long aborted;

    public ProduceCommand(InputStream in) {
        this.in = in;
    }

    /** Named as users type them. */
    public enum Acks {
        ALL((short) -1, "all"),
        ONE((short) 1, "1"),
        NONE((short) 0, "0");

        private final short code;
        private final String word;

        Acks(short code, String word) {
            this.code = code;
            this.word = word;
        }

        public static Acks of(String word) {
            for (Acks acks : values()) {
                if (acks.word.equals(word) || (acks == ALL && word.equals("-1"))) {
                    return acks;
                }
            }
            throw new TypeConversionException("'" + word + "' is none of all, 1 and 0");
        }

        @Override
        public String toString() {
            return word;
        }
    }

    @Override
    public void run() {
        checkUsage();
        loadSchemas();
        try (KafkaClient client = cluster.connect()) {
            LineReader lines = new LineReader(in, raw);
            // Before the topic is created, so that refused input leaves nothing behind.
            byte[] first = raw ? lines.next() : TextLines.first(lines);
            if (first != null && (json || !encodings.isEmpty())) {
                first = completeJson(first, lines);
                parse(first, 1);
            }
            produce(client, first, lines);
        } catch (IOException e) {
            throw LineWriter.unreadable(e);
        }
    }

    private void checkUsage() {
        Usage usage = new Usage(spec);
        usage.requireAtMostOne("--json", "--key-separator");
        usage.requireAtMostOne("--partition", "--keep-partitions", "--partitioner");
        usage.require(!tombstones || keySeparator != null, "--tombstones needs --key-separator");
        usage.require(!keepPartitions || json, "--keep-partitions needs --json");
        usage.require(partition == null || partition >= 0, "--partition must be 0 or more");
        encode |= subject != null;
        usage.require(
                encode || usage.given("--schema-version", "--message") == 0,
                "--schema-version and --message need --encode");
        usage.require(encode || keySubject != null || usage.given("--registry") == 0, "--registry needs --encode");
        usage.require(
                keySubject == null || json || keySeparator != null, "--key-subject needs --key-separator or --json");
        usage.requirePositive("--schema-version", schemaVersion, Integer.MAX_VALUE);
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

    private void loadSchemas() {
        if (!encode && keySubject == null) {
            return;
        }
        RegistryClient schemas = registry.connect(cluster);
        if (keySubject != null) {
            encodings.put("key", new Encoding(schemas, true, keySubject, null, null));
        }
        if (encode) {
            encodings.put(
                    "value",
                    new Encoding(
                            schemas,
                            false,
                            subject == null ? Subjects.of(topic, false) : subject,
                            schemaVersion,
                            message));
        }
    }

    private void produce(KafkaClient client, byte[] first, LineReader lines) {
        boolean isNew = !new Topics(client).exists(topic);
        try (Producer producer = new Producer(client, topic, acks.code, compression);
                Interruption interruption =
                        new Interruption(text -> text.lines().forEach(line -> say("flotilla: " + line)))) {
            producer.partitionBy(partitioning);
            if (isNew) {
                say("Created topic " + topic + " with " + Amounts.count(producer.partitions(), "partition")
                        + ", because it did not exist");
            }
            TopicCheck topicCheck = new TopicCheck(client, producer, topic, partitioning, this::warn);
            try (SubjectCheck subjectCheck = new SubjectCheck(topic, () -> registry.find(cluster), this::warn)) {
                new LineWriter(lines, producer, interruption).write(first, checking(lines, subjectCheck, topicCheck));
            }
            if (aborted > 0) {
                warn("skipped " + Amounts.count(aborted, "record") + " of aborted transactions");
            }
            if (!interruption.isStopping()) {
                say("Wrote " + Amounts.count(producer.acknowledged(), "record") + " to " + topic);
            }
        }
    }

    private LineWriter.Parser checking(LineReader lines, SubjectCheck subjectCheck, TopicCheck topicCheck) {
        return new LineWriter.Parser() {
            @Override
            public byte[] complete(byte[] line) throws IOException {
                return completeJson(line, lines);
            }

            @Override
            public NewRecord record(byte[] text, long line) {
                NewRecord record = parse(text, line);
                if (record != null) {
                    subjectCheck.check(record, line);
                    topicCheck.check(record, line);
                } else if (!TextLines.isBlank(text)) {
                    aborted++;
                }
                return record;
            }
        };
    }

    private byte[] completeJson(byte[] line, LineReader lines) throws IOException {
        if (raw || !(json || encode)) {
            return line;
        }
        int at = keySeparator == null ? 0 : indexOf(separator, line);
        return at < 0 ? line : JsonLines.complete(line, keySeparator == null ? 0 : at + separator.length, lines);
    }

    private void warn(String warning) {
        say("warning: " + warning);
    }

    private void say(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    /** Returns the record of a line, or null if it is blank or aborted. */
    private NewRecord parse(byte[] line, long number) {
        NewRecord record = encode && TextLines.isBlank(line) ? null : split(line, number);
        for (Encoding encoding : encodings.values()) {
            record = record == null ? null : encoding.encode(record, number);
        }
        return record;
    }

    private NewRecord split(byte[] line, long number) {
        if (json) {
            return TextLines.isBlank(line) ? null : parseJson(line, number);
        }
        if (keySeparator == null) {
            return new NewRecord(null, line, headers, partition, null);
        }
        int at = indexOf(separator, line);
        if (at < 0 && !raw && TextLines.isBlank(line)) {
            return null;
        }
        if (at < 0) {
            throw new CommandException("line " + number + " has no key separator '" + keySeparator + "'");
        }
        byte[] value = Arrays.copyOfRange(line, at + separator.length, line.length);
        return new NewRecord(
                Arrays.copyOf(line, at), tombstones && value.length == 0 ? null : value, headers, partition, null);
    }

    private NewRecord parseJson(byte[] line, long number) {
        try {
            NewRecord read = RecordJson.read(line, encodings.keySet());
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
