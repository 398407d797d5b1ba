package io.flotilla.broker.objectstore;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.remote.store.StoreUrl;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stores with which a broker last started, as lines of a file in each log directory. Methods block. */
public record KnownStores(BrokerConfig config, FileSystem files) {
    private static final Logger LOG = LoggerFactory.getLogger(KnownStores.class);
    private static final String FILE = "object-stores";

    boolean contains(StoreUrl url) {
        return config.logDirs().stream().anyMatch(directory -> read(directory).contains(line(url)));
    }

    /** Stores the configured URLs, if the broker uses them. Call it after a start, when the directories exist and are locked. */
    public void save() {
        if (!config.get(RemoteStorageProperties.ENABLE)) {
            return;
        }
        List<String> lines = Stream.of(RemoteStorageProperties.URL, RemoteStorageProperties.RESTORE_URL)
                .map(config::get)
                .filter(Objects::nonNull)
                .map(this::line)
                .toList();
        for (Path directory : config.logDirs()) {
            try {
                if (!read(directory).equals(lines)) {
                    SmallFiles.replace(files, directory.resolve(FILE), String.join("\n", lines) + "\n");
                }
            } catch (IOException e) {
                // The broker reports a failed or full directory itself.
                LOG.debug("Failed to write {} in {}", FILE, directory, e);
            }
        }
    }

    private String line(StoreUrl url) {
        URI endpoint = url instanceof StoreUrl.Bucket
                ? config.get(RemoteStorageProperties.ENDPOINT)
                : url instanceof StoreUrl.Container ? config.get(RemoteStorageProperties.AZURE_ENDPOINT) : null;
        return endpoint == null ? url.toString() : url + " " + endpoint;
    }

    private List<String> read(Path directory) {
        try {
            return SmallFiles.readText(files, directory.resolve(FILE)).lines().toList();
        } catch (IOException missingOrUnreadable) {
            return List.of();
        }
    }
}
