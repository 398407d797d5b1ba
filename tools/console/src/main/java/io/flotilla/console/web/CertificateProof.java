package io.flotilla.console.web;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.http.server.Request;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/** A client certificate that the TLS handshake has verified. Its session needs it in every request, and ends when it expires. */
record CertificateProof(X509Certificate certificate, String user) implements Session.Proof {
    /** Names the user as the listener would. Throws a {@link Refusal} if it cannot. */
    static CertificateProof of(Request request, ListenerSettings listener) {
        X509Certificate certificate = request.certificate();
        if (certificate == null) {
            throw Refusal.denied("Your browser sent no certificate. Install one that listener " + listener.name()
                    + " trusts, and restart the browser.");
        }
        String user = listener.principalName(certificate)
                .filter(name -> !name.isEmpty())
                .orElseThrow(() -> Refusal.denied("No rule of ssl.principal.mapping.rules matches your certificate, "
                        + certificate.getSubjectX500Principal().getName() + "."));
        return new CertificateProof(certificate, user);
    }

    @Override
    public boolean fits(Request request) {
        return certificate.equals(request.certificate());
    }

    /** A TLS session can outlive the certificate. */
    @Override
    public Optional<Identity> identity() {
        return Instant.now().isAfter(certificate.getNotAfter().toInstant())
                ? Optional.empty()
                : Optional.of(new Identity(user, null));
    }
}
