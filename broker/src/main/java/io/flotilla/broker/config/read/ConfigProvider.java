package io.flotilla.broker.config.read;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** One of Kafka's three config providers, with its allow-list. Immutable. */
@NullMarked
sealed interface ConfigProvider {
    int MAX_FILE_BYTES = 4 << 20;

    /**
     * Returns the value of {@code ${name:path:key}}, and may block.
     *
     * @param path empty if the reference has none
     * @throws IllegalArgumentException with a message that quotes nothing that was read
     */
    String get(String path, String key);

    /** Reads an environment variable. */
    record Env(Map<String, String> variables, Pattern allowed) implements ConfigProvider {
        @Override
        public String get(String path, String key) {
            require(path.isEmpty(), "an environment variable has no path and no default");
            require(allowed.matcher(key).matches(), "the provider's allowlist.pattern does not match the variable");
            String value = variables.get(key);
            if (value == null) {
                throw new IllegalArgumentException("the environment variable is not set");
            }
            return value;
        }
    }

    /** Reads a key of a properties file. */
    record File(List<Path> allowed) implements ConfigProvider {
        @Override
        public String get(String path, String key) {
            String text = read(checked(path, allowed));
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
            } catch (IOException | IllegalArgumentException e) {
                throw new IllegalArgumentException("the file is not a properties file");
            }
            String value = properties.getProperty(key);
            if (value == null) {
                throw new IllegalArgumentException("the file has no such key");
            }
            return value;
        }
    }

    /** Reads a whole file of a directory. */
    record Directory(List<Path> allowed) implements ConfigProvider {
        @Override
        public String get(String path, String key) {
            Path directory = checked(path, allowed);
            Path file = directory.resolve(key);
            require(key.equals(String.valueOf(file.getFileName())), "the key must be the name of a file, not a path");
            // The line break that echo and editors add would end a quoted password in sasl.jaas.config.
            return read(file).replaceFirst("\\A([^\\r\\n]*)\\r?\\n\\z", "$1");
        }
    }

    /** As in Kafka, an empty list allows every path, and links are followed: Kubernetes mounts each secret through one. */
    private static Path checked(String path, List<Path> allowed) {
        require(!path.isEmpty(), "the reference needs a path and a key, as in ${name:/path:key}");
        if (allowed.isEmpty()) {
            return Path.of(path);
        }
        Path normalized = Path.of(path).normalize();
        require(allowed.stream().anyMatch(normalized::startsWith), "the path is outside the provider's allowed.paths");
        return normalized;
    }

    private static String read(Path file) {
        try {
            byte[] bytes = PropertyFile.readAtMost(file, MAX_FILE_BYTES + 1);
            require(bytes.length <= MAX_FILE_BYTES, "the file is larger than " + (MAX_FILE_BYTES >> 20) + " MiB");
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the file is not UTF-8 text");
        } catch (IOException e) {
            throw new IllegalArgumentException("the file does not exist or is not readable");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
