package io.flotilla.bench.cluster;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Gives each broker a cloud volume and a distance to its peers, with the integration tests' {@code slowdisk.c} and {@code slowlink.c}.
 * Nothing is slow until a speed is set, and a speed of 0 means no limit. Not thread-safe.
 */
@NullMarked
public final class ModelledHardware {
    private static final String SOURCES = "itests/src/test/resources/slow";
    private static final int COMPILE_SECONDS = 60;
    private static final int CONTROL_BYTES = 4096;

    // Positions in both programs' `struct control`.
    private static final int LATENCY_MICROS = 0;
    private static final int BYTES_PER_SECOND = 1;

    // Only in the volume's.
    private static final int IOPS = 5;
    private static final int STALLED_UNTIL_NANOS = 6;

    private final Programs programs;
    private final Path directory;
    private final String library;
    private final String proxy;
    private final List<LongBuffer> volumes = new ArrayList<>();
    private final List<LongBuffer> links = new ArrayList<>();
    private final List<Process> proxies = new ArrayList<>();

    ModelledHardware(Programs programs, Path directory) throws IOException {
        this.programs = programs;
        this.directory = directory;
        this.library = compile("slowdisk", "-shared", "-fPIC", "-ldl");
        this.proxy = compile("slowlink");
    }

    private String compile(String name, Object... options) throws IOException {
        Path source = programs.installation().home().resolve(SOURCES).resolve(name + ".c");
        String output = directory.resolve(name).toString();
        List<String> command = new ArrayList<>(List.of("gcc", "-O1", "-o", output, source.toString(), "-lpthread"));
        programs.run("gcc", command, COMPILE_SECONDS, options);
        return output;
    }

    /** Creates a broker's volume, and starts the proxy in front of its port for peers. */
    void add(int id, int proxyPort, int peerPort) throws IOException {
        Path link = directory.resolve("link-" + id);
        volumes.add(map(volume(id)));
        links.add(map(link));
        ProcessBuilder builder = new ProcessBuilder(
                proxy, "127.0.0.1", Integer.toString(proxyPort), Integer.toString(peerPort), link.toString());
        proxies.add(programs.processes().start(builder.redirectError(ProcessBuilder.Redirect.INHERIT)));
    }

    /** The variables that put a broker's data on its volume. */
    Map<String, String> environment(int id, Path data) {
        return Map.of(
                "LD_PRELOAD",
                library,
                "SLOWDISK_DIR",
                data.toString(),
                "SLOWDISK_CONTROL",
                volume(id).toString());
    }

    public void setVolumes(long bytesPerSecond, int iops, Duration sync) {
        volumes.forEach(control -> control.put(IOPS, iops));
        set(volumes, bytesPerSecond, sync);
    }

    /** Makes a broker's volume hold its writes and syncs for so long, and returns at once. Any thread may call it. */
    public void stallVolume(int id, Duration duration) {
        // On Linux, System.nanoTime reads the clock that the volume reads.
        volumes.get(id - 1).put(STALLED_UNTIL_NANOS, System.nanoTime() + duration.toNanos());
    }

    /** The bandwidth is that into each broker. */
    public void setLinks(long bytesPerSecond, Duration roundTrip) {
        set(links, bytesPerSecond, roundTrip);
    }

    public void removeLimits() {
        setVolumes(0, 0, Duration.ZERO);
        setLinks(0, Duration.ZERO);
    }

    void close() {
        proxies.forEach(Process::destroyForcibly);
    }

    private Path volume(int id) {
        return directory.resolve("volume-" + id);
    }

    private static void set(List<LongBuffer> controls, long bytesPerSecond, Duration latency) {
        for (LongBuffer control : controls) {
            control.put(BYTES_PER_SECOND, bytesPerSecond).put(LATENCY_MICROS, latency.toNanos() / 1_000);
        }
    }

    private static LongBuffer map(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }
}
