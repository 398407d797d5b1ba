package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A corrupted SASL message is read, or refused with {@link MalformedTokenException} and nothing else. */
class SaslNoiseTest {
    private static final int ROUNDS = 2_000;
    private static final byte[] SEPARATORS = {0, 1, ',', '=', ' '};

    private final SplittableRandom random = new SplittableRandom(Long.getLong("flotilla.seed", 1));

    @Test
    void corruptedMessagesAreReadOrRefused() {
        corrupt(SaslMessages::plain, "alice\0alice\0secret");
        corrupt(SaslMessages::scramFirst, "n,a=a=2Cb,n=a=2Cb,r=nonce,key=value");
        corrupt(SaslMessages::scramFinal, "c=biws,r=nonce,key=value,p=cHJvb2Y=");
        corrupt(SaslMessages::bearer, "n,,\1auth=Bearer a.b.c\1key=value\1\1");
    }

    private void corrupt(Consumer<byte[]> parser, String message) {
        byte[] valid = message.getBytes(UTF_8);
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(valid.length));
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] =
                        random.nextBoolean() ? SEPARATORS[random.nextInt(SEPARATORS.length)] : (byte) random.nextInt();
            }
            try {
                parser.accept(bytes);
            } catch (MalformedTokenException e) {
                refused++;
            }
        }
        assertThat(refused).as(message).isBetween(100, ROUNDS - 100);
    }
}
