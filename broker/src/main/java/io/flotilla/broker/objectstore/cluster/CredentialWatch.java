package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.log.remote.CredentialExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns before the store's credential expires. Thread-safe. */
record CredentialWatch(Supplier<Optional<CredentialExpiry>> expiry, LongSupplier nowMs) {
    static final long LOG_INTERVAL_MS = Duration.ofHours(12).toMillis();

    private static final Logger LOG = LoggerFactory.getLogger(CredentialWatch.class);

    Optional<BackupAlert> alert() {
        Instant now = Instant.ofEpochMilli(nowMs.getAsLong());
        return expiry.get()
                .filter(end -> end.renewalTime().isBefore(now))
                .map(end -> new BackupAlert(
                        BackupAlert.Kind.STORE_CREDENTIAL_EXPIRING,
                        "",
                        end.credential() + (end.time().isAfter(now) ? " expires at " : " expired at ") + end.time()));
    }

    void log() {
        alert().ifPresent(alert ->
                LOG.warn("Renew the object store's credential and restart the brokers: {}", alert.message()));
    }
}
