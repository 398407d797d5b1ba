package io.flotilla.broker.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A gap in the guard shows as a compiler that never returns, hence the timeout on another thread. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientRegexTest {
    /** Every program also has an instruction that fails and one that matches. */
    private static final int FIXED_INSTRUCTIONS = 2;

    private static final List<String> TOKENS = List.of(
            ("a b ab . ^ $ | | ( ( (?: (?: (?i: (?P<n> (?<m> ) ) ) ) (?i) (?-i) (?) * + ? *? {0} {2} {7} {3,} {0,} {0,5} {2,9}? {03} {,4} {"
                            + " } [ ] [^ - [a-c] [)] [](] [^]|] [[:alpha:](] [!-[:] [\\]{5}] [\\d-] :] \\ \\( \\) \\[ \\\\ \\Q \\E \\Q\\E \\Q)(\\E"
                            + " \\b \\d \\pL \\p{Greek} \\x{29} \\x{0007} \\x28 \\051 \\n \ud83d\ude00")
                    .split(" ", -1));

    @Test
    void groupsSideBySideAddUp() {
        ClientRegex uuid = ClientRegex.compile("tenant-H{8}-H{4}-H{4}-H{4}-H{12}".replace("H", "([0-9]|[a-f])"));

        assertThat(uuid.matches("tenant-123e4567-e89b-12d3-a456-426614174000")).isTrue();
        assertThat(uuid.matches("tenant-123e4567-e89b-12d3-a456-4266141740001")).isFalse();
    }

    @Test
    void largeExpressionsWithinTheLimitsMatch() {
        String topics = IntStream.range(0, 700).mapToObj(i -> i + "-orders").collect(Collectors.joining("|"));

        assertThat(ClientRegex.compile(topics).matches("699-orders")).isTrue();
        assertThat(ClientRegex.compile("a{0,1000}".repeat(9)).matches("aaa")).isTrue();
        assertThat(ClientRegex.compile("([a-z]{1,63}\\.){1,20}eu").matches("shop.orders.eu"))
                .isTrue();
        assertThat(ClientRegex.compile("(?:a?b?c?d?){1000}").matches("abd")).isTrue();
        assertThat(ClientRegex.compile("(?i)[\\x00-\\x{10ffff}]\u00e4").matches("x\u00c4"))
                .isTrue();
        assertThat(ClientRegex.compile("(?i:a)\u1c80").matches("A\u1c80")).isTrue();
        assertThat(ClientRegex.compile("(?i)\u0432").matches("\u1c81")).isFalse();
    }

    static Stream<String> tooCostly() {
        return Stream.of(
                "((a{1000}){1000}){1000}",
                "(?:(?:a{1000,})b){0,1000}",
                "a{1000}(?i){1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}",
                "(a{1000}[)]\\)\\Q)\\E){1000}",
                "(".repeat(30) + "a" + "{2})".repeat(30),
                "a{1000}".repeat(33),
                "((a?){100}){50}",
                "(a)".repeat(1000) + ".{0,1000}".repeat(10),
                "(".repeat(4000) + ")".repeat(4000),
                "\\pL".repeat(1000),
                "(?i)" + "[\u2000-\uffff]".repeat(100),
                "(?i)\u1c80",
                "(?i)\\Q\u1c88",
                "(?i:a|[\\x{100}-\\x{00002000}])",
                "(?i)[\\x{1c80}]",
                "a".repeat(ClientRegex.MAX_LENGTH + 1));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource
    void tooCostly(String regex) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientRegex.compile(regex))
                .withMessageNotContaining("not a valid");
    }

    @Test
    void onlyTheCharactersThatHangTheCompilerCannotIgnoreCase() {
        IntStream cased = IntStream.rangeClosed(0x80, 0x1ffff)
                .filter(c -> Character.toUpperCase(c) != c || Character.toLowerCase(c) != c);

        assertThat(cased.filter(c -> !compiles("(?i)" + Character.toString(c))))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(0x1c80, 0x1c88).boxed().toList());
    }

    @Test
    void theMeasureBoundsTheProgramOfAnyValidSequenceOfTokens() {
        int valid = 0;
        for (int seed = 0; seed < 30_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String soup = random.ints(random.nextInt(1, 9), 0, TOKENS.size())
                    .mapToObj(TOKENS::get)
                    .collect(Collectors.joining());
            // A token that the scanner splits wrongly changes what the last repetition multiplies.
            String regex = random.nextBoolean() ? soup : "(x{9}" + soup + "){9}";
            int measured = RegexScanner.measure(regex).instructions() + FIXED_INSTRUCTIONS;
            try {
                assertThat(measured)
                        .as("seed %d: %s", seed, regex)
                        .isGreaterThanOrEqualTo(Pattern.compile(regex).programSize());
                valid++;
            } catch (PatternSyntaxException e) {
                assertThat(compiles(regex)).isFalse();
            }
        }
        assertThat(valid).isGreaterThan(3_000);
    }

    @Test
    void theMeasureOfNestedExpressionsIsCloseToTheirProgram() {
        for (int seed = 0; seed < 2_000; seed++) {
            String regex = nested(new SplittableRandom(seed), 3);
            int real = Pattern.compile(regex).programSize();

            assertThat(RegexScanner.measure(regex).instructions() + FIXED_INSTRUCTIONS)
                    .as("seed %d: %s", seed, regex)
                    .isBetween(real, 2 * real);
        }
    }

    private static String nested(SplittableRandom random, int depth) {
        if (depth == 0) {
            return List.of("ab", "[a-f]x", "\\d-", ".z").get(random.nextInt(4));
        }
        String body =
                nested(random, depth - 1) + (random.nextBoolean() ? "|y" : "") + nested(random, random.nextInt(depth));
        List<String> repetitions = List.of("", "*", "+", "?", "{4}", "{2,}", "{0,3}", "{2,6}");
        return (random.nextBoolean() ? "(" : "(?:") + body + ")" + repetitions.get(random.nextInt(repetitions.size()));
    }

    private static boolean compiles(String regex) {
        try {
            ClientRegex.compile(regex);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
