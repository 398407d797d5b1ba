package io.flotilla.itests.chaos;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Site;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives real brokers the disks and links of a cloud, scaled down. {@code slowdisk.c} is preloaded into each broker, and
 * {@code slowlink.c} listens at its address. Nothing is slow until a speed is set.
 */
public final class SlowMachines implements AutoCloseable {
    private static final String SOURCES = "src/test/resources/slow/";
    private static final String LIBRARY = "slowdisk.so";
    private static final int CONTROL_BYTES = 4096;

    /** Overrides the command line. With leak detection, the processors would be the bottleneck instead of the disks. */
    private static final String NO_LEAK_DETECTION = "_JAVA_OPTIONS=-Dio.netty.leakDetection.level=disabled";

    // Positions in the two programs' `struct control`.
    private static final int LATENCY_MICROS = 0;
    private static final int BYTES_PER_SECOND = 1;
    private static final int BYTES_WRITTEN = 2;
    private static final int BYTES_READ = 3;
    private static final int CACHE_SECONDS = 4;
    private static final int ROUND_TRIPS_BY_SOURCE = 2;

    private record Machine(Site site, LongBuffer disk, LongBuffer link, Process proxy) {}

    private final List<Machine> machines = new ArrayList<>();
    private final int innerPort;

    /**
     * Compiles the programs into the cluster's directory, and starts the proxies.
     *
     * @param sites with the same port, and addresses that differ only in their last number: the broker's id
     * @param innerPort where each broker listens behind its proxy
     */
    public SlowMachines(List<Site> sites, int innerPort, Path directory) throws IOException {
        this.innerPort = innerPort;
        compileLibrary(directory);
        String proxy = directory.resolve("slowlink").toString();
        Command.of("gcc", "-O1", "-o", proxy, SOURCES + "slowlink.c", "-lpthread")
                .run()
                .orFail();
        for (Site site : sites) {
            int id = machines.size() + 1;
            Path link = directory.resolve("link-" + id);
            machines.add(new Machine(
                    withLibrary(site.withVariables(NO_LEAK_DETECTION), id, directory),
                    control(diskFile(directory, id)),
                    control(link),
                    new ProcessBuilder(at(site, proxy, site.host(), site.port(), innerPort, link))
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start()));
        }
    }

    /** Skips the test unless this machine can run the programs. */
    public static void assumeWorks() {
        assumeTrue(
                System.getProperty("os.name").equals("Linux")
                        && Command.of("gcc", "--version").works(),
                "slow disks and links need Linux and gcc");
    }

    /** Returns a broker's site with a slow disk of a fixed speed, and without a proxy. The directory is the cluster's. */
    public static Site withSlowDisk(Site site, int broker, Path directory, long bytesPerSecond, Duration latency)
            throws IOException {
        compileLibrary(directory);
        set(control(diskFile(directory, broker)), bytesPerSecond, latency);
        return withLibrary(site, broker, directory);
    }

    private static void compileLibrary(Path directory) {
        String library = directory.resolve(LIBRARY).toString();
        Command.of("gcc", "-O1", "-shared", "-fPIC", "-o", library, SOURCES + "slowdisk.c", "-ldl", "-lpthread")
                .run()
                .orFail();
    }

    private static Path diskFile(Path directory, int broker) {
        return directory.resolve("disk-" + broker);
    }

    private static Site withLibrary(Site site, int broker, Path directory) {
        return site.withVariables(
                "LD_PRELOAD=" + directory.resolve(LIBRARY),
                "SLOWDISK_DIR=" + ProcessCluster.data(directory, broker),
                "SLOWDISK_CONTROL=" + diskFile(directory, broker));
    }

    private static List<String> at(Site site, Object... words) {
        return Stream.concat(site.prefix().stream(), Stream.of(words).map(Object::toString))
                .toList();
    }

    private static LongBuffer control(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, READ, WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }

    public List<Site> sites() {
        return machines.stream().map(Machine::site).toList();
    }

    /** Returns the broker properties that send peers and clients through the proxies. */
    public Map<String, String> listeners() {
        Site first = machines.get(0).site();
        String host = "PLAINTEXT://" + first.host().replaceFirst("\\d+$", ProcessCluster.ID) + ":";
        return Map.of("listeners", host + innerPort, "advertised.listeners", host + first.port());
    }

    /** The latency applies to each sync, and to each read that misses the page cache. */
    public void setDisk(int broker, long bytesPerSecond, Duration latency) {
        set(machines.get(broker - 1).disk(), bytesPerSecond, latency);
    }

    /** Has the page caches keep data only for so long. Until this is called, no read waits for a disk. */
    void limitPageCaches(Duration age) {
        machines.forEach(machine -> machine.disk().put(CACHE_SECONDS, age.toSeconds()));
    }

    /** Applies to the connections that the broker accepts. */
    public void setLink(int broker, long bytesPerSecond, Duration roundTrip) {
        set(machines.get(broker - 1).link(), bytesPerSecond, roundTrip);
    }

    /** Adds a round trip to the connections that the broker accepts from one address. */
    void setDistance(int broker, String from, Duration roundTrip) {
        int source = Integer.parseInt(from.substring(from.lastIndexOf('.') + 1));
        machines.get(broker - 1).link().put(ROUND_TRIPS_BY_SOURCE + source, roundTrip.toNanos() / 1000);
    }

    private static void set(LongBuffer control, long bytesPerSecond, Duration latency) {
        control.put(BYTES_PER_SECOND, bytesPerSecond).put(LATENCY_MICROS, latency.toNanos() / 1000);
    }

    /** Returns the bytes that all disks have synced so far. */
    public long bytesWritten() {
        return sumOfDisks(BYTES_WRITTEN);
    }

    /** Returns the bytes of all reads that had to wait for a disk. */
    long bytesRead() {
        return sumOfDisks(BYTES_READ);
    }

    private long sumOfDisks(int counter) {
        return machines.stream()
                .mapToLong(machine -> machine.disk().get(counter))
                .sum();
    }

    @Override
    public void close() {
        machines.forEach(machine -> machine.proxy().destroyForcibly());
    }
}
