package io.flotilla.cli;

import io.flotilla.client.ClientException;
import io.flotilla.client.KafkaClient;
import io.flotilla.client.Producer;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code flotilla produce}. */
@Command(
        name = "produce",
        description = {
            "Write the lines of the standard input to a topic, one record each, until the input ends.",
            "A byte order mark and the CR of CRLF are dropped; all other bytes go out as they are.",
            "UTF-16 text, and text whose lines end with CR alone, is refused.",
            "A topic that does not exist is created if the cluster allows that."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:every record was acknowledged", "1:some were not", "2:wrong usage"})
final class ProduceCommand implements Runnable {
    private final InputStream in;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
    private String topic;

    @Option(
            names = {"-k", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "What stands before this in a line is the record's key; \\t is a tab. Blank lines are skipped, and"
                            + " other lines without it are refused.")
    private String keySeparator;

    @Option(names = "--raw", description = "Split the input at each LF, and change, skip or check nothing else.")
    private boolean raw;

    @Option(
            names = "--acks",
            paramLabel = "WHO",
            defaultValue = "all",
            description =
                    "all: wait for a majority; 1: the same in Flotilla; 0: do not wait (default: ${DEFAULT-VALUE}).")
    private Acks acks;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            defaultValue = "none",
            description = "One of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Compression compression;

    ProduceCommand(InputStream in) {
        this.in = in;
    }

    /** Named as users type them. */
    enum Acks {
        ALL((short) -1, "all"),
        ONE((short) 1, "1"),
        NONE((short) 0, "0");

        private final short code;
        private final String word;

        Acks(short code, String word) {
            this.code = code;
            this.word = word;
        }

        static Acks of(String word) {
            for (Acks acks : values()) {
                if (acks.word.equals(word) || (acks == ALL && word.equals("-1"))) {
                    return acks;
                }
            }
            throw new TypeConversionException("'" + word + "' is none of all, 1 and 0");
        }

        @Override
        public String toString() {
            return word;
        }
    }

    @Override
    public void run() {
        try (KafkaClient client = cluster.connect()) {
            LineReader lines = new LineReader(in, raw);
            // Before the topic is created, so that refused input leaves nothing behind.
            byte[] first = raw ? lines.next() : TextLines.first(lines);
            produce(client, first, lines);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private void produce(KafkaClient client, byte[] first, LineReader lines) {
        try (Producer producer = new Producer(client, topic, acks.code, compression)) {
            // Whoever types wants each line sent; whoever pipes wants full batches.
            lines.beforeWaiting(producer::flush);
            try {
                write(first, lines, producer);
            } catch (ClientException | CommandException e) {
                throw new CommandException("%s%n%d of the %d lines read so far were written"
                        .formatted(e.getMessage(), producer.acknowledged(), lines.count()));
            }
            long written = producer.acknowledged();
            String records = written == 1 ? " record" : " records";
            spec.commandLine().getErr().println("Wrote " + written + records + " to " + topic);
        }
    }

    private void write(byte[] first, LineReader lines, Producer producer) {
        try {
            for (byte[] line = first; line != null; line = lines.next()) {
                add(producer, line, lines.count());
            }
            producer.flush();
        } catch (IOException e) {
            producer.flush();
            throw unreadable(e);
        }
    }

    private static CommandException unreadable(IOException e) {
        return new CommandException("reading the standard input: " + e.getMessage());
    }

    private void add(Producer producer, byte[] line, long number) {
        if (keySeparator == null) {
            producer.add(null, line);
            return;
        }
        byte[] separator = keySeparator.replace("\\t", "\t").getBytes(StandardCharsets.UTF_8);
        int at = indexOf(separator, line);
        if (at < 0 && !raw && TextLines.isBlank(line)) {
            return;
        }
        if (at < 0) {
            producer.flush();
            throw new CommandException("line " + number + " has no key separator '" + keySeparator + "'");
        }
        producer.add(Arrays.copyOf(line, at), Arrays.copyOfRange(line, at + separator.length, line.length));
    }

    private static int indexOf(byte[] part, byte[] line) {
        for (int at = 0; at <= line.length - part.length; at++) {
            if (Arrays.equals(line, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return -1;
    }
}
