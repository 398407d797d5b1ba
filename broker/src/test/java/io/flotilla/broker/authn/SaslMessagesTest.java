package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SaslMessagesTest {
    @Test
    void everyMessageParsesToWhatWasWritten() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String user = text(random, "ab=,2C3D \u00e9");
            String escaped = user.replace("=", "=3D").replace(",", "=2C");
            String id = random.nextBoolean() ? user : "";
            String header = id.isEmpty() ? "n,," : "n,a=" + escaped + ",";
            String secret = text(random, "aZ9-._~+/");
            String nonce = text(random, "aZ9=+/!");
            String bare = "n=" + escaped + ",r=" + nonce + (random.nextBoolean() ? ",ext=1" : "");
            String signed = "c=biws,r=" + nonce;

            assertThat(SaslMessages.plain(bytes(id + "\0" + user + "\0" + secret)))
                    .as("seed %d", seed)
                    .isEqualTo(new SaslMessages.Plain(id, user, secret));
            assertThat(SaslMessages.scramFirst(bytes(header + bare)))
                    .as("seed %d", seed)
                    .isEqualTo(new SaslMessages.ScramFirst(header, id, user, nonce, bare));
            assertThat(SaslMessages.scramFinal(bytes(signed + ",p=AAAA")))
                    .as("seed %d", seed)
                    .isEqualTo(new SaslMessages.ScramFinal("n,,", nonce, "AAAA", signed));
            assertThat(SaslMessages.bearer(bytes(header + "\1ext=1\1auth=Bearer " + secret + "\1\1")))
                    .as("seed %d", seed)
                    .isEqualTo(new SaslMessages.Bearer(id, secret));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "p=tls-unique,,n=a,r=b",
                "n,,m=x,n=a,r=b",
                "n,,n=,r=b",
                "n,,n=a=b,r=b",
                "n,,n=a,r=",
                "n,,n=a,r=b,tokenauth=true"
            })
    void aFirstScramMessageThatIsInvalidOrAsksForMoreIsRefused(String message) {
        assertThatThrownBy(() -> SaslMessages.scramFirst(bytes(message))).isInstanceOf(MalformedTokenException.class);
    }

    private static String text(SplittableRandom random, String alphabet) {
        return random.ints(1 + random.nextInt(12), 0, alphabet.length())
                .mapToObj(at -> alphabet.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
