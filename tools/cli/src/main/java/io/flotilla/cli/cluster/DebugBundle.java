package io.flotilla.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Version;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.BrokerConfigs;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.log.fs.Permissions;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the zip file of {@code flotilla debug bundle}. A part that cannot be read is left out and named in {@code about.json}. */
@NullMarked
final class DebugBundle implements AutoCloseable {
    private static final int MAX_PART_BYTES = 16 << 20;
    private static final int HTTP_TIMEOUT_MS = 3_000;

    private final ZipOutputStream zip;
    private final @Nullable String metricsToken;
    private final Consumer<String> onLeftOut;
    private final List<String> leftOut = new ArrayList<>();

    DebugBundle(Path file, @Nullable String metricsToken, Consumer<String> onLeftOut) throws IOException {
        this.metricsToken = metricsToken;
        this.zip = new ZipOutputStream(Channels.newOutputStream(
                Permissions.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)));
        this.onLeftOut = onLeftOut;
    }

    void addCluster(KafkaClient client) throws IOException {
        ClusterState state;
        try {
            state = ClusterInspector.inspect(client);
        } catch (ClientException e) {
            leaveOut("the cluster's state", e.getMessage());
            return;
        }
        addJson("health.json", HealthCommand.report(state));
        addJson("partitions.json", tree(state.groups().toList()));
        addJson("balance.json", tree(state.balance().orElse(null)));
        for (ClusterState.Broker broker : state.brokers()) {
            if (broker.alive()) {
                addBroker(client, broker);
            } else {
                leaveOut("broker " + broker.id(), "it is down or did not answer");
            }
        }
    }

    private void addBroker(KafkaClient client, ClusterState.Broker broker) throws IOException {
        String dir = "broker-" + broker.id() + "/";
        Map<String, @Nullable Object> state = fields(broker);
        state.put("alive", broker.alive());
        addJson(dir + "state.json", state);
        List<BrokerConfigs.Setting> settings;
        try {
            settings = new BrokerConfigs(client).describe(broker.id());
        } catch (ClientException e) {
            leaveOut("the properties and metrics of broker " + broker.id(), e.getMessage());
            return;
        }
        Map<String, String> properties = new LinkedHashMap<>();
        for (BrokerConfigs.Setting setting : settings) {
            if (setting.value() != null) {
                properties.put(setting.name(), BrokerSettings.printable(setting.name(), setting.value()));
            }
        }
        addJson(dir + "properties.json", properties);
        String listener = properties.getOrDefault(BrokerProperties.METRICS_LISTENER.name(), "");
        try {
            // The listener's own host may be a wildcard, or loopback on another machine.
            int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
            add(dir + "metrics.txt", scrape(new HostPort(broker.address().host(), port)));
        } catch (IOException | IllegalArgumentException e) {
            leaveOut("the metrics of broker " + broker.id() + " at " + listener, e.getMessage());
        }
    }

    private byte[] scrape(HostPort address) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://" + address + "/metrics").toURL().openConnection();
        http.setConnectTimeout(HTTP_TIMEOUT_MS);
        http.setReadTimeout(HTTP_TIMEOUT_MS);
        http.setInstanceFollowRedirects(false);
        if (metricsToken != null) {
            http.setRequestProperty("Authorization", "Bearer " + metricsToken);
        }
        if (http.getResponseCode() == HttpURLConnection.HTTP_UNAUTHORIZED) {
            throw new IOException("give the broker's metrics.token with --metrics-token-file");
        }
        try (InputStream in = http.getInputStream()) {
            return in.readNBytes(MAX_PART_BYTES);
        }
    }

    void addLog(String name, Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - MAX_PART_BYTES));
            add(name, in.readNBytes(MAX_PART_BYTES));
        }
    }

    private void leaveOut(String what, @Nullable String why) {
        String problem = what + ": " + why;
        leftOut.add(problem);
        onLeftOut.accept(problem);
    }

    private void addJson(String name, @Nullable Object value) throws IOException {
        add(name, (Json.of(value) + "\n").getBytes(UTF_8));
    }

    private void add(String name, byte[] content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content);
    }

    /** Turns records into maps. A bundle promises no field names, so it shows whatever the records have. */
    private static @Nullable Object tree(@Nullable Object value) {
        if (value instanceof Collection<?> items) {
            return items.stream().map(DebugBundle::tree).toList();
        }
        return value instanceof Record record ? fields(record) : value;
    }

    private static Map<String, @Nullable Object> fields(Record value) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            try {
                fields.put(component.getName(), tree(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("cannot read " + component, e);
            }
        }
        return fields;
    }

    @Override
    public void close() throws IOException {
        try (zip) {
            addJson("about.json", Json.object("time", Instant.now(), "writtenBy", Version.line(), "leftOut", leftOut));
        }
    }
}
