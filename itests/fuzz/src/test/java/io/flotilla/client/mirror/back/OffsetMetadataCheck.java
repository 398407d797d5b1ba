package io.flotilla.client.mirror.back;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.fuzz.Fuzz;
import java.util.UUID;

/** {@code mirror return} ignores an offset's metadata, unless that names its topic and the confirmed offset. */
public final class OffsetMetadataCheck {
    private static final UUID TOPIC = new UUID(1, 2);

    private OffsetMetadataCheck() {}

    public static byte[] seed() {
        return (TOPIC + " 999999999999999999 5 7").getBytes(UTF_8);
    }

    public static void check(byte[] input) {
        String metadata = new String(input, UTF_8);
        SavedProgress.parse(metadata, TOPIC)
                .ifPresent(saved -> Fuzz.check(
                        metadata.matches("%s 0*%d( 0*%d 0*%d)?"
                                .formatted(TOPIC, saved.confirmed(), saved.shift(), saved.purgedTo())),
                        "the metadata does not confirm this offset"));
    }
}
