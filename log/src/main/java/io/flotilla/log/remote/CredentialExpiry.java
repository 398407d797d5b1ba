package io.flotilla.log.remote;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The end of a store's credential that nothing renews, such as an Azure SAS.
 *
 * @param credential its name for messages, without a secret
 * @param start when it became valid; null if it does not say
 */
public record CredentialExpiry(String credential, @Nullable Instant start, Instant time) {
    private static final Duration MAX_NOTICE = Duration.ofDays(14);

    /** When to ask for a new credential: for the last third of its lifetime, and for 14 days at most. */
    public Instant renewalTime() {
        Duration notice = start == null || !start.isBefore(time)
                ? MAX_NOTICE
                : Duration.between(start, time).dividedBy(3);
        return time.minus(notice.compareTo(MAX_NOTICE) < 0 ? notice : MAX_NOTICE);
    }
}
