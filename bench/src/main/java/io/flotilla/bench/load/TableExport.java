package io.flotilla.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.bench.cluster.Lake;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.PacedProducer;
import io.flotilla.bench.load.clients.Stopwatch;
import io.flotilla.broker.cli.Flotilla;
import io.flotilla.cli.options.CommandException;
import io.flotilla.schemas.model.SchemaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.DoubleSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;

/** Copies a full topic of JSON orders to an Iceberg table, then to a second one, which also gets a steady load. Checks each table's row count. */
@NullMarked
public final class TableExport implements AutoCloseable {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final int STEADY_RATE = 2_000;
    private static final int STALL_SECONDS = 120;
    private static final String SCHEMA = """
            {"type": "object", "properties": {
              "id": {"type": "integer"}, "session": {"type": "string"}, "customer": {"type": "string"},
              "price": {"type": "number"}, "paid": {"type": "boolean"}, "items": {"type": "array", "items": {"type": "integer"}},
              "address": {"type": "object", "properties": {"city": {"type": "string"}, "street": {"type": "string"}}}}}
            """;
    /** The same as the columns of the sink's tables. */
    private static final String COLUMNS = """
            {"type": "struct", "schema-id": 0, "fields": [
              {"id": 1, "name": "id", "required": false, "type": "long"},
              {"id": 2, "name": "session", "required": false, "type": "string"},
              {"id": 3, "name": "customer", "required": false, "type": "string"},
              {"id": 4, "name": "price", "required": false, "type": "double"},
              {"id": 5, "name": "paid", "required": false, "type": "boolean"},
              {"id": 6, "name": "items", "required": false, "type":
                {"type": "list", "element-id": 8, "element-required": false, "element": "long"}},
              {"id": 7, "name": "address", "required": false, "type": {"type": "struct", "fields": [
                {"id": 9, "name": "city", "required": false, "type": "string"},
                {"id": 10, "name": "street", "required": false, "type": "string"}]}}]}
            """;
    /** The id of a new registry's first schema. In a header, it leaves the value plain JSON, which Connect can read. */
    private static final byte[] SCHEMA_ID = new SchemaId.Id(1).frame(new byte[0]);

    /** One copy of the full topic. */
    public record Copy(double rowsPerSecond, double cpuSecondsPerRow) {}

    /** The last three are of the second table and its steady load. */
    public record Figures(Copy first, Copy second, long rows, double maxDelayIntervals, double produceP99Ms) {}

    private final Target target;
    private final Lake lake;
    private final PacedProducer producer;
    private final int steadySeconds;
    private final Random random = new Random(1);
    private long records;

    public TableExport(Target target, Lake lake) {
        this.target = target;
        this.lake = lake;
        this.producer = new PacedProducer(target.cluster().bootstrap(), Map.of("batch.size", 65_536), this::nextOrder);
        this.steadySeconds = (int) target.scaled(40, 3);
    }

    /** Also warms up the brokers for the steady load. */
    public void fill() throws IOException, ExecutionException {
        target.cluster().createTopic(TOPIC, PARTITIONS);
        Path schema = Files.writeString(target.programs().directory().resolve("order.json"), SCHEMA);
        flotilla("schema", "register", TOPIC + "-value", schema, "--registry", lake.registryUrl());
        producer.send((int) target.scaled(4_000_000, 20_000), 1);
        produceSteadily();
    }

    public Figures withBrokers() throws IOException, ExecutionException {
        set("iceberg.mode=schema");
        Copy first = awaitCopy(TOPIC, target.cluster()::cpuSeconds);
        set("iceberg.table=second");
        Figures figures = measure(first, "second", target.cluster()::cpuSeconds);
        set("iceberg.mode=off");
        return figures;
    }

    /** Runs a Connect worker with a heap such as {@code 1g}. */
    public Figures withSink(String heap) throws IOException, ExecutionException {
        target.cluster().createTopic("control-iceberg", 1);
        lake.createTable("sink", COLUMNS);
        lake.createTable("second_sink", COLUMNS);
        Process worker = lake.startSink(heap, target.cluster().bootstrap(), TOPIC, "sink");
        try {
            DoubleSupplier cpuSeconds = () -> target.cluster().cpuSeconds() + ProcessFigures.cpuSeconds(worker.pid());
            awaitSink("sink");
            Copy first = awaitCopy("sink", cpuSeconds);
            lake.replaceSink(target.cluster().bootstrap(), TOPIC, "sink", "second_sink");
            awaitSink("second_sink");
            return measure(first, "second_sink", cpuSeconds);
        } finally {
            worker.destroyForcibly().onExit().join();
        }
    }

    /** Returns the producer's p99 in milliseconds. */
    public double produceSteadily() throws ExecutionException {
        long[] nanos = producer.send(STEADY_RATE, steadySeconds);
        return nanos[(int) (nanos.length * 0.99)] / 1e6;
    }

    @Override
    public void close() {
        producer.close();
    }

    /** A copy's time leaves out the worker's start. */
    private void awaitSink(String table) {
        for (Stopwatch clock = new Stopwatch(); !lake.sinkRuns(table); Lake.pause()) {
            if (clock.seconds() > STALL_SECONDS) {
                throw new CommandException("the Connect sink did not start within " + STALL_SECONDS + " s");
            }
        }
    }

    private Copy awaitCopy(String table, DoubleSupplier cpuSeconds) {
        // The time counts only once the table exists.
        long rows = awaitMoreRows(table, -1);
        Stopwatch clock = new Stopwatch();
        double cpuBefore = cpuSeconds.getAsDouble();
        while (rows < records) {
            rows = awaitMoreRows(table, rows);
        }
        Copy copy = new Copy(records / clock.seconds(), (cpuSeconds.getAsDouble() - cpuBefore) / records);
        checkedRows(table);
        return copy;
    }

    /** Returns the table's row count, and fails unless each record has become one decoded row. */
    private long checkedRows(String table) {
        Lake.Counts counts = lake.counts(table);
        if (counts.rows() != records || counts.errorRows() > 0) {
            throw new CommandException("the table " + table + " has " + counts.rows() + " rows for " + records
                    + " records, and " + counts.errorRows() + " are error rows");
        }
        return counts.rows();
    }

    private Figures measure(Copy first, String table, DoubleSupplier cpuSeconds) throws ExecutionException {
        Copy second = awaitCopy(table, cpuSeconds);
        long backlog = records;
        CompletableFuture<Double> delay =
                CompletableFuture.supplyAsync(() -> maxDelaySeconds(table, backlog), Thread::startVirtualThread);
        double p99 = produceSteadily();
        double maxDelayIntervals = delay.join() * 1_000 / Lake.COMMIT_INTERVAL_MS;
        return new Figures(first, second, checkedRows(table), maxDelayIntervals, p99);
    }

    /** At each commit, the first record that was missing before has waited longest. */
    private double maxDelaySeconds(String table, long backlog) {
        Stopwatch clock = new Stopwatch();
        double max = 0;
        for (long rows = backlog; rows < backlog + (long) STEADY_RATE * steadySeconds; ) {
            double sentAt = (double) (rows - backlog) / STEADY_RATE;
            rows = awaitMoreRows(table, rows);
            max = Math.max(max, clock.seconds() - sentAt);
        }
        return max;
    }

    private long awaitMoreRows(String table, long known) {
        for (Stopwatch clock = new Stopwatch(); clock.seconds() < STALL_SECONDS; Lake.pause()) {
            long rows = lake.counts(table).rows();
            if (rows > known) {
                return rows;
            }
        }
        throw new CommandException("the table " + table + (known < 0 ? " was not created" : " got no rows") + " within "
                + STALL_SECONDS + " s");
    }

    private ProducerRecord<byte[], byte[]> nextOrder() {
        String json = "{\"id\":" + records++ + ",\"session\":\"" + new UUID(random.nextLong(), random.nextLong())
                + "\",\"customer\":\"customer-" + random.nextInt(100_000) + "\",\"price\":"
                + random.nextInt(100_000) / 100.0
                + ",\"paid\":" + random.nextBoolean() + ",\"items\":[" + random.nextInt(1_000) + ","
                + random.nextInt(1_000)
                + "],\"address\":{\"city\":\"city-" + random.nextInt(500) + "\",\"street\":\"" + random.nextInt(5_000)
                + " Harbour Road\"}}";
        ProducerRecord<byte[], byte[]> order = new ProducerRecord<>(TOPIC, json.getBytes(UTF_8));
        order.headers().add(SchemaId.VALUE_HEADER, SCHEMA_ID);
        return order;
    }

    private void set(String setting) throws IOException {
        flotilla(
                "topic",
                "alter",
                TOPIC,
                "--config",
                setting,
                "-b",
                target.cluster().bootstrap());
    }

    private void flotilla(Object... arguments) throws IOException {
        target.programs().ownProgram(Flotilla.class, STALL_SECONDS, arguments);
    }
}
