package io.flotilla.bench;

import io.flotilla.bench.cluster.Installation;
import io.flotilla.bench.cluster.Pinning;
import io.flotilla.bench.cluster.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What all benchmarks let a user choose. */
final class CommonOptions {
    private static final double LEAST_SCALE = 0.01;
    private static final double MOST_SCALE = 10;
    private static final int MAX_ACLS = 50_000;
    private static final String CPU_LIST = "\\d{1,4}(-\\d{1,4})?(,\\d{1,4}(-\\d{1,4})?)*";
    private static final double BYTES_PER_GB = 1e9;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--systems",
            paramLabel = "LIST",
            description =
                    "Comma-separated systems to measure: flotilla, flotilla-write-caching, flotilla-other, kafka, kafka-fsync,"
                            + " bare-durable"
                            + " (default: flotilla,kafka for a comparison, to which the standard plan adds kafka-fsync and"
                            + " flotilla-write-caching for three workloads; otherwise flotilla).")
    private String systems;

    @Option(
            names = "--other",
            paramLabel = "DIR",
            description =
                    "Where flotilla-other is: another version's distribution, or its checkout once it is built (default: this"
                            + " one, with --other-options). Without --systems, the standard plan runs partitions_10k on it.")
    private Path other;

    @Option(
            names = "--other-options",
            paramLabel = "OPTIONS",
            description = "What flotilla-other gets in FLOTILLA_OPTS, so that options of the JVM can be compared.")
    private String otherOptions;

    @Option(
            names = "--other-set",
            paramLabel = "NAME=VALUE",
            description = "A property that only flotilla-other gets, to measure what it costs; repeatable.")
    private Map<String, String> otherProperties = new LinkedHashMap<>();

    @Option(
            names = "--other-acls",
            paramLabel = "N",
            description = "Unrelated ACLs that only flotilla-other gets, 0 to 50000; needs --secure.")
    private int otherAcls;

    @Option(names = "--secure", description = "Use SASL_SSL with PLAIN, also between brokers, and ACLs.")
    private boolean secure;

    @Option(
            names = "--broker-cpus",
            paramLabel = "LIST",
            description = "Pin the brokers to these CPUs, such as 0-5; needs --load-cpus and taskset.")
    private String brokerCpus = "";

    @Option(names = "--load-cpus", paramLabel = "LIST", description = "Pin the load to these CPUs, such as 6,7.")
    private String loadCpus = "";

    @Option(
            names = "--scale",
            paramLabel = "S",
            description = "Multiplies how much is sent, 0.01 to 10; 1 is the full size (default: ${DEFAULT-VALUE}).")
    private double scale = 0.5;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of each broker (default: ${DEFAULT-VALUE}).")
    private String heap = "1g";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Where brokers keep their data meanwhile; the disk that is measured (default: the system's place for"
                            + " temporary files).")
    private Path data;

    @Option(
            names = "--docs",
            paramLabel = "FILE",
            description = "The page to write the results to; pictures and raw figures go beside it (default:"
                    + " docs/internals/benchmarks.md of the checkout).")
    private Path docs;

    @Option(names = "--no-docs", description = "Print only.")
    private boolean noDocs;

    private boolean smoke;
    private boolean standardPlan;

    /** What a comparison adds to these options; call it before {@link #check}. */
    void forComparison(boolean standardPlan, boolean smoke) {
        this.standardPlan = standardPlan;
        this.smoke = smoke;
    }

    boolean smoke() {
        return smoke;
    }

    /** Refuses what is wrong, before anything is started. */
    void check() {
        systems(SystemUnderTest.FLOTILLA.option());
        scale();
        heap();
        data();
        other();
        pinning();
        if (otherAcls < 0 || otherAcls > MAX_ACLS || otherAcls > 0 && !secure) {
            throw refuse("--other-acls " + otherAcls + ": must be 0 to " + MAX_ACLS + ", and needs --secure");
        }
        if (secure && systems(SystemUnderTest.FLOTILLA.option()).stream().anyMatch(SystemUnderTest::isStandIn)) {
            throw refuse("--secure: bare-durable speaks only plaintext; remove it from --systems");
        }
        if (noDocs && docs != null) {
            throw refuse("--docs and --no-docs exclude each other");
        }
        if (docs != null && !isWritable(docs)) {
            throw refuse("--docs " + docs + ": must be a file that can be written");
        }
    }

    /** Whether a file can be written, or made with the directories it is in: to know before all is measured, not after. */
    static boolean isWritable(Path file) {
        Path existing = file.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        boolean itself = existing.equals(file.toAbsolutePath());
        return Files.isDirectory(existing) != itself && Files.isWritable(existing);
    }

    boolean writesDocs() {
        return !noDocs && (docs != null || !smoke);
    }

    /** @param unsaid whom to measure when the user has not said it */
    List<SystemUnderTest> systems(String unsaid) {
        return list("--systems", systems == null ? unsaid : systems, SystemUnderTest::named, SystemUnderTest.names());
    }

    double scale() {
        if (!(scale >= LEAST_SCALE && scale <= MOST_SCALE)) {
            throw refuse("--scale " + scale + ": must be 0.01 to 10");
        }
        return smoke ? LEAST_SCALE : scale;
    }

    String heap() {
        if (!heap.matches("[1-9][0-9]{0,4}[mg]")) {
            throw refuse("--heap " + heap + ": must be a number and m or g, such as 1g");
        }
        return heap;
    }

    Pinning pinning() {
        boolean pinned = !brokerCpus.isEmpty() || !loadCpus.isEmpty();
        if (pinned && !(brokerCpus.matches(CPU_LIST) && loadCpus.matches(CPU_LIST))) {
            throw refuse("--broker-cpus and --load-cpus go together, and each takes CPU numbers such as 0 or 0-3,6");
        }
        return new Pinning(brokerCpus, loadCpus);
    }

    /** The systems that the standard plan adds, unless the user has named systems. */
    List<SystemUnderTest> references() {
        if (systems != null) {
            return List.of();
        }
        List<SystemUnderTest> references =
                new ArrayList<>(List.of(SystemUnderTest.KAFKA_FSYNC, SystemUnderTest.FLOTILLA_WRITE_CACHING));
        if (other != null) {
            references.add(SystemUnderTest.FLOTILLA_OTHER);
        }
        return references;
    }

    /** The parent of the temporary directory; null for the system's own place. */
    Path data() {
        if (data != null && !Files.isDirectory(data)) {
            throw refuse("--data " + data + ": must be a directory that exists");
        }
        return data;
    }

    /** Refuses a disk that brokers may fill up. */
    void requireFree(double gb) throws IOException {
        Path place = data == null ? Path.of(System.getProperty("java.io.tmpdir")) : data;
        double free = Files.getFileStore(place).getUsableSpace() / BYTES_PER_GB;
        if (free < gb) {
            throw refuse(
                    "%.0f GB are free in %s, and brokers may need %.0f; choose another --data, a smaller --scale or fewer workloads"
                            .formatted(free, place, gb));
        }
    }

    /** Where the other version of Flotilla is; null if it is this one, or not measured. */
    Path other() {
        boolean wanted = systems(SystemUnderTest.FLOTILLA.option()).contains(SystemUnderTest.FLOTILLA_OTHER)
                || (standardPlan && references().contains(SystemUnderTest.FLOTILLA_OTHER));
        if (wanted != (other != null || otherOptions != null || !otherProperties.isEmpty() || otherAcls > 0)) {
            throw refuse(
                    "--systems flotilla-other goes together with --other or --other-options, --other-set or --other-acls");
        }
        if (other != null && !Files.isExecutable(Installation.script(other))) {
            throw refuse("--other " + other + ": must be a directory with a bin/flotilla");
        }
        return other;
    }

    /** For the JVMs of the other version of Flotilla; may be empty. */
    String otherOptions() {
        return otherOptions == null ? "" : otherOptions;
    }

    /** Lines for the {@code server.properties} of the other version of Flotilla. */
    String otherProperties() {
        return otherSettings("%s=%s\n");
    }

    private String otherSettings(String format) {
        StringBuilder text = new StringBuilder();
        otherProperties.forEach((name, value) -> text.append(format.formatted(name, value)));
        return text.toString();
    }

    int otherAcls() {
        return otherAcls;
    }

    boolean secure() {
        return secure;
    }

    /** The page to write; empty for none. */
    Optional<Path> docs(Path home) {
        if (!writesDocs()) {
            return Optional.empty();
        }
        return Optional.of(docs == null ? home.resolve("docs/internals/benchmarks.md") : docs);
    }

    /** Names with commas between, each once, in the user's order. */
    <T> List<T> list(String option, String names, Function<String, Optional<T>> byName, String all) {
        Set<T> chosen = new LinkedHashSet<>();
        for (String name : names.split(",", -1)) {
            chosen.add(byName.apply(name.strip())
                    .orElseThrow(() -> refuse(option + ": there is no '" + name.strip() + "'; there are " + all)));
        }
        return new ArrayList<>(chosen);
    }

    ParameterException refuse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** As on the command line, for who wants to repeat it. */
    String text() {
        String whom = systems == null ? "" : "--systems " + systems + " ";
        String whose = (other == null ? "" : "--other DIR ")
                + (otherOptions == null ? "" : "--other-options '" + otherOptions + "' ")
                + otherSettings("--other-set %s=%s ")
                + (otherAcls == 0 ? "" : "--other-acls " + otherAcls + " ");
        String where = brokerCpus.isEmpty() ? "" : "--broker-cpus " + brokerCpus + " --load-cpus " + loadCpus + " ";
        return whom + whose + where + (secure ? "--secure " : "") + (smoke ? "--smoke" : "--scale " + scale)
                + " --heap " + heap;
    }
}
