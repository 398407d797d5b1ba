package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.clients.ApplicationCheck;
import io.flotilla.broker.config.ProviderCheck;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.http.MetricsAccess;
import io.flotilla.broker.net.HostOverridesCheck;
import io.flotilla.console.search.HeaderConditionCheck;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Small parsers of settings, names, headers and fields. An input's first byte selects one, and each check states what must hold. */
@NullMarked
public final class ShortTextFuzzer {
    private static final String TOKEN = "0123456789abcdef";
    private static final MetricsAccess METRICS = MetricsAccess.withToken(new Secret(TOKEN));
    private static final Pattern ADMITTED = Pattern.compile("(?iu:bearer) +" + TOKEN);
    private static final Pattern TOPIC_NAME = Pattern.compile("[\\w.-]{1,249}");

    /** The longest source that leaves room for the hash of a long group id. */
    private static final int MAX_SOURCE_LENGTH = 206;

    private record Parser(Consumer<byte[]> check, List<String> seeds) {
        static Parser ofText(Consumer<String> check, String... seeds) {
            return new Parser(input -> check.accept(new String(input, UTF_8)), List.of(seeds));
        }
    }

    private static final List<Parser> PARSERS = List.of(
            new Parser(ProviderCheck::check, ProviderCheck.seeds()),
            new Parser(HeaderConditionCheck::check, HeaderConditionCheck.seeds()),
            new Parser(UndeclaredFieldCheck::check, UndeclaredFieldCheck.seeds()),
            Parser.ofText(HostOverridesCheck::check, "127.0.0.2:100, [::1]:0,fe80::1%lo:5,localhost : 7,"),
            Parser.ofText(
                    ApplicationCheck::check,
                    "consumer-spark-123e4567-e89b-12d3-a456-426614174000-executor-7",
                    "pod-7d4b9c-restore-consumer"),
            Parser.ofText(
                    ShortTextFuzzer::checkAddress,
                    "localhost:9092",
                    ":9092",
                    "[::1]:9092",
                    "::ffff:127.0.0.1%lo:9092",
                    "0:0:0:0:0:0:0:1:9092"),
            Parser.ofText(ShortTextFuzzer::checkAuthorization, "Bearer " + TOKEN, " bearer  other", "Basic YTpi"),
            Parser.ofText(ShortTextFuzzer::checkDeadLetterName, "__dlq.jobs..workers", "__dlq.__dlq.a..b.._2ec_c3_bc"),
            Parser.ofText(
                    ShortTextFuzzer::checkDeadLetterTopic,
                    "jobs\nworkers",
                    "jobs.\n..a_ü",
                    "jobs\n" + "ü".repeat(50),
                    "jobs\na~" + TOKEN + TOKEN));

    private ShortTextFuzzer() {}

    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int selector = 0; selector < PARSERS.size(); selector++) {
            for (String seed : PARSERS.get(selector).seeds()) {
                seeds.add((Character.toString(selector) + seed).getBytes(UTF_8));
            }
        }
        return seeds;
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            PARSERS.get(Byte.toUnsignedInt(input[0]) % PARSERS.size())
                    .check()
                    .accept(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    /** An address is refused, or survives a round trip. */
    private static void checkAddress(String text) {
        HostPort address;
        try {
            address = HostPort.parse(text);
        } catch (IllegalArgumentException refused) {
            return;
        }
        // Each parse removes one pair of brackets.
        Fuzz.check(
                address.host().startsWith("[")
                        || HostPort.parse(address.toString()).equals(address),
                "the address changed in a round trip");
    }

    /** The metrics port admits exactly the headers with its bearer token, and no refusal shows the token. */
    private static void checkAuthorization(String header) {
        String refusal = METRICS.refusal(header);
        Fuzz.check((refusal == null) == ADMITTED.matcher(header.strip()).matches(), "the verdict is wrong");
        Fuzz.check(refusal == null || !refusal.contains(TOKEN), "the refusal shows the token");
    }

    /** A built-in dead-letter topic has only one name. */
    private static void checkDeadLetterName(String name) {
        BuiltInDeadLetterTopic.parse(name)
                .ifPresent(topic -> Fuzz.check(topic.name().equals(name), "the name changed in a round trip"));
        Fuzz.check(
                !BuiltInDeadLetterTopic.includes(BuiltInDeadLetterTopic.sourceOrSelf(name)),
                "the source is a dead-letter topic");
    }

    /** Any group gets a valid name, which leads back to the source and to no other group. The lines are the source and the group. */
    private static void checkDeadLetterTopic(String text) {
        String[] lines = text.split("\n", 2);
        if (lines.length < 2
                || lines[1].isEmpty()
                || lines[0].length() > MAX_SOURCE_LENGTH
                || !TOPIC_NAME.matcher(lines[0]).matches()) {
            return;
        }
        String name = BuiltInDeadLetterTopic.of(lines[0], lines[1]).name();
        Fuzz.check(TOPIC_NAME.matcher(name).matches(), "no topic can have the name");
        BuiltInDeadLetterTopic topic = BuiltInDeadLetterTopic.parse(name).orElseThrow();
        Fuzz.check(topic.source().equals(lines[0]) && topic.isOf(lines[1]), "the name loses its source or group");
        Fuzz.check(topic.group().equals(lines[1]) || !topic.isOf(topic.group()), "two groups share the topic");
    }
}
