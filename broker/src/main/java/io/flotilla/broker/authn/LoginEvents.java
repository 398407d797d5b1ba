package io.flotilla.broker.authn;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.security.audit.AuditLog;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports logins to the metrics, the broker's log and the audit log. Only the audit log gets user names. Thread-safe. */
public final class LoginEvents {
    private static final Logger LOG = LoggerFactory.getLogger(LoginEvents.class);
    private static final int MAX_NAME_LENGTH = 256;

    private final Supplier<AuditLog> audit;
    private final LogThrottle logThrottle;
    private final Counter successes;
    private final Counter failures;
    private final Counter expirations;

    /** Registers the metrics. */
    public LoginEvents(Supplier<AuditLog> audit, Metrics metrics, Clock clock) {
        this.audit = audit;
        this.logThrottle = new LogThrottle(clock);
        this.successes = metrics.counter("flotilla_logins", "Successful SASL logins, re-authentications included");
        this.failures = metrics.counter("flotilla_login_failures", "Client logins that were refused");
        this.expirations = metrics.counter(
                "flotilla_sessions_expired", "Connections closed for a request after their SASL session had ended");
    }

    void succeeded() {
        successes.increment();
    }

    void failed(String listener, String address, String mechanism, SaslStep.Failure failure) {
        failures.increment();
        String user = failure.user();
        audit.get()
                .loginFailed(
                        listener,
                        address,
                        mechanism,
                        user == null ? null : user.substring(0, Math.min(user.length(), MAX_NAME_LENGTH)),
                        failure.reason());
        logThrottle.log(
                LOG.atInfo(),
                "Failed authentication with {} on listener {} ({}): {}",
                address,
                listener,
                mechanism,
                failure.reason());
    }

    void unavailable(String address, String reason) {
        logThrottle.log(LOG.atWarn(), "Closing the connection with {} before its login: {}", address, reason);
    }

    void broke(String address, Throwable cause) {
        logThrottle.log(LOG.atError().setCause(cause), "The login of {} failed unexpectedly", address);
    }

    void expired(String address) {
        expirations.increment();
        logThrottle.log(
                LOG.atInfo(),
                "Closing the connection with {}: it did not re-authenticate before its session ended",
                address);
    }
}
