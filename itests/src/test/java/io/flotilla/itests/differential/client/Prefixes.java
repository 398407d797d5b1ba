package io.flotilla.itests.differential.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** The prefixes that keep sequences apart. All have the same length, so sizes do not depend on them. */
public final class Prefixes {
    static final Pattern ANY = Pattern.compile("zq[0-9a-z]{9}-");

    /** Starts from the clock, because a Kafka may serve several runs. */
    private static final AtomicLong NEXT = new AtomicLong(System.currentTimeMillis() * 10);

    private Prefixes() {}

    public static String next() {
        return "zq" + Long.toString(NEXT.incrementAndGet(), Character.MAX_RADIX) + "-";
    }
}
