package io.flotilla.broker.config.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;

final class KerberosRulesTest {
    private static final String REALM = "A.COM";

    private final Random random = new Random(1);

    @Test
    void defaultAcceptsOnlyTheLocalRealm() {
        KerberosRules rules = KerberosRules.parse("DEFAULT");
        assertThat(rules.apply("alice/host@A.COM", REALM)).contains("alice");
        assertThat(rules.apply("alice@B.COM", REALM)).isEmpty();
        assertThat(rules.apply("alice@a.com", REALM)).isEmpty();
    }

    @Test
    void aMalformedRuleIsNamed() {
        assertThatThrownBy(() -> KerberosRules.parse("DEFAULT, RULE:[1:$1]s/a/"))
                .hasMessageStartingWith("'RULE:[1:$1]s/a/' is not a rule");
    }

    @Test
    void rulesAcceptAndMapWhatKafkasDo() {
        int mapped = 0;
        int malformed = 0;
        for (int i = 0; i < 1_500; i++) {
            List<String> texts =
                    Stream.generate(this::rule).limit(1 + random.nextInt(3)).toList();
            String text = String.join(pick(",", " , "), texts);
            if (catchThrowable(() -> KerberosShortNamer.fromUnparsedRules(REALM, texts)) != null) {
                assertThatThrownBy(() -> KerberosRules.parse(text), "%s", text)
                        .isInstanceOf(IllegalArgumentException.class);
                malformed++;
                continue;
            }
            KerberosShortNamer kafka = KerberosShortNamer.fromUnparsedRules(REALM, texts);
            KerberosRules rules = KerberosRules.parse(text);
            for (int j = 0; j < 5; j++) {
                String principal = pick("alice", "Anna", "App.aa", "pc$", "a\\b", "a\\@b", "")
                        + pick("", "", "", "/host.a.com", "/admin", "/", "/a/b")
                        + pick("@A.COM", "@A.COM", "@B.COM", "@a.com");
                Optional<String> expected = shortName(kafka, principal);
                assertThat(rules.apply(principal, REALM))
                        .as("%s by %s", principal, text)
                        .isEqualTo(expected);
                mapped += expected.isPresent() ? 1 : 0;
            }
        }
        assertThat(mapped).isGreaterThan(400);
        assertThat(malformed).isGreaterThan(50);
    }

    private static Optional<String> shortName(KerberosShortNamer kafka, String principal) {
        try {
            return Optional.of(kafka.shortName(KerberosName.parse(principal)));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private String rule() {
        String rule = random.nextInt(5) == 0
                ? "DEFAULT"
                : "RULE:[" + pick("1", "1", "2", "2", "0", "3") + ":"
                        + pick("$1", "$1@$0", "$1@$0", "$2", "$1-$2", "$1/$2", "x$01", "$", "$3", "fixed", "")
                        + "]" + pick("", "", "(.*)", "(.*@A\\.COM)", "(A.*)", "(a)", "()")
                        + pick(
                                "",
                                "s/@.*//",
                                "s/@.*//",
                                "s/a/b/",
                                "s/a/b/g",
                                "s/(.)(.*)@.*/$2$1/",
                                "s/a/$4/",
                                "s//-/g",
                                "s/.*/\\/")
                        + pick("", "", "/", "/L", "/U", "L", "U");
        if (random.nextInt(8) != 0) {
            return rule;
        }
        int place = random.nextInt(rule.length());
        return rule.substring(0, place) + pick("", "/", "(", ")", "[", "]", "g", "*") + rule.substring(place + 1);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
