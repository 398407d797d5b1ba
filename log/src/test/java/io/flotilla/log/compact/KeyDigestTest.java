package io.flotilla.log.compact;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.HashSecret;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyDigestTest {
    /** The bytes 0 to 15. */
    private static final HashSecret SECRET = new HashSecret(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);

    /** The digests are those of {@code openssl mac -macopt size:16 SIPHASH}. */
    @ParameterizedTest
    @CsvSource({
        "'', A3817F04BA25A8E66DF67214C7550293",
        "a, 0EA4F2FB02AD21D92D5FC91684F26426",
        "abcdefgh, 8C93E201AC8E8396897E3133E447EDA3",
        "abcdefghijklmnopqrstu, 36B5F5F90BBF1FDBD0569DE371D0B54C",
        "ключ-ключ-ключ, 55C088653C45C9EDE50A4A1B55AB4142"
    })
    void isSipHash(String key, String expected) {
        byte[] bytes = key.getBytes(UTF_8);
        KeyDigest digest = new KeyDigest(SECRET);
        digest.reset();
        digest.update(bytes, 0, bytes.length / 3);
        digest.update(bytes, bytes.length / 3, bytes.length - bytes.length / 3);
        digest.finish();
        assertThat("%016X%016X".formatted(Long.reverseBytes(digest.low()), Long.reverseBytes(digest.high())))
                .isEqualTo(expected);
    }
}
