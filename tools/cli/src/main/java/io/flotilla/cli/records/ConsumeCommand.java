package io.flotilla.cli.records;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.DurationArgument;
import io.flotilla.cli.options.RegistryOptions;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.TopicSelection;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.PatientOutput;
import io.flotilla.cli.output.Terminal;
import io.flotilla.cli.output.TerminalWriter;
import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupMember;
import io.flotilla.client.groups.GroupReader;
import io.flotilla.client.groups.ShareMember;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.records.LastRecords;
import io.flotilla.client.records.Outcome;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.schemas.RegistryDecoder;
import io.flotilla.console.search.Search;
import io.flotilla.schemas.client.RecordDecoder;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.text.Amounts;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla consume}. */
@Command(
        name = "consume",
        description = {
            "Print the records of topics: those to come, unless told where to begin. Ends with Ctrl-C, or as asked.",
            "With --group, as a member of a consumer group: from where the group stopped, and committing offsets.",
            "With --share, as a member of a share group, which accepts each record once it is printed.",
            "While no cluster answers it waits, and says so."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all records that were asked for",
            "1:failed, or fewer than --max-messages before --timeout-ms was over",
            "2:wrong usage"
        })
public final class ConsumeCommand implements Runnable {
    private static final int MAX_RACK_LENGTH = 255;
    private static final long STOP_PATIENCE_MS = 3_000;

    private final OutputStream stdout;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RegistryOptions registry;

    @Mixin
    private TopicSelection selection;

    @Option(
            names = "--from-beginning",
            description = "Begin with the oldest record; in a group, where it has no offset yet.")
    private boolean fromBeginning;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "Likewise, with the first record of this time or later: " + TimeArgument.FORMS + ".")
    private Instant fromTime;

    @Option(names = "--last", paramLabel = "N", description = "Likewise, with the last N records of each partition.")
    private Long last;

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition.")
    private Integer partition;

    @Option(names = "--offset", paramLabel = "N", description = "Begin at this offset; needs --partition.")
    private Long offset;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "ID",
            description = "Join this consumer group.")
    private String group;

    @Option(
            names = "--share",
            paramLabel = "ID",
            description =
                    "Join this share group. A new one starts at the end, unless `group seek` or `group alter` says otherwise.")
    private String share;

    @Option(
            names = {"--isolation", "--isolation-level"},
            paramLabel = "LEVEL",
            description = {
                "read_committed skips aborted transactions and waits for open ones; read_uncommitted prints their records.",
                "(default: read_committed)"
            })
    private Isolation isolation = Isolation.READ_COMMITTED;

    @Option(
            names = "--rack",
            paramLabel = "RACK",
            description = "Read from the replicas in this rack, as a consumer with client.rack does.")
    private String rack = "";

    @Option(
            names = {"-n", "--max-messages"},
            paramLabel = "N",
            description = "End after so many records.")
    private Long maxMessages;

    @Option(
            names = {"-e", "--until-end"},
            description =
                    "End after the records that exist now. Without --last, wait 75 s or --timeout-ms for open transactions among them, and then fail.")
    private boolean untilEnd;

    @Mixin
    private ScanOptions scanOptions;

    @Option(
            names = "--timeout-ms",
            converter = DurationArgument.LongMillis.class,
            paramLabel = "MS",
            description = "End when no record came for so long.")
    private Long timeoutMs;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "PATTERN",
            defaultValue = "%s\\n",
            description = {"How to print a record: " + RecordFormat.LETTERS + ".", "(default: %%s\\n)"})
    private String pattern;

    @Option(names = "--json", description = "Print each record as a line of JSON, which `produce --json` reads.")
    private boolean json;

    @Option(
            names = "--header-map",
            description =
                    "With --json, add the field headerMap: the headers as an object of texts. Of equal names the last wins.")
    private boolean headerMap;

    @Option(
            names = "--decode",
            description =
                    "Print keys and values that name a schema as JSON. What fails is printed as hex, with a warning.")
    private boolean decode;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "With --decode or a search, the registry's context that has the schemas.")
    private String context = ".";

    @Mixin
    private TypeOptions types;

    private List<String> topics;
    private RecordFormat.Part format;

    /** Of the record that is being printed; known only with --json. */
    private Outcome outcome = Outcome.COMMITTED;

    /** Null unless a search or an end time chooses the records. */
    private Scan scan;

    /** Null until a scan begins. */
    private ScanProgress progress;

    private boolean reachedEnd;
    private OutputStream out;
    private volatile boolean stopping;
    private boolean waiting;
    private long printed;
    private long lastPrinted;

    public ConsumeCommand(OutputStream stdout) {
        this.stdout = stdout;
    }

    @Override
    public void run() {
        checkUsage();
        CountDownLatch done = new CountDownLatch(1);
        Thread onInterrupt = new Thread(() -> stopAndWait(done), "interrupted");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        lastPrinted = System.nanoTime();
        try (KafkaClient client = cluster.connect(this::waitOn)) {
            topics = selection.resolve(client);
            if (group != null) {
                GroupMember member = new GroupMember(
                        client, group, topics, isolation, partitions -> starts(client, partitions), this::warn);
                member.preferRack(rack);
                readInGroup(member);
            } else if (share != null) {
                if (json) {
                    warn("a share group's aborted records are not marked, so `produce --json` makes them valid;"
                            + " the group setting share.isolation.level=read_committed skips them");
                }
                readInGroup(new ShareMember(client, share, topics, this::wanted, this::warn));
            } else {
                readAlone(client);
            }
        } catch (ClientException e) {
            if (!stopping) {
                throw e.needing(Operation.READ);
            }
        } finally {
            done.countDown();
            if (!stopping) {
                Runtime.getRuntime().removeShutdownHook(onInterrupt);
            }
        }
        if (!stopping && !reachedEnd && maxMessages != null && printed < maxMessages) {
            throw new CommandException("only " + printed + " of " + Amounts.count(maxMessages, "record")
                    + " came before --timeout-ms was over");
        }
    }

    /** Ctrl-C: lets the reading end where it is, so that offsets are committed and the group is left. */
    private void stopAndWait(CountDownLatch done) {
        stopping = true;
        try {
            done.await(STOP_PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkUsage() {
        Usage usage = new Usage(spec);
        usage.requireAtMostOne("--group", "--share");
        usage.require(
                share == null
                        || usage.given(
                                        "--from-beginning",
                                        "--from-time",
                                        "--last",
                                        "--partition",
                                        "--until-end",
                                        "--isolation")
                                == 0,
                "A share group decides what its members read. Set that with `flotilla group seek` and `flotilla group alter`.");
        usage.require(
                share == null || rack.isEmpty(),
                "--share and --rack exclude each other: a share group reads from the leaders");
        usage.require(rack.length() <= MAX_RACK_LENGTH, "--rack must have at most " + MAX_RACK_LENGTH + " characters");
        usage.require(offset == null || partition != null, "--offset needs --partition");
        usage.requireAtMostOne("--offset", "--from-beginning", "--from-time", "--last");
        usage.requireAtMostOne("--format", "--json");
        usage.require(
                group == null || partition == null, "--group and --partition exclude each other: the group assigns");
        usage.require(group == null || !untilEnd, "--group and --until-end exclude each other; use --timeout-ms");
        usage.require(offset == null || offset >= 0, "--offset must be 0 or more");
        usage.require(last == null || last > 0, "--last must be 1 or more");
        usage.require(maxMessages == null || maxMessages > 0, "--max-messages must be 1 or more");
        usage.require(timeoutMs == null || timeoutMs > 0, "--timeout-ms must be 1 or more");
        boolean startsAtEnd = last == null && start() instanceof Position.End;
        usage.require(!untilEnd || !startsAtEnd, "--until-end needs --from-beginning, --from-time, --last or --offset");
        Search search = scanOptions.search(usage);
        Instant until = scanOptions.untilTime();
        usage.require(
                until == null || !startsAtEnd || until.isAfter(Instant.now()),
                "--until-time in the past needs --from-beginning, --from-time, --last or --offset");
        usage.require(
                until == null || fromTime == null || fromTime.isBefore(until),
                "--from-time must be before --until-time");
        usage.require(
                decode || !search.isEmpty() || usage.given("--registry", "--context") == 0,
                "--registry and --context need --decode, --search or --field");
        usage.require(json || !headerMap, "--header-map needs --json");
        if (until != null || !search.isEmpty()) {
            TimeRange range = until == null ? null : new TimeRange(fromTime, until);
            scan = new Scan(search, types.before(new SearchDecoder(this::decoder, this::warn)), range, this::warn);
        }
        chooseFormat(usage);
    }

    private Decoder decoder() {
        return new RegistryDecoder(new RecordDecoder(registry.connect(cluster), SchemaLimits.DEFAULT), context);
    }

    private void chooseFormat(Usage usage) {
        Decoding decoding = decode || !types.isEmpty()
                ? new Decoding(types.before(decode ? decoder() : Decoder.NONE), this::warn)
                : null;
        try {
            UnaryOperator<RecordFormat.Part> shown =
                    TerminalWriter.isBehind(spec.commandLine().getOut()) ? RecordFormat::escaping : part -> part;
            format = json
                    ? shown.apply(
                            (from, record, to) -> RecordJson.write(from, record, outcome, decoding, headerMap, to))
                    : new RecordFormat(pattern, shown, decoding)::write;
        } catch (IllegalArgumentException e) {
            usage.require(false, "--format: " + e.getMessage());
        }
    }

    private Position start() {
        if (offset != null) {
            return new Position.Offset(offset);
        }
        if (fromTime != null) {
            return new Position.Time(fromTime);
        }
        return fromBeginning ? new Position.Start() : new Position.End();
    }

    private SortedMap<TopicPartition, Long> starts(KafkaClient client, List<TopicPartition> partitions) {
        return last == null
                ? new Offsets(client).at(partitions, start(), isolation)
                : lastBefore(client, ends(client, partitions));
    }

    private SortedMap<TopicPartition, Long> lastBefore(KafkaClient client, Map<TopicPartition, Long> ends) {
        return new LastRecords(client, isolation, this::warn, this::goOn).before(ends, last);
    }

    private Map<TopicPartition, Long> ends(KafkaClient client, List<TopicPartition> partitions) {
        return new Offsets(client).at(partitions, new Position.End(), isolation);
    }

    private long wanted() {
        return maxMessages == null ? Long.MAX_VALUE : maxMessages - printed;
    }

    private void readInGroup(GroupReader member) {
        try (member;
                PatientOutput patient = new PatientOutput(stdout, member::stayAlive)) {
            out = new BufferedOutputStream(patient);
            member.ensureJoined();
            lastPrinted = System.nanoTime();
            while (goOn()) {
                member.poll(printer());
                flush();
                answered();
            }
            // Not reached when writing failed: the next run prints again what may not have arrived.
            member.commit();
        }
    }

    /** Whether to wait for a cluster that does not answer, as for records that do not come. */
    private boolean waitOn(ClientException failure) {
        boolean wait = goOn();
        if (wait && !waiting) {
            waiting = true;
            warn(failure.getMessage() + "\nwaiting until that works; Ctrl-C ends this");
        }
        return wait;
    }

    private void answered() {
        if (waiting) {
            waiting = false;
            warn("that works now");
        }
    }

    private void warn(String message) {
        hideProgress();
        message.lines().forEach(line -> spec.commandLine().getErr().println("flotilla: " + line));
    }

    private void readAlone(KafkaClient client) {
        out = new BufferedOutputStream(stdout);
        Fetcher fetcher = new Fetcher(client, topics, isolation);
        fetcher.preferRack(rack);
        List<Integer> numbers = partition == null ? List.of() : List.of(partition);
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> new Topics(client).partitions(topic, numbers).stream())
                .toList();
        boolean needsEnds = untilEnd || last != null || scan != null;
        // Before the stable ends, so that records which arrive in between do not look held back.
        Map<TopicPartition, Long> written = needsEnds ? writtenEnds(client, partitions) : Map.of();
        Map<TopicPartition, Long> stable =
                needsEnds && isolation == Isolation.READ_COMMITTED ? ends(client, partitions) : written;
        // An export waits for open transactions, or it would lack the acknowledged records behind them.
        Map<TopicPartition, Long> ends = last == null ? written : stable;
        fetcher.assign(last == null ? starts(client, partitions) : lastBefore(client, ends));
        if (untilEnd) {
            fetcher.stopAt(ends);
        }
        HeldRecords held = new HeldRecords(stable, written);
        held.announce(this::warn);
        boolean awaitsHeld = untilEnd && last == null;
        if (scan != null) {
            progress =
                    new ScanProgress(showsProgress() ? spec.commandLine().getErr() : null, fetcher.positions(), ends);
        }
        lastPrinted = System.nanoTime();
        try (Scan running = scan) {
            for (boolean first = true; goOn(); first = false) {
                if (running != null && !untilEnd) {
                    // Records behind an open transaction may be older than --until-time, so it waits for them.
                    running.limit(fetcher, () -> writtenEnds(client, partitions));
                }
                if (fetcher.isDone()
                        || (awaitsHeld && timeoutMs == null && held.isStuck(fetcher.positions(), System.nanoTime()))) {
                    break;
                }
                poll(fetcher, first && offset != null);
            }
        } finally {
            hideProgress();
        }
        reachedEnd = fetcher.isDone();
        if (awaitsHeld && !stopping && wanted() > 0) {
            held.requireRead(fetcher.positions());
        }
    }

    private static Map<TopicPartition, Long> writtenEnds(KafkaClient client, List<TopicPartition> partitions) {
        return new Offsets(client).at(partitions, new Position.End(), Isolation.READ_UNCOMMITTED);
    }

    /** @param exact whether a missing offset is a failure, as the user's own is */
    private void poll(Fetcher fetcher, boolean exact) {
        if (exact) {
            fetcher.poll(printer(), this::warn);
        } else {
            fetcher.pollNearest(printer(), this::warn);
        }
        flush();
        answered();
        if (scan != null && progress.update(fetcher.positions(), printed)) {
            scan.reportMissingFields();
        }
    }

    /** The bar would erase a record that does not end its line. */
    private boolean showsProgress() {
        return Terminal.shows("stderr") && (json || pattern.endsWith("\\n") || !Terminal.shows("stdout"));
    }

    private void hideProgress() {
        if (progress != null) {
            progress.hide();
        }
    }

    private boolean printIfSelected(TopicPartition fromPartition, Record record) {
        if (scan.selects(fromPartition, record)) {
            if (TerminalWriter.isBehind(spec.commandLine().getOut())) {
                hideProgress();
            }
            return print(fromPartition, record);
        }
        if (progress.existed(fromPartition, record.offset())) {
            // --timeout-ms limits the wait for new matches. It must not cut off the search of existing records.
            lastPrinted = System.nanoTime();
        }
        return goOn();
    }

    private boolean goOn() {
        boolean timedOut =
                timeoutMs != null && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastPrinted) >= timeoutMs;
        return !stopping && !timedOut && (maxMessages == null || printed < maxMessages);
    }

    private Fetcher.RecordHandler printer() {
        Fetcher.RecordHandler plain = scan == null ? this::print : this::printIfSelected;
        Fetcher.OutcomeHandler marking = (from, record, itsOutcome) -> {
            outcome = itsOutcome;
            return plain.handle(from, record);
        };
        return json ? marking : plain;
    }

    private boolean print(TopicPartition fromPartition, Record record) {
        try {
            format.write(fromPartition, record, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        printed++;
        lastPrinted = System.nanoTime();
        return goOn();
    }

    private void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
