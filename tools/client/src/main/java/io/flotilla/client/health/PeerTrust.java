package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Certificate;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Compares each broker's certificate with the others' trust stores, which no single broker can do. */
@NullMarked
final class PeerTrust {
    /** @param callers the brokers that would refuse the certificate on a new link; not empty */
    record Distrust(int broker, String listener, List<Integer> callers) {
        String message() {
            return "New links to listener %s of broker %d will fail: its authority is not in the trust store of %s %s"
                    .formatted(
                            listener,
                            broker,
                            callers.size() == 1 ? "broker" : "brokers",
                            callers.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
    }

    private PeerTrust() {}

    static Stream<Distrust> of(ClusterState cluster) {
        return cluster.brokers().stream().flatMap(called -> of(cluster.brokers(), called));
    }

    /** Checks only the links from and to one broker. */
    static Stream<Distrust> of(ClusterState cluster, int id) {
        List<Broker> one =
                cluster.brokers().stream().filter(broker -> broker.id() == id).toList();
        return cluster.brokers().stream().flatMap(called -> of(called.id() == id ? cluster.brokers() : one, called));
    }

    private static Stream<Distrust> of(List<Broker> callers, Broker called) {
        return called.status().certificates().stream()
                .map(own -> new Distrust(called.id(), own.listener(), refusing(callers, called, own)))
                .filter(distrust -> !distrust.callers().isEmpty());
    }

    private static List<Integer> refusing(List<Broker> callers, Broker called, Certificate own) {
        List<X509Certificate> chains = parse(own.chains());
        return callers.stream()
                .filter(caller -> caller.id() != called.id() && !chains.isEmpty())
                .filter(caller -> caller.status().certificates().stream()
                        .filter(theirs -> theirs.listener().equals(own.listener()))
                        .anyMatch(theirs -> refuses(parse(theirs.authorities()), chains)))
                .map(Broker::id)
                .toList();
    }

    /** A broker that lists no authorities gives no evidence. */
    private static boolean refuses(List<X509Certificate> authorities, List<X509Certificate> chains) {
        return !authorities.isEmpty()
                && authorities.stream()
                        .noneMatch(authority -> chains.stream().anyMatch(link -> vouchesFor(authority, link)));
    }

    private static boolean vouchesFor(X509Certificate authority, X509Certificate certificate) {
        if (Arrays.equals(
                authority.getPublicKey().getEncoded(),
                certificate.getPublicKey().getEncoded())) {
            return true;
        }
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static List<X509Certificate> parse(byte[] der) {
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            return List.of();
        }
    }
}
