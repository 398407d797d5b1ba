package io.flotilla.client;

import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import java.util.function.Supplier;

/** A request that failed. The message tells a user what was tried and what came of it. No stack trace. */
public final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;
    private final Transport transport;

    /** Null unless this is a denial of a known right. */
    private final transient Denial denial;

    /** What failed below the protocol, which has no error codes for it. */
    private enum Transport {
        TLS,
        REFUSED,
        TIMEOUT,
        OLDER_RELEASE,
        OTHER
    }

    private record Denial(String doing, String user, Right right) {}

    private ClientException(ErrorCode error, String message) {
        this(error, message, Transport.OTHER, null);
    }

    private ClientException(ErrorCode error, String message, Transport transport, Denial denial) {
        super(message, null, false, false);
        this.denial = denial;
        this.error = error;
        this.transport = transport;
    }

    /** The broker answered with an error. */
    public static ClientException of(ErrorCode error, String doing, String detail) {
        String why = detail == null || detail.isBlank() ? error.message() : detail;
        if (error == ErrorCode.NOT_CONTROLLER) {
            why += "; `flotilla partition explain __cluster_metadata-0` says more";
        }
        if (isDenial(error)) {
            why += "; the user lacks a right, which `flotilla acl create` grants and the broker's audit log names";
        }
        return new ClientException(error, doing + ": " + why + " (" + error + ")");
    }

    /**
     * The broker denied a right. The message names it, and the command that grants it.
     *
     * @param user null if only the broker knows the principal
     */
    public static ClientException denied(String doing, String user, Right right) {
        String message = doing + ": not authorized: " + right.lackedBy(user) + " (" + right.denial() + ")";
        return new ClientException(right.denial(), message, Transport.OTHER, new Denial(doing, user, right));
    }

    /**
     * Turns a denial of DESCRIBE on a topic or group into one of the operation that the caller was going to need, which implies
     * DESCRIBE, so that one ACL is enough. Returns any other failure as it is.
     */
    public ClientException needing(Right.Operation operation) {
        if (denial == null
                || denial.right().operation() != Right.Operation.DESCRIBE
                || denial.right().resource() == Right.Resource.CLUSTER) {
            return this;
        }
        return denied(
                denial.doing(),
                denial.user(),
                new Right(operation, denial.right().resource(), denial.right().name()));
    }

    /**
     * Runs a read that prepares a change for which only ALTER on the cluster suffices. A denial of DESCRIBE on the cluster then names
     * that right, since granting DESCRIBE would not help.
     */
    public static <T> T beforeAlteringCluster(Supplier<T> read) {
        try {
            return read.get();
        } catch (ClientException e) {
            throw e.denial != null && e.denial.right().equals(Right.Operation.DESCRIBE.onCluster())
                    ? denied(e.denial.doing(), e.denial.user(), Right.Operation.ALTER.onCluster())
                    : e;
        }
    }

    /** The broker could not be talked to. */
    public static ClientException network(String message) {
        return new ClientException(ErrorCode.NETWORK_EXCEPTION, message);
    }

    /** A {@link #network} failure in which the host refused the connection, as it does when no process listens. */
    public static ClientException refused(String message) {
        return new ClientException(ErrorCode.NETWORK_EXCEPTION, message, Transport.REFUSED, null);
    }

    public boolean isRefused() {
        return transport == Transport.REFUSED;
    }

    /** A {@link #network} failure in which a response did not arrive in time. */
    public static ClientException timeout(String message) {
        return new ClientException(ErrorCode.NETWORK_EXCEPTION, message, Transport.TIMEOUT, null);
    }

    public boolean isTimeout() {
        return transport == Transport.TIMEOUT;
    }

    /** A {@link #network} failure in which the broker's release lacks the request, and so closes the connection. */
    public static ClientException olderRelease(String message) {
        return new ClientException(ErrorCode.NETWORK_EXCEPTION, message, Transport.OLDER_RELEASE, null);
    }

    public boolean isOlderRelease() {
        return transport == Transport.OLDER_RELEASE;
    }

    /** Adds the broker's id to a {@link #network} failure, which has only its address. Returns any other failure as it is. */
    public ClientException at(int broker) {
        return error == ErrorCode.NETWORK_EXCEPTION
                ? new ClientException(error, "broker " + broker + ": " + getMessage(), transport, null)
                : this;
    }

    /** The broker refused the client's identity, or the client the broker's. Never retried. */
    public static ClientException authentication(String message) {
        return new ClientException(ErrorCode.SASL_AUTHENTICATION_FAILED, message);
    }

    /** An {@link #authentication} failure that a certificate caused, not a password. */
    public static ClientException tls(String message) {
        return new ClientException(ErrorCode.SASL_AUTHENTICATION_FAILED, message, Transport.TLS, null);
    }

    /** Whether one side refused the other's certificate. */
    public boolean isTlsFailure() {
        return transport == Transport.TLS;
    }

    private static boolean isDenial(ErrorCode error) {
        return error.name().endsWith("_AUTHORIZATION_FAILED");
    }

    /** Whether the user lacks a right. */
    public boolean isDenial() {
        return isDenial(error);
    }

    /** Whether TLS or SASL failed to establish an identity. */
    public boolean isAuthenticationFailure() {
        return error == ErrorCode.SASL_AUTHENTICATION_FAILED;
    }

    /** Trying again will not help. */
    public static ClientException fatal(String message) {
        return new ClientException(ErrorCode.UNKNOWN_SERVER_ERROR, message);
    }

    public static ClientException noSuchPartition(String topic, int partition, int partitions) {
        return fatal(
                "topic " + topic + " has no partition " + partition + "; it has " + partitions + ", counted from 0");
    }

    /**
     * Does nothing when the code says that all is well.
     *
     * @param doing what was tried, as {@code creating topic orders}
     * @param detail the broker's own words, or null
     */
    public static void check(short code, String doing, String detail) {
        ErrorCode error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            throw of(error, doing, detail);
        }
    }

    public ErrorCode error() {
        return error;
    }

    /** Whether the same request may succeed a little later. */
    public boolean retriable() {
        return error.isRetriable();
    }
}
