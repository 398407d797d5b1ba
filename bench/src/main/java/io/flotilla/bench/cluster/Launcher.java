package io.flotilla.bench.cluster;

import io.flotilla.cli.local.OwnSession;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The files, ports and command lines of one cluster's brokers, whose ids count from 1. Not thread-safe. */
@NullMarked
final class Launcher {
    static final int BROKERS = 3;

    private static final int OWN_PORTS = 4;
    private static final int LOG_LINES = 5;

    /** The default of {@code KAFKA_JVM_PERFORMANCE_OPTS} in Kafka's start script. */
    private static final List<String> KAFKA_JVM_OPTIONS = List.of(
            "-server",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-XX:MaxInlineLevel=15",
            "-Djava.awt.headless=true");

    private final SystemUnderTest system;
    private final Installation installation;
    private final Programs programs;
    private final String heap;
    private final Path directory;

    /** Three each for clients, for controllers or metrics, for peers, and for the proxies in front of those; then the spare ones. */
    private final List<Integer> ports = FreePorts.find((OWN_PORTS + PropertiesEditor.SPARE_PORTS) * BROKERS);

    private @Nullable ModelledHardware hardware;

    Launcher(SystemUnderTest system, Programs programs, String heap) throws IOException {
        this.system = system;
        this.installation = programs.installation();
        this.programs = programs;
        this.heap = heap;
        this.directory = Files.createTempDirectory(programs.directory(), system.option() + "-")
                .toRealPath();
    }

    /** Writes what the brokers need for their first start. */
    void prepare(PropertiesEditor editor, boolean modelled) throws IOException {
        hardware = modelled ? new ModelledHardware(programs, directory) : null;
        for (int id = 1; id <= BROKERS; id++) {
            String own = ServerProperties.of(system, id, clientPorts(), ports(1), data(id));
            if (hardware != null) {
                hardware.add(id, ports(3).get(id - 1), ports(2).get(id - 1));
                own = ServerProperties.behindProxies(system, own, id, ports(2), ports(3));
            }
            Files.writeString(
                    properties(id), editor.edit(id, programs.security().apply(system, own), sparePorts(id)));
            if (system.isKafka()) {
                programs.kafkaTool(
                        "kafka.tools.StorageTool",
                        60,
                        "format",
                        "-t",
                        ServerProperties.KAFKA_CLUSTER_ID,
                        "-c",
                        properties(id));
            }
        }
    }

    List<Integer> clientPorts() {
        return ports(0);
    }

    List<Integer> metricsPorts() {
        return system.isFlotilla() ? ports(1) : List.of();
    }

    List<Integer> sparePorts(int id) {
        int first = OWN_PORTS * BROKERS + (id - 1) * PropertiesEditor.SPARE_PORTS;
        return ports.subList(first, first + PropertiesEditor.SPARE_PORTS);
    }

    ModelledHardware hardware() {
        return Objects.requireNonNull(hardware, "this cluster runs on the real disk and network");
    }

    Process start(int id) throws IOException {
        List<String> command = new ArrayList<>(List.of(OwnSession.program()));
        command.addAll(programs.pinning().broker(command(id)));
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.put("FLOTILLA_HEAP", heap);
        environment.put("FLOTILLA_NO_BUILD", "1");
        // Brokers must not inherit this program's options, which the report does not show.
        environment.put("FLOTILLA_OPTS", system == SystemUnderTest.FLOTILLA_OTHER ? installation.otherOptions() : "");
        if (hardware != null) {
            environment.putAll(hardware.environment(id, data(id)));
        }
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log(id).toFile()));
        return programs.processes().start(builder);
    }

    String logTail(int id) throws IOException {
        List<String> lines = Files.readAllLines(log(id));
        return lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()).stream()
                .map(line -> "  " + line)
                .collect(Collectors.joining("\n"));
    }

    /** Ends the proxies and deletes all files. The brokers must have ended. */
    void delete() {
        if (hardware != null) {
            hardware.close();
        }
        try {
            OwnProcesses.deleteCluster(directory);
        } catch (IOException e) {
            throw new CommandException("could not delete " + directory + ": " + e);
        }
    }

    private List<String> command(int id) throws IOException {
        return switch (system) {
            case FLOTILLA, FLOTILLA_WRITE_CACHING, FLOTILLA_OTHER -> flotilla(id);
            case KAFKA, KAFKA_FSYNC -> kafka(id);
            case BARE_DURABLE -> programs.ownCommand(InstantBrokers.class, portList(), directory);
        };
    }

    private String portList() {
        return clientPorts().stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private List<String> flotilla(int id) {
        return List.of(
                Installation.script(installation.home(system)).toString(),
                "start",
                properties(id).toString());
    }

    private List<String> kafka(int id) throws IOException {
        List<String> options = new ArrayList<>(List.of("-Xms" + heap, "-Xmx" + heap));
        options.addAll(KAFKA_JVM_OPTIONS);
        List<String> command = programs.kafkaCommand(options, "kafka.Kafka");
        command.add(properties(id).toString());
        return command;
    }

    private Path properties(int id) {
        return directory.resolve("server-" + id + ".properties");
    }

    Path log(int id) {
        return directory.resolve("broker-" + id + ".log");
    }

    Path data(int id) {
        return directory.resolve("data-" + id);
    }

    private List<Integer> ports(int set) {
        return ports.subList(set * BROKERS, (set + 1) * BROKERS);
    }
}
