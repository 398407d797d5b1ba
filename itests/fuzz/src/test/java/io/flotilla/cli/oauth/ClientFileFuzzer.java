package io.flotilla.cli.oauth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.LibrdkafkaNames;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.fuzz.Fuzz;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * A client's properties are refused, or mean what they mean to Kafka's tools; a mirror link takes them or lists their problems; librdkafka's names give a valid login. A profile's
 * tokens are ignored, or survive a round trip.
 */
public final class ClientFileFuzzer {
    private static final Path PROFILE = Path.of("client.properties").toAbsolutePath();
    private static final Path TOKENS = Path.of(PROFILE + ".tokens");
    private static final Map<String, String> BROKER = Map.of(
            "node.id", "1",
            "log.dirs", "/data",
            "listeners", "PLAINTEXT://127.0.0.1:9092",
            "mirror.link.old.client.config", PROFILE.toString());

    /** Text without a byte order mark or control characters, which Flotilla reads in its own way. */
    private static final Pattern PLAIN = Pattern.compile("(?![\\xef\\xfe\\xff])[\\t\\n\\f\\r\\x20-\\xff]*");

    private ClientFileFuzzer() {}

    public static List<byte[]> seeds() {
        String properties = """
                # A comment
                bootstrap.servers=127.0.0.1:9093
                fetch.max.bytes : 1024
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
                  username="ann" password="s\\u00e9cret";
                """;
        String librdkafka = """
                metadata.broker.list=127.0.0.1:9093
                security.protocol=sasl_ssl
                sasl.mechanisms=SCRAM-SHA-512
                sasl.username=ann
                sasl.password=a"b\\c
                ssl.ca.location=ca.pem
                ssl.endpoint.identification.algorithm=none
                """;
        String tokens = "client\na.b.c\n2026-01-01T00:00:00Z\n2026-01-01T01:00:00.5Z\nrefresh\n";
        return List.of(
                properties.getBytes(ISO_8859_1),
                librdkafka.getBytes(ISO_8859_1),
                ("\uFEFF" + properties).getBytes(UTF_8),
                tokens.getBytes(ISO_8859_1));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        Files.write(PROFILE, input);
        checkProperties(new String(input, ISO_8859_1));
        try {
            BrokerConfig.of(BROKER);
        } catch (ConfigException expected) {
            // The one way to refuse a link's file.
        }
        Files.write(TOKENS, input);
        checkTokens(new TokenFile(PROFILE));
    }

    private static void checkProperties(String text) throws IOException {
        Map<String, PropertyFile.Entry> entries;
        Map<String, PropertyFile.Entry> translated;
        try {
            entries = PropertyFile.readClient(PROFILE);
            translated = LibrdkafkaNames.translate(entries, problem -> {});
        } catch (UnreadableFileException refused) {
            return;
        }
        PropertyFile.Entry login = translated.get("sasl.jaas.config");
        if (login != null && !login.inFile()) {
            var unused = JaasEntry.parse(login.value());
        }
        if (PLAIN.matcher(text).matches()) {
            Properties expected = new Properties();
            expected.load(new StringReader(text));
            // Whether a lone backslash at the end is an entry depends on the line break.
            expected.remove("");
            expected.forEach((name, value) -> Fuzz.check(
                    entries.get(name.toString()) != null
                            && entries.get(name.toString()).value().equals(value),
                    name + " has another value for Kafka's tools"));
        }
    }

    private static void checkTokens(TokenFile file) throws IOException {
        Optional<TokenFile.Tokens> tokens = file.read();
        if (tokens.isPresent()) {
            file.write(tokens.get());
            Fuzz.check(file.read().equals(tokens), "the tokens changed in a round trip");
        }
    }
}
