package io.flotilla.broker.group.classic;

import io.flotilla.fuzz.Fuzz;
import java.util.Arrays;
import java.util.HexFormat;

/** A paused member's subscription claims partitions or does not. A later version with more fields keeps the claim. */
public final class SubscriptionCheck {
    private SubscriptionCheck() {}

    /** Returns version 1: the topic "t", no user data, and the owned partition t-0. */
    public static byte[] seed() {
        return HexFormat.of().parseHex("0001" + "00000001000174" + "ffffffff" + "000000010001740000000100000000");
    }

    public static void check(byte[] input) {
        if (ClassicPause.claimsPartitions(input)) {
            byte[] later = Arrays.copyOf(input, input.length + Integer.BYTES);
            later[0] = Byte.MAX_VALUE;
            Fuzz.check(ClassicPause.claimsPartitions(later), "a later version loses the claim");
        }
    }
}
