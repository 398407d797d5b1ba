package io.flotilla.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Installation;
import io.flotilla.bench.cluster.OwnProcesses;
import io.flotilla.bench.cluster.Programs;
import io.flotilla.bench.cluster.PropertiesEditor;
import io.flotilla.bench.cluster.Security;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Step;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.mixed.Listeners;
import io.flotilla.bench.report.Machine;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** What a benchmark works with from its start to its end. Closing it ends every process that it started. */
final class Session implements AutoCloseable {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    /** Exit code of a program that was ended by Ctrl-C. */
    private static final int INTERRUPTED = 130;

    /** A deleted topic frees its disk space before the next workload. */
    private static final String QUICK_DELETION = "log.segment.delete.delay.ms=1000\n";

    private static final String LARGE_HEAP = "2g";

    private final Installation installation;
    private final OwnProcesses processes;
    private final Programs programs;
    private final String heap;
    private final double scale;
    private final boolean smoke;
    private final String otherProperties;
    private final int otherAcls;
    private final PrintWriter progress;
    private final Machine machine;

    /** What a benchmark does; returns its exit code. */
    @FunctionalInterface
    interface Benchmark {
        int run(Session session) throws IOException;
    }

    private Session(CommonOptions options, PrintWriter progress) throws IOException {
        this.installation = Installation.ofThisProgram(options.other(), options.otherOptions());
        this.heap = options.heap();
        this.scale = options.scale();
        this.smoke = options.smoke();
        this.otherProperties = options.otherProperties();
        this.otherAcls = options.otherAcls();
        this.progress = progress;
        this.processes = OwnProcesses.in(options.data());
        this.programs = new Programs(
                installation, processes, Security.create(processes.directory(), options.secure()), options.pinning());
        this.machine = Machine.here(processes.directory(), installation.home());
    }

    /** Runs a benchmark and returns its exit code. What fails because this program is being ended is no failure of its own. */
    static int run(CommonOptions options, PrintWriter progress, Benchmark benchmark) throws IOException {
        try (Session session = new Session(options, progress)) {
            try {
                return benchmark.run(session);
            } catch (CommandException e) {
                if (session.ending()) {
                    return INTERRUPTED;
                }
                throw e;
            }
        }
    }

    Installation installation() {
        return installation;
    }

    Programs programs() {
        return programs;
    }

    Machine machine() {
        return machine;
    }

    /** For files that are gone at the end. */
    Path directory() {
        return processes.directory();
    }

    /** Whether this program is being ended from outside. */
    boolean ending() {
        return processes.ending();
    }

    BenchCluster start(SystemUnderTest system) throws IOException {
        return start(system, "");
    }

    /** @param moreProperties as {@link BenchCluster#start} takes them */
    BenchCluster start(SystemUnderTest system, String moreProperties) throws IOException {
        return start(system, moreProperties, false);
    }

    /** @param modelled whether the brokers run on modelled volumes and lines */
    BenchCluster start(SystemUnderTest system, String moreProperties, boolean modelled) throws IOException {
        programs.fillMemory();
        return start(system, programs, heap, moreProperties, modelled);
    }

    /** Starts a further cluster, and leaves the page cache to the one that runs. */
    BenchCluster startBeside(SystemUnderTest system, String moreProperties) throws IOException {
        return start(system, programs, heap, moreProperties, false);
    }

    /** Starts the kind of cluster that these workloads share. */
    BenchCluster start(SystemUnderTest system, List<Workload> workloads) throws IOException {
        Workload.Cluster kind = workloads.get(0).cluster();
        if (!smoke
                && (kind == Workload.Cluster.WARM
                        || kind == Workload.Cluster.ENCRYPTED
                        || kind == Workload.Cluster.TRANSACTIONAL
                        || kind == Workload.Cluster.SHARED
                        || kind == Workload.Cluster.SECURED)) {
            programs.fillMemory();
        }
        if (workloads.contains(Workload.QUIET_WAIT)) {
            String more = QUICK_DELETION + (system == SystemUnderTest.FLOTILLA_OTHER ? otherProperties : "");
            PropertiesEditor editor =
                    (id, properties, sparePorts) -> Listeners.addTo(system, programs.security(), properties, sparePorts)
                            + more.replace("{broker}", Integer.toString(id));
            return BenchCluster.start(system, programs, heap, editor, false);
        }
        return switch (kind) {
            case WARM, TRANSACTIONAL, SHARED -> start(system, programs, heap, QUICK_DELETION, false);
            case MODELLED -> start(system, programs.secured(false), heap, QUICK_DELETION, true);
            case ENCRYPTED -> start(system, programs.secured(true), heap, QUICK_DELETION, false);
            case SECURED -> start(system, programs.secured(true), heap, "", false);
            case EMPTY -> start(system, programs, heap, "", false);
            case LARGE -> start(system, programs, LARGE_HEAP, "", false);
        };
    }

    private BenchCluster start(
            SystemUnderTest system, Programs programs, String heap, String moreProperties, boolean modelled)
            throws IOException {
        boolean isOther = system == SystemUnderTest.FLOTILLA_OTHER;
        String properties = moreProperties + (isOther ? otherProperties : "");
        BenchCluster cluster = BenchCluster.start(system, programs, heap, properties, modelled);
        cluster.createAcls(isOther ? otherAcls : 0);
        return cluster;
    }

    Target target(BenchCluster cluster) {
        return target(cluster, () -> {});
    }

    Target target(BenchCluster cluster, Target.Begin onMeasured) {
        return new Target(cluster, cluster.programs(), scale, smoke, new Step(note -> {}, 0), onMeasured);
    }

    Target target(BenchCluster cluster, Step step, Target.Begin onMeasured) {
        return new Target(cluster, cluster.programs(), scale, smoke, step, onMeasured);
    }

    /** Tells the user how far it is. */
    void progress(String format, Object... arguments) {
        progress.println(LocalTime.now().format(TIME) + "  " + String.format(format, arguments));
        progress.flush();
    }

    /** Writes records and maps as JSON. */
    static void writeJson(Path file, Object value) throws IOException {
        if (file.toAbsolutePath().getParent() != null) {
            Files.createDirectories(file.toAbsolutePath().getParent());
        }
        ObjectMapper mapper = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
        Files.writeString(file, mapper.writeValueAsString(value) + "\n");
    }

    @Override
    public void close() {
        processes.close();
    }
}
