package io.flotilla.broker.mirror.source;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.mirror.source.SourceException.Kind;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import java.util.Locale;

/**
 * An address of a link's source, and the explanations of what can go wrong there.
 *
 * @param advertised whether the source named it; otherwise the link's properties did
 */
record Endpoint(ListenerSettings link, HostPort address, boolean advertised) {
    /** Explains a connection that never opened. */
    SourceException notOpened(Closed why) {
        String detail = String.valueOf(why.detail());
        if (why.cause() == Closed.Cause.REMOTE && link.protocol().usesTls()) {
            return tlsFailure(detail);
        }
        String what = why.cause() == Closed.Cause.REFUSED
                ? "Nothing listens at " + address
                : detail.startsWith("unknown host")
                        ? "The host name of " + address + " does not resolve"
                        : address + " is unreachable";
        return new SourceException(Kind.UNAVAILABLE, what + "; " + addressAdvice());
    }

    /** Explains a connection that closed, or sent no Kafka response, before its first answer. */
    SourceException notKafka(String detail) {
        if (link.protocol().usesTls() && detail.contains("TLS")) {
            // In TLS 1.3, the refusal of a client's certificate arrives after the handshake.
            return tlsFailure(detail);
        }
        String tls = link.protocol().usesTls()
                ? "if it requires a client certificate, set " + link.key(TlsProperties.KEYSTORE_LOCATION)
                : "if it uses TLS, set " + protocolKey() + " to SSL or SASL_SSL";
        return new SourceException(
                Kind.UNAVAILABLE,
                address + " accepts connections but does not answer as a Kafka broker; check the port, and " + tls);
    }

    /** Explains a connection that closed at the first request that needs a login. */
    SourceException loginMissing() {
        return new SourceException(
                Kind.UNAVAILABLE,
                address + " closed the connection at the first request; if it requires a login, set " + protocolKey()
                        + " to " + (link.protocol().usesTls() ? "SASL_SSL" : "SASL_PLAINTEXT"));
    }

    SourceException lost() {
        return new SourceException(
                Kind.UNAVAILABLE, "The connection to " + address + " broke; check that the source's broker is running");
    }

    SourceException silent(long timeoutMs) {
        return new SourceException(
                Kind.UNAVAILABLE, address + " did not answer within " + timeoutMs + " ms; " + addressAdvice());
    }

    SourceException stalled(long timeoutMs) {
        return new SourceException(
                Kind.UNAVAILABLE,
                "A response from " + address + " made no progress for " + timeoutMs
                        + " ms; check the network, or raise " + link.key(ClientProperties.REQUEST_TIMEOUT_MS));
    }

    SourceException loginRefused(String why) {
        return new SourceException(Kind.AUTHENTICATION, "The login at " + address + " failed: " + why);
    }

    SourceException noToken(String why) {
        return new SourceException(Kind.AUTHENTICATION, "Link " + link.name() + " has no OAuth token. " + why);
    }

    SourceException tooOld(ApiKey api) {
        return lacks("a suitable version of " + api.title());
    }

    SourceException lacks(String what) {
        return new SourceException(
                Kind.UNSUPPORTED, address + " lacks " + what + "; upgrade the source, or copy with MirrorMaker");
    }

    SourceException otherCluster(String found, String expected) {
        return new SourceException(
                Kind.OTHER_CLUSTER,
                address + " belongs to cluster " + found + ", but the link copies cluster " + expected + "; correct "
                        + link.key(MirrorLinkProperties.BOOTSTRAP_SERVERS) + ", or fail over");
    }

    String protocolKey() {
        return link.key(MirrorLinkProperties.SECURITY_PROTOCOL);
    }

    private String addressAdvice() {
        return advertised
                ? "the source advertises this address, so check that its broker is running and that every broker here can reach it"
                : "check that the source is running, and " + link.key(MirrorLinkProperties.BOOTSTRAP_SERVERS);
    }

    private SourceException tlsFailure(String detail) {
        String text = detail.toLowerCase(Locale.ROOT);
        String why;
        if (text.matches(".*(fatal alert|_alert_).*")) {
            why = text.matches(".*(protocol_version|handshake_failure).*")
                    ? address + " refused the TLS handshake; check " + link.key(TlsProperties.ENABLED_PROTOCOLS)
                            + ", the cipher suites, and whether it requires a client certificate"
                    : address + " requires a client certificate that it trusts; set "
                            + link.key(TlsProperties.KEYSTORE_LOCATION);
        } else if (text.matches(".*(certification path|trust anchors|signature (check failed|does not match)).*")) {
            why = "No trusted authority signed the certificate of " + address + "; set "
                    + link.key(TlsProperties.TRUSTSTORE_LOCATION) + " to the certificate of the source's authority";
        } else if (text.matches(".*(subject alternative|no name matching).*")) {
            why = "The certificate of " + address + " does not name that host; use a name that it has, or leave "
                    + link.key(TlsProperties.VERIFY_HOST_NAMES) + " empty";
        } else if (text.matches(".*(notafter|notbefore).*")) {
            why = "The certificate of " + address
                    + " has expired or is not valid yet; renew it, or correct this broker's clock";
        } else {
            return new SourceException(
                    Kind.UNAVAILABLE,
                    address + " did not complete the TLS handshake; check that this listener uses TLS, and "
                            + protocolKey());
        }
        return new SourceException(Kind.AUTHENTICATION, why);
    }
}
