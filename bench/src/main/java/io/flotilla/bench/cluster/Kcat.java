package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** Produces a file of 1 KB records with kcat, which takes far less CPU than a Java producer. Closing deletes the file. */
@NullMarked
public final class Kcat implements AutoCloseable {
    /** The file repeats one block of so many records. */
    private static final int BLOCK_RECORDS = 1_000;

    private static final int RECORD_BYTES = 1024;

    /** The bytes of a block's records. */
    public static final int BLOCK_BYTES = BLOCK_RECORDS * RECORD_BYTES;

    private static final int TIMEOUT_SECONDS = 300;

    private static final Path MEMORY = Path.of("/dev/shm");

    private final BenchCluster cluster;
    private final Path records;
    private final long blocks;

    private Kcat(BenchCluster cluster, Path records, long blocks) {
        this.cluster = cluster;
        this.records = records;
        this.blocks = blocks;
    }

    /**
     * Writes the file, in memory if there is room: reading it must not load the measured disk, and a pipe would wake its writer for
     * every few records.
     */
    public static Kcat prepare(BenchCluster cluster, long blocks) throws IOException {
        boolean inMemory = Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() > 2 * blocks * BLOCK_BYTES;
        Path records =
                Files.createTempFile(inMemory ? MEMORY : cluster.programs().directory(), "flotilla-bench-", ".txt");
        records.toFile().deleteOnExit();
        byte[] block = block();
        try (OutputStream file = Files.newOutputStream(records)) {
            for (long i = 0; i < blocks; i++) {
                file.write(block);
            }
        }
        return new Kcat(cluster, records, blocks);
    }

    /**
     * Sends the file as fast as it goes, with acks=all and without idempotence, and waits for the acknowledgements.
     *
     * @return the bytes of the records
     * @throws CommandException if a record was not acknowledged
     */
    public long produce(String topic) throws IOException {
        run(topic, "acks=all\nenable.idempotence=false\n", "-P", "-l", records.toString());
        return blocks * BLOCK_BYTES;
    }

    /** Reads a topic from its first record to its end, and discards the records. */
    public void replay(String topic) throws IOException {
        run(topic, "", "-C", "-o", "beginning", "-e", "-q", "-f", "");
    }

    private void run(String topic, String properties, String... arguments) throws IOException {
        Programs programs = cluster.programs();
        Path settings = Files.writeString(
                programs.directory().resolve("kcat.properties"),
                programs.security().kcatProperties() + properties);
        List<String> command = new ArrayList<>(List.of("kcat", "-b", cluster.bootstrap(), "-t", topic));
        command.addAll(List.of("-F", settings.toString()));
        programs.run("kcat", command, TIMEOUT_SECONDS, (Object[]) arguments);
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(records);
    }

    /** Lines of random letters. */
    private static byte[] block() {
        byte[] block = new byte[BLOCK_RECORDS * (RECORD_BYTES + 1)];
        Random random = new Random(1);
        for (int i = 0; i < block.length; i++) {
            block[i] = (byte) (i % (RECORD_BYTES + 1) == RECORD_BYTES ? '\n' : 'a' + random.nextInt(26));
        }
        return block;
    }
}
