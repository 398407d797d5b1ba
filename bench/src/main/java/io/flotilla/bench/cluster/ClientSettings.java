package io.flotilla.bench.cluster;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/** The properties of Kafka clients in a benchmark, with what its {@link Security} needs. */
@NullMarked
public final class ClientSettings {
    /** The system property in which a load's JVM gets the file of its credentials. */
    static final String FILE_PROPERTY = "flotilla.bench.client.config";

    private ClientSettings() {}

    /** Returns the properties for a client of a load. */
    public static Properties of(String bootstrap, Map<String, ?> more) {
        String file = System.getProperty(FILE_PROPERTY);
        Properties properties = file == null ? new Properties() : read(Path.of(file));
        properties.put("bootstrap.servers", bootstrap);
        properties.putAll(more);
        return properties;
    }

    static Properties read(Path file) {
        try (Reader reader = Files.newBufferedReader(file)) {
            Properties properties = new Properties();
            properties.load(reader);
            return properties;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
