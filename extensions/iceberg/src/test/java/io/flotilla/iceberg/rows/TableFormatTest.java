package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.catalog.CatalogServer;
import io.flotilla.iceberg.catalog.StoredProgress;
import io.flotilla.iceberg.commit.Tables;
import io.flotilla.iceberg.progress.Progress;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.message.ExportTableResponse.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A table of format version 6 keeps its meaning. No test commits to it, because its timestamps may be ahead of the clock. */
final class TableFormatTest {
    private static final String NAME = "lake.orders";
    private static final String SCHEME = "memory://";
    private static final UUID TOPIC = new UUID(1, 2);
    private static final Progress PROGRESS = new Progress(TOPIC, List.of(2L, 9L), List.of(3, 4), 9, 1_000, 1, 2_000);

    private final TestTable table = new TestTable();
    private final List<String> dataAndManifests = new ArrayList<>();

    @BeforeEach
    void load() throws Exception {
        SchemaId id = table.avro("""
                {'name':'day','type':{'type':'int','connect.name':'io.debezium.time.Date'}},
                {'name':'time','type':{'type':'int','connect.name':'io.debezium.time.Time'}},
                {'name':'at','type':{'type':'long','connect.name':'io.debezium.time.Timestamp'}},
                {'name':'price','type':{'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal',
                                        'connect.parameters':{'scale':'2'}}}""");
        table.add(id, "{'day':5,'time':3723004,'at':1001,'price':'09'}");
        table.add(TestTable.NOON, "no schema".getBytes(UTF_8));
        FixtureFiles.of(6, "table", this::write).forEach((name, bytes) -> {
            new InMemoryFileIO().addFile(SCHEME + name, bytes);
            if (name.endsWith(".metadata.json")) {
                table.adopt(SCHEME + name);
            } else {
                dataAndManifests.add(SCHEME + name);
            }
        });
    }

    @Test
    void itsTypedRowsMatchTheirRecords() throws IOException {
        assertThat(table.columns()).contains("day: date, time: string, at: timestamp, price: decimal(38, 2)");
        assertThat(TestTable.text(table.rows().get(0))).contains("5, 01:02:03.004, 1001000, 123.45");
        assertThat(table.recordTypes()).containsExactly("R", null);
        assertThat(table.matchingOffsets()).containsExactly(0L, 1L);
    }

    @Test
    void itsProgressHasLeaderEpochsAndErrorRows() {
        assertThat(StoredProgress.read(table.load())).isEqualTo(PROGRESS);
    }

    @Test
    void upkeepRecognizesItsFiles() {
        assertThat(dataAndManifests).hasSize(3).allMatch(OwnFiles.of(table.load())::hasMark);
    }

    private Map<String, byte[]> write() throws IOException {
        Target target = new Target(TOPIC, "orders", NAME, IcebergTopic.of(Map.of("iceberg.partitioning", "month")));
        try (CatalogServer server = new CatalogServer();
                CatalogClient client =
                        new CatalogClient(server.clientProperties(), Long.MAX_VALUE, new SystemClock())) {
            client.open(target, Progress.initial(TOPIC, 2));
            DataFile data;
            try (TableWriter writer = new TableWriter(client.load(NAME), table.decoding(table), TestTable.MEMORY)) {
                table.records.forEach(record -> writer.write(0, record));
                data = writer.finish().get(0);
            }
            Tables.Version version = client.version(NAME, client.load(NAME));
            File file = new File(
                    ContentFileParser.toJson(data, server.table(NAME).spec()).getBytes(UTF_8));
            assertThat(version.append(List.of(file), PROGRESS)).isTrue();
            return contents(server.table(NAME), data);
        }
    }

    private static Map<String, byte[]> contents(Table written, DataFile data) throws IOException {
        Map<String, byte[]> files = new HashMap<>();
        for (String location : List.of(
                TableUtil.metadataFileLocation(written),
                written.currentSnapshot().manifestListLocation(),
                written.currentSnapshot().allManifests(written.io()).get(0).path(),
                data.location())) {
            try (InputStream in = written.io().newInputFile(location).newStream()) {
                files.put(location.substring(SCHEME.length()), in.readAllBytes());
            }
        }
        return files;
    }
}
