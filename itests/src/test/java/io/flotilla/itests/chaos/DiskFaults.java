package io.flotilla.itests.chaos;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** What can happen to disks. */
public final class DiskFaults {
    private static final int CHUNK = 1 << 16;
    private static final int MIN_SEGMENT_BYTES = 256;

    private DiskFaults() {}

    /** Gives a broker that was not started yet a disk of its own for its data, in memory. For use inside a {@link Sandbox}. */
    public static void mount(Path data, int megabytes) throws IOException {
        Files.createDirectories(data);
        Command.of("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "none", data.toString())
                .run()
                .orFail();
    }

    /** The first segment of each of a broker's partitions in which a bit may flip. Empty if the balancer has moved them all away. */
    public static List<Path> flippableSegments(Stage stage, int broker) {
        return files(stage.cluster().data(broker).toFile(), stage.topics() + "-\\d+")
                .flatMap(partition -> files(partition, ".*\\.log").limit(1))
                .filter(segment -> segment.length() >= MIN_SEGMENT_BYTES)
                .map(File::toPath)
                .toList();
    }

    /** Sorted by name, and empty if the broker has just deleted the directory. */
    private static Stream<File> files(File directory, String pattern) {
        return Stream.ofNullable(directory.listFiles((parent, name) -> name.matches(pattern)))
                .flatMap(Stream::of)
                .sorted();
    }

    /** Keeps the directory itself, which is a mount point. */
    static void deleteEntries(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            for (Path entry : entries) {
                TestDirectory.delete(entry);
            }
        }
    }

    /** Somebody fills a broker's disk to the last byte, and makes room again later. */
    record Fill(ProcessCluster cluster, int broker) implements Fault {
        @Override
        public String begin() throws IOException {
            byte[] chunk = new byte[CHUNK];
            try (OutputStream filler = Files.newOutputStream(filler())) {
                while (true) {
                    filler.write(chunk);
                }
            } catch (IOException e) {
                return "fill the disk of broker " + broker + " (" + e.getMessage() + ")";
            }
        }

        @Override
        public void end() throws IOException {
            Files.delete(filler());
        }

        private Path filler() {
            return cluster.data(broker).resolve("filler");
        }
    }

    /** A broker comes back with an empty disk: it has forgotten what it promised. */
    record Wipe(ProcessCluster cluster, int broker) implements Fault {
        @Override
        public String begin() throws Exception {
            cluster.kill(broker);
            deleteEntries(cluster.data(broker), "*");
            return "wipe the disk of broker " + broker;
        }

        @Override
        public void end() throws Exception {
            cluster.startBroker(broker);
            cluster.awaitReady();
        }
    }

    /**
     * A bit of a committed batch flips on a broker's disk, while it runs or while it is down for a moment.
     */
    record Flip(Stage stage, int broker, boolean whileDown) implements Fault {
        private static final int ATTEMPTS = 100;

        @Override
        public String begin() throws Exception {
            if (whileDown) {
                stage.cluster().kill(broker);
            }
            for (int attempt = 1; ; attempt++) {
                try {
                    return flip(anySegment());
                } catch (IOException e) {
                    // Retention, compaction or a move has taken the file.
                    if (attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        }

        private Path anySegment() throws IOException {
            List<Path> segments = flippableSegments(stage, broker);
            if (segments.isEmpty()) {
                throw new IOException("broker " + broker + " has no records of " + stage.topics());
            }
            return segments.get(stage.random().nextInt(segments.size()));
        }

        private String flip(Path file) throws IOException {
            Random random = stage.random();
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (channel.size() < MIN_SEGMENT_BYTES) {
                    throw new EOFException(file + " is too short");
                }
                long place = channel.size() / 8 + random.nextInt((int) (channel.size() / 4));
                ByteBuffer one = ByteBuffer.allocate(1);
                channel.read(one, place);
                one.put(0, (byte) (one.get(0) ^ 1 << random.nextInt(8))).flip();
                channel.write(one, place);
                return "flip a bit at " + place + " of " + file;
            }
        }

        @Override
        public void end() throws Exception {
            if (whileDown) {
                stage.cluster().startBroker(broker);
                stage.cluster().awaitReady();
            }
            stage.afterFlip().accept(broker);
        }
    }
}
