package io.flotilla.iceberg.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.CatalogServer;
import io.flotilla.iceberg.catalog.SkewedClock;
import io.flotilla.iceberg.commit.CommitLock;
import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.iceberg.rows.TableReader;
import io.flotilla.iceberg.rows.TableWriter;
import io.flotilla.wire.message.ExportTableResponse.File;
import io.flotilla.wire.message.ExportTableResponse.Range;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.FileInfo;

/** A table in a REST catalog with real files, its upkeep, and the broker's clock. */
final class UpkeepFixture implements Clock, AutoCloseable {
    static final String NAME = "lake.orders";
    static final UUID TOPIC = new UUID(1, 1);

    final CatalogServer server = new CatalogServer();
    final ListedStore store = new ListedStore();
    final MemoryPool memory = MemoryPool.standalone(Pool.ICEBERG, 64 << 20, this::nanoTime);
    final SkewedClock clusterTime = new SkewedClock();
    private final CatalogClient client = new CatalogClient(
            Map.of("uri", server.clientProperties().get("uri"), "io-impl", ListedStore.class.getName()),
            Long.MAX_VALUE,
            clusterTime);

    TableUpkeep upkeep = newUpkeep(TOPIC, "on");
    long clockErrorMs;
    private long elapsedMs;

    UpkeepFixture() throws IOException {}

    TableUpkeep newUpkeep(UUID topicId, String setting) {
        return new TableUpkeep(
                target(topicId, setting),
                new CommitLock(0),
                new TableUpkeep.Context(client, Runnable::run, this, 1_000, memory, 3, Throwable::toString));
    }

    private static Target target(UUID topicId, String setting) {
        return new Target(topicId, "orders", NAME, IcebergTopic.of(Map.of("iceberg.upkeep", setting)));
    }

    /** The table as another engine sees it. */
    Table table() {
        return server.table(NAME);
    }

    void set(String property, String value) {
        table().updateProperties().set(property, value).commit();
    }

    long snapshot() {
        return table().currentSnapshot().snapshotId();
    }

    /** Commits the next two offsets in one file, so many times. */
    void export(int commits) {
        for (int i = 0; i < commits; i++) {
            Tables.Version version = client.open(target(TOPIC, "auto"), Progress.initial(TOPIC, 1));
            long from = version.progress().offset(0);
            long first = Math.max(0, from);
            File file = new File(ContentFileParser.toJson(write(first, first + 1), table().spec())
                    .getBytes(UTF_8));
            Progress next = version.progress()
                    .after(List.of(new Range(0, from, first + 2, 0, first + 2, 0, 1, -1)), 0)
                    .orElseThrow();
            assertThat(version.append(List.of(file), next)).isTrue();
        }
    }

    /** Writes a file as an export does, and does not commit it. */
    DataFile write(long... offsets) {
        try (TableWriter writer = new TableWriter(client.load(NAME), null, 8 << 20)) {
            for (long offset : offsets) {
                writer.write(0, new Record(offset, 0, null, Unpooled.copyLong(offset), List.of()));
            }
            return writer.finish().get(0);
        }
    }

    /** Moves an uncommitted file. */
    DataFile rename(DataFile file, String name) {
        return move(file, table().location() + "/data/" + name);
    }

    DataFile move(DataFile file, String location) {
        store.addFile(location, bytes(file.location()));
        store.deleteFile(file.location());
        return DataFiles.builder(table().spec()).copy(file).withPath(location).build();
    }

    byte[] bytes(String location) {
        try (InputStream in = store.newInputFile(location).newStream()) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void step() {
        upkeep.step().join();
    }

    void pass(Duration time) {
        elapsedMs += time.toMillis();
        ListedStore.NOW_MS.addAndGet(time.toMillis());
    }

    /** Lets upkeep do all that it ever would. */
    void settle() {
        for (int i = 0; i < 3; i++) {
            pass(Duration.ofDays(2));
            step();
        }
        assertThat(upkeep.problem()).isNull();
    }

    /** The current data files, the oldest first. */
    List<DataFile> files() {
        return StreamSupport.stream(client.version(NAME, table()).files().spliterator(), false)
                .map(FileScanTask::file)
                .sorted(Comparator.comparing(DataFile::dataSequenceNumber))
                .toList();
    }

    List<String> stored(String directory) {
        return store.listPrefix(table().location() + "/" + directory).stream()
                .map(FileInfo::location)
                .toList();
    }

    List<Long> offsets() {
        return offsets(snapshot());
    }

    List<Long> offsets(long snapshot) {
        return rows(snapshot).stream().map(Map.Entry::getKey).toList();
    }

    /** Each row's offset and fingerprint, as a query finds them. */
    List<Map.Entry<Long, Long>> rows(long snapshot) {
        List<Map.Entry<Long, Long>> rows = new ArrayList<>();
        new TableReader(table(), null)
                .scan(snapshot, 0, 0, Long.MAX_VALUE, (offset, row) -> rows.add(Map.entry(offset, row)));
        rows.sort(Map.Entry.comparingByKey());
        return rows;
    }

    static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis() + elapsedMs + clockErrorMs;
    }

    @Override
    public long nanoTime() {
        return elapsedMs * 1_000_000;
    }

    @Override
    public void close() {
        ListedStore.AFTER_DATA_FILE.set(() -> {});
        client.close();
        server.close();
    }
}
