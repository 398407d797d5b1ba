package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.load.clients.ConnectionLoad;
import io.flotilla.bench.load.clients.PacedProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A program: finds out how many records of 1 KB a producer gets acknowledged in a second, then sends half as many, alone and beside
 * {@link ReadersLoad}. Prints one line of JSON: the rate, the 99th percentile of the time from when a record was due to its
 * acknowledgement in both cases, and how much was read meanwhile.
 *
 * <p>The consumers are a process of the lowest priority, because they would be on other machines: their own work is to take
 * nothing from the brokers and the producer, what brokers do for them is.
 */
public final class LaggingReadersLoad {
    private static final int RECORD_BYTES = 1024;
    private static final int LINGER_MS = 5;
    private static final double BYTES_PER_MB = 1e6;

    private final PacedProducer producer;
    private final String topic;
    private final int seconds;

    private LaggingReadersLoad(PacedProducer producer, String topic, int seconds) {
        this.producer = producer;
        this.topic = topic;
        this.seconds = seconds;
    }

    /** Arguments: bootstrap servers, topic, seconds of each phase, consumers, MB that they read in a second at most. */
    public static void main(String[] arguments) throws Exception {
        try (PacedProducer producer = new PacedProducer(arguments[0], arguments[1], RECORD_BYTES, LINGER_MS)) {
            LaggingReadersLoad load = new LaggingReadersLoad(producer, arguments[1], Integer.parseInt(arguments[2]));
            Map<String, Double> figures = load.run(arguments[0], arguments[3], arguments[4]);
            System.out.println(new ObjectMapper().writeValueAsString(figures));
        }
    }

    private Map<String, Double> run(String bootstrap, String readers, String mbPerSecond) throws Exception {
        producer.sendAsFastAsItGoes(seconds);
        int rate = (int) (producer.sendAsFastAsItGoes(seconds).recordsPerSecond() / 2);
        producer.send(rate, seconds);
        double alone = ConnectionLoad.quantile(producer.send(rate, seconds), 0.99);
        Process process = startReaders(bootstrap, readers, mbPerSecond);
        try (var read = process.inputReader()) {
            // The first line says that all of them are reading; what their JVM does for its start takes longer.
            read.readLine();
            producer.send(rate, seconds);
            double besides = ConnectionLoad.quantile(producer.send(rate, seconds), 0.99);
            process.getOutputStream().close();
            String mb = read.readLine();
            if (mb == null) {
                throw new IOException("the consumers ended early");
            }
            Map<String, Double> figures = new TreeMap<>();
            figures.put("rate_mb_s", rate * (double) RECORD_BYTES / BYTES_PER_MB);
            figures.put("p99_alone_ms", alone);
            figures.put("p99_ms", besides);
            figures.put("p99_ratio", besides / alone);
            figures.put("read_mb_s", Double.parseDouble(mb));
            return figures;
        } finally {
            process.destroyForcibly();
        }
    }

    private Process startReaders(String bootstrap, String readers, String mbPerSecond) throws IOException {
        List<String> command = new ArrayList<>(List.of("nice", "-n", "19"));
        command.addAll(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx1g",
                "-Dflotilla.log.level=ERROR",
                "-cp",
                System.getProperty("java.class.path"),
                ReadersLoad.class.getName(),
                bootstrap,
                topic,
                readers,
                mbPerSecond));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
