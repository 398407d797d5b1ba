package io.flotilla.itests.soak.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** kcat, and so librdkafka, reads the {@link Orders} as the member of a group. */
public final class KcatLoad implements Load {
    private final Orders orders;
    private final GroupPositions positions = new GroupPositions();
    private final Process kcat;

    public KcatLoad(Journal journal, Login app, Orders orders, Path directory) throws IOException {
        this.orders = orders;
        Path settings = Files.write(
                directory.resolve("kcat.conf"),
                List.of(
                        "bootstrap.servers=" + app.bootstrap(),
                        "security.protocol=SASL_SSL",
                        "ssl.ca.location=" + app.authority(),
                        "sasl.mechanism=" + Login.MECHANISM,
                        "sasl.username=" + app.name(),
                        "sasl.password=" + app.password(),
                        "socket.timeout.ms=10000",
                        "auto.offset.reset=earliest"));
        // -E keeps it running while all brokers are down.
        kcat = new ProcessBuilder(
                        "kcat",
                        "-F",
                        settings.toString(),
                        "-E",
                        "-u",
                        "-f",
                        "%p %o %s\n",
                        "-G",
                        "app-kcat",
                        Orders.TOPIC)
                .redirectError(directory.resolve("kcat.log").toFile())
                .start();
        new Thread(() -> journal.attempt("kcat", this::follow), "kcat").start();
    }

    private void follow() {
        kcat.inputReader(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 3))
                .forEach(words -> positions.read(Integer.parseInt(words[0]), Long.parseLong(words[1]), words[2]));
    }

    @Override
    public long progress() {
        return positions.records();
    }

    @Override
    public String finish() {
        orders.awaitRead(positions::records);
        // Process.destroy would close the stream under its reader.
        kcat.toHandle().destroy();
        return positions.summary();
    }
}
