package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The findings about what keeps clients and brokers from connecting: certificates and connection limits. */
final class ListenerChecks {
    /** An operator needs this long to react, however short the certificate's life. */
    private static final Duration MIN_WARNING_PERIOD = Duration.ofDays(1);

    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(7);

    /** Leaves room for tools that renew as late as in the last tenth of a certificate's lifetime. */
    private static final int WARNING_PERIODS_PER_LIFETIME = 12;

    /** How long certificates must stay valid for a broker that stops now. */
    private static final Duration RESTART_TIME = Duration.ofMinutes(15);

    private ListenerChecks() {}

    static Stream<Finding> certificates(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> Stream.concat(
                        broker.status().certificates().stream()
                                .filter(certificate ->
                                        expiresWithin(warningPeriod(certificate).multipliedBy(2), certificate))
                                .map(certificate -> new Finding(urgency(certificate), expiry(broker, certificate))),
                        unusableFiles(broker).map(message -> new Finding(Kind.CERTIFICATE_UNUSABLE, message))));
    }

    static Stream<Finding> trust(ClusterState cluster) {
        return PeerTrust.of(cluster).map(distrust -> new Finding(Kind.CERTIFICATE_UNTRUSTED, distrust.message()));
    }

    /** Says why a broker may not return after a stop. Open links outlive a certificate, but new ones need those of both ends. */
    static List<String> restartObstacles(ClusterState cluster, int id) {
        Stream<String> unusable =
                cluster.brokers().stream().filter(broker -> broker.id() == id).flatMap(ListenerChecks::unusableFiles);
        if (cluster.brokers().size() == 1) {
            return unusable.toList();
        }
        Stream<String> expired = cluster.brokers().stream()
                .flatMap(broker -> broker.status().certificates().stream()
                        .filter(certificate -> certificate.betweenBrokers() && expiresWithin(RESTART_TIME, certificate))
                        .map(certificate -> expiry(broker, certificate)));
        Stream<String> untrusted = PeerTrust.of(cluster, id).map(PeerTrust.Distrust::message);
        return Stream.concat(unusable, Stream.concat(expired, untrusted)).toList();
    }

    private static Duration warningPeriod(Certificate certificate) {
        long shareMs = certificate.lifetimeMs() / WARNING_PERIODS_PER_LIFETIME;
        return Duration.ofMillis(
                Math.max(MIN_WARNING_PERIOD.toMillis(), Math.min(shareMs, MAX_WARNING_PERIOD.toMillis())));
    }

    private static boolean expiresWithin(Duration time, Certificate certificate) {
        return certificate.remainingMs() < time.toMillis();
    }

    private static Kind urgency(Certificate certificate) {
        if (certificate.remainingMs() < 0) {
            return Kind.CERTIFICATE_EXPIRED;
        }
        return expiresWithin(warningPeriod(certificate), certificate)
                ? Kind.CERTIFICATE_EXPIRING
                : Kind.CERTIFICATE_RENEWAL_DUE;
    }

    private static String expiry(Broker broker, Certificate certificate) {
        return "Listener %s of broker %d depends on the certificate %s, which %s at %s"
                .formatted(
                        certificate.listener(),
                        broker.id(),
                        certificate.subject(),
                        certificate.remainingMs() < 0 ? "expired" : "expires",
                        Instant.ofEpochMilli(certificate.expiryMs()));
    }

    private static Stream<String> unusableFiles(Broker broker) {
        return broker.status().certificates().stream()
                .filter(certificate -> !certificate.reloadFailure().isEmpty())
                .map(certificate -> "Listener %s of broker %d cannot load its certificate files: %s"
                        .formatted(certificate.listener(), broker.id(), certificate.reloadFailure()));
    }

    static Stream<Finding> connections(ClusterState cluster) {
        return cluster.brokers().stream()
                .filter(broker -> broker.status().fromBusiestHost() > 0)
                .flatMap(ListenerChecks::reachedLimit);
    }

    private static Stream<Finding> reachedLimit(Broker broker) {
        DescribeBrokerStatusResponse status = broker.status();
        boolean full = status.connections() >= status.maxConnections();
        if (!full && status.fromBusiestHost() < status.maxPerHost()) {
            return Stream.empty();
        }
        String limit =
                full ? "max.connections=" + status.maxConnections() : "max.connections.per.ip=" + status.maxPerHost();
        return Stream.of(new Finding(
                Kind.CONNECTIONS_FULL,
                "Broker %d has reached %s; host %s has the most connections, %d"
                        .formatted(broker.id(), limit, status.busiestHost(), status.fromBusiestHost())));
    }
}
