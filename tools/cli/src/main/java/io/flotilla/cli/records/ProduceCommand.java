package io.flotilla.cli.records;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.RegistryOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.admin.TimeRetention;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.KeyPlacement;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Topics;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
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
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final InputStream in;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RegistryOptions registry;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic's name.")
    private String topic;

    @Parameters(
            index = "1..*",
            paramLabel = "FILE",
            description = "With --whole, files to write instead of the standard input.")
    private List<Path> files = new ArrayList<>();

    @Mixin
    private RecordInput input;

    @Option(
            names = "--partitioner",
            paramLabel = "NAME",
            description = "Hash keys like java, or like librdkafka for kcat and Confluent's Python, Go and .NET clients"
                    + " (default: as the topic's keys were hashed, or else java).")
    private Partitioning partitioning;

    @Option(
            names = "--whole",
            description = "Write the whole input, or each FILE, as one record with its bytes unchanged.")
    private boolean whole;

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
            description =
                    "Each key is JSON; encode it with this subject's newest schema. In a compacted topic, a tombstone also deletes its key in the older versions.")
    private String keySubject;

    /** By what they encode: key or value. */
    private final Map<String, Encoding> encodings = new TreeMap<>();

    /** The records of aborted transactions that were skipped. */
    private long aborted;

    /** The key of the record that was parsed last, before it was encoded. */
    private byte[] keyJson;

    /** The copies of tombstones for further partitions and older schemas. */
    private long copies;

    /** When the search for the keys of tombstones began or last showed its progress; null before. */
    private Long progressNanos;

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
            if (whole) {
                WholeFiles wholes = new WholeFiles(files, in, bytes -> parse(bytes, 1));
                produce(client, (producer, placer) -> {
                    wholes.write(producer, record -> placer.place(record, 1));
                    return true;
                });
            } else {
                produceLines(client);
            }
        } catch (IOException e) {
            throw LineWriter.unreadable(e);
        }
    }

    private void checkUsage() {
        Usage usage = new Usage(spec);
        input.check(usage);
        usage.requireAtMostOne("--whole", "--key-separator");
        usage.require(
                whole || files.isEmpty(),
                "a FILE needs --whole, which makes it one record; to write its lines, use < FILE");
        encode |= subject != null;
        usage.require(
                encode || usage.given("--schema-version", "--message") == 0,
                "--schema-version and --message need --encode");
        usage.require(encode || keySubject != null || usage.given("--registry") == 0, "--registry needs --encode");
        usage.require(keySubject == null || input.hasKeys(), "--key-subject needs --key-separator, --key or --json");
        usage.requireAtMostOne("--key-subject", "--key-type");
        usage.require(!encode || usage.given("--value-type") == 0, "--value-type excludes --encode and --subject");
        usage.requirePositive("--schema-version", schemaVersion, Integer.MAX_VALUE);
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

    private void produceLines(KafkaClient client) throws IOException {
        LineReader lines = new LineReader(in, input.isRaw());
        // Before the topic is created, so that refused input leaves nothing behind.
        byte[] line = input.isRaw() ? lines.next() : TextLines.first(lines);
        byte[] first = line == null ? null : input.complete(line, lines, encode);
        if (first != null && (input.isParsed() || !encodings.isEmpty())) {
            parse(first, 1);
        }
        produce(client, (producer, placer) -> {
            try (Interruption interruption =
                    new Interruption(text -> text.lines().forEach(one -> say("flotilla: " + one)))) {
                new LineWriter(lines, producer, interruption).write(first, checking(lines, placer));
                return !interruption.isStopping();
            }
        });
    }

    /** Where the records come from. */
    private interface Source {
        /** Writes them all, each as the placer returns it. Returns false if a signal ended that. */
        boolean write(Producer producer, Placer placer);
    }

    /** Checks the record of a line, and returns what to write for it. */
    private interface Placer {
        List<NewRecord> place(NewRecord record, long line);
    }

    private void produce(KafkaClient client, Source source) {
        boolean isNew = !new Topics(client).exists(topic);
        try (Producer producer = new Producer(client, topic, acks.code, compression)) {
            if (isNew) {
                say("Created topic " + topic + " with " + Amounts.count(producer.partitions(), "partition")
                        + ", because it did not exist");
            }
            KeyPlacement placement = new KeyPlacement(client, producer, topic, partitioning, this::showSearch);
            TopicCheck topicCheck = new TopicCheck(placement, input, () -> retention(client, producer), this::warn);
            boolean complete;
            try (SubjectCheck subjectCheck = new SubjectCheck(topic, () -> registry.find(cluster), this::warn)) {
                complete = source.write(producer, (record, line) -> {
                    subjectCheck.check(record, line);
                    topicCheck.check(record, line);
                    List<NewRecord> placed = placement.place(record);
                    if (keySubject != null && record.key() != null && record.value() == null) {
                        placed = new ArrayList<>(placed);
                        placed.addAll(placement.placeOlder(
                                record, encodings.get("key").inOlderVersions(keyJson)));
                    }
                    copies += placed.size() - 1;
                    return placed;
                });
            }
            if (aborted > 0) {
                warn("skipped " + Amounts.count(aborted, "record") + " of aborted transactions");
            }
            if (complete) {
                say("Wrote " + Amounts.count(producer.acknowledged(), "record") + " to " + topic
                        + (copies == 0
                                ? ""
                                : ", including " + Amounts.count(copies, "tombstone")
                                        + " for keys that are in other partitions"
                                        + (keySubject == null ? "" : " or schema versions") + " too"));
            }
        }
    }

    private TimeRetention retention(KafkaClient client, Producer producer) {
        // The question shares the producer's connections.
        producer.flush();
        return TimeRetention.of(client, topic);
    }

    private void showSearch(int percent) {
        long now = System.nanoTime();
        if (progressNanos == null) {
            progressNanos = now;
        } else if (now - progressNanos >= PROGRESS_NANOS) {
            progressNanos = now;
            say("Searching " + topic + " for the partitions that hold each key: " + percent + "%");
        }
    }

    private LineWriter.Parser checking(LineReader lines, Placer placer) {
        return new LineWriter.Parser() {
            private boolean watchesForFragments = !encode && input.splitsJson();

            @Override
            public byte[] complete(byte[] line) throws IOException {
                return input.complete(line, lines, encode);
            }

            @Override
            public List<NewRecord> records(byte[] text, long line) {
                NewRecord record = parse(text, line);
                if (record == null) {
                    aborted += TextLines.isBlank(text) ? 0 : 1;
                    return List.of();
                }
                if (watchesForFragments && record.value() != null && JsonLines.isUnfinished(record.value())) {
                    watchesForFragments = false;
                    warn(
                            "line " + line
                                    + " starts JSON that it does not finish, but each line becomes a record of its own;"
                                    + " write the input as one record with --whole, or put each document on one line with `jq -c .`");
                }
                return placer.place(record, line);
            }
        };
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
        NewRecord record = encode && TextLines.isBlank(line) ? null : input.record(line, number, encodings.keySet());
        keyJson = record == null ? null : record.key();
        for (Encoding encoding : encodings.values()) {
            record = record == null ? null : encoding.encode(record, number);
        }
        return record;
    }
}
