package io.flotilla.cli.access;

import io.flotilla.broker.config.read.LibrdkafkaNames;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.cli.local.PropertyFiles;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A SCRAM user's properties under librdkafka's names, as {@code kcat -F} reads them. */
@NullMarked
final class LibrdkafkaFile {
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";

    /** The format has no escapes, but its readers trim a value and drop a backslash before a colon or an equals sign. */
    private static final Pattern UNWRITABLE = Pattern.compile("^\\s|\\s$|\\p{Cntrl}|\\\\[:=]");

    private final Path file;
    private final Map<String, String> properties = new LinkedHashMap<>();

    /** PEM, because librdkafka reads no Java trust store. Empty if the client trusts the system's authorities. */
    private final String authorities;

    /**
     * Translates a Java client's properties, and writes nothing yet.
     *
     * @throws CommandException if the file cannot hold one of the values
     */
    LibrdkafkaFile(Path file, Map<String, String> java, String user, String password) throws IOException {
        this.file = file;
        this.authorities = java.getOrDefault("security.protocol", "").endsWith("SSL")
                ? ClientKeys.authorities(java).stream()
                        .map(CertificateAuthority::pem)
                        .collect(Collectors.joining())
                : "";
        for (String name : new String[] {"bootstrap.servers", "security.protocol", "sasl.mechanism"}) {
            properties.put(name, java.getOrDefault(name, ""));
        }
        properties.put("sasl.username", user);
        properties.put("sasl.password", password);
        if (!authorities.isEmpty()) {
            properties.put(LibrdkafkaNames.CA, authoritiesFile(file).toString());
        }
        if ("".equals(java.get(HOST_CHECK))) {
            properties.put(HOST_CHECK, "none");
        }
        properties.forEach((name, value) -> {
            if (UNWRITABLE.matcher(value).find()) {
                throw new CommandException("librdkafka's file cannot hold this " + name
                        + ": it has a control character, a space at one end, or a backslash before : or =");
            }
        });
    }

    /** Returns where the certificates of the authorities go. */
    static Path authoritiesFile(Path file) {
        return Path.of(file.toAbsolutePath() + ".ca.pem");
    }

    void write() throws IOException {
        PropertyFiles.writePrivate(
                file,
                properties.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue() + "\n")
                        .collect(Collectors.joining()));
        if (!authorities.isEmpty()) {
            PropertyFiles.writePrivate(authoritiesFile(file), authorities);
        }
    }
}
