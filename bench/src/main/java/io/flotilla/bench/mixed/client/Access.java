package io.flotilla.bench.mixed.client;

/** How a client connects and logs in. Each way has its own listener, which is named after its protocol. */
public enum Access {
    PLAINTEXT("PLAINTEXT", ""),
    TLS("SSL", ""),
    PLAIN("SASL_PLAINTEXT", "PLAIN"),
    SCRAM("SASL_SSL", "SCRAM-SHA-256");

    private final String protocol;
    private final String mechanism;

    Access(String protocol, String mechanism) {
        this.protocol = protocol;
        this.mechanism = mechanism;
    }

    /** The value of {@code security.protocol}. */
    public String protocol() {
        return protocol;
    }

    /** The value of {@code sasl.mechanism}; empty without a login. */
    public String mechanism() {
        return mechanism;
    }

    public boolean usesTls() {
        return protocol.endsWith("SSL");
    }
}
