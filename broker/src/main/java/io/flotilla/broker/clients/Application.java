package io.flotilla.broker.clients;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the instances and runs of one program have in common.
 *
 * @param client the client id without its UUIDs, hashes and numbers, such as {@code consumer-spark-kafka-source-executor}
 */
public record Application(String user, String client) {
    private static final Pattern SEPARATOR =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|[^\\p{L}\\d]");
    private static final Pattern HASH = Pattern.compile("\\d\\p{L}|^[a-f]+\\d");
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    static Application of(String user, @Nullable String clientId) {
        String id = clientId == null ? "" : ClientNames.clip(clientId).toLowerCase(Locale.ROOT);
        return new Application(
                ClientNames.clip(user),
                SEPARATOR
                        .splitAsStream(id)
                        .filter(word -> !HASH.matcher(word).find())
                        .map(word -> NUMBER.matcher(word).replaceAll(""))
                        .filter(word -> !word.isEmpty())
                        .collect(Collectors.joining("-")));
    }

    /** Whether it is meant to stop reading: Flotilla's tools and mirrors, and the consumer with which Kafka Streams restores state. */
    boolean isAuxiliary() {
        return client.startsWith("flotilla-") || client.endsWith("-restore-consumer");
    }
}
