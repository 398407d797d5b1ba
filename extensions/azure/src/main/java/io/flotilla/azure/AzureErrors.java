package io.flotilla.azure;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import com.microsoft.aad.msal4j.MsalServiceException;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.StoreUrl;
import java.net.ConnectException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the SDK's failures into the port's kinds, and into messages that say what to check. The results have neither a cause nor
 * the body of the store's response, because both may quote a URL with its SAS.
 *
 * @param credential the name of the credential in use
 * @param expiry see {@link Credentials#sasExpiry}
 */
record AzureErrors(
        StoreUrl.Container container,
        URI endpoint,
        String credential,
        @Nullable CredentialExpiry expiry) {
    private static final HttpHeaderName ERROR_CODE = HttpHeaderName.fromString("x-ms-error-code");

    /** Codes after which a retry may help, whatever their HTTP status. */
    private static final Set<String> TRANSIENT = Set.of("Md5Mismatch", "OperationTimedOut");

    private static final int FORBIDDEN = 403;
    private static final Set<Integer> BUSY = Set.of(408, 429, 500, 502, 503, 504);
    private static final Set<Integer> TOKEN_REFUSED = Set.of(400, 401, 403);

    /** A SAS's signature, and a JSON Web Token. */
    private static final Pattern SECRET = Pattern.compile("sig=[^&\\s]*|eyJ[\\w.-]*");

    private static final int MAX_REASON_CHARS = 1_000;
    private static final int MAX_CAUSES = 20;

    /** @param action what failed, such as "read KEY" */
    ObjectStoreException translate(String action, Throwable failure) {
        String failed = "Failed to " + action + ": ";
        if (failure instanceof ObjectStoreException known) {
            return new ObjectStoreException(known.kind(), failed + known.getMessage());
        } else if (failure instanceof HttpResponseException answer && answer.getResponse() != null) {
            int status = answer.getResponse().getStatusCode();
            if (status == FORBIDDEN && expiry != null && expiry.time().isBefore(Instant.now())) {
                // As with S3's ExpiredToken, even a broker with a new disk starts.
                return new ObjectStoreException(
                        Kind.UNAVAILABLE,
                        failed + credential + " expired at " + expiry.time() + "; replace it and restart the brokers");
            }
            String header = answer.getResponse().getHeaderValue(ERROR_CODE);
            String code = header == null ? "no error code" : oneLine(header);
            return new ObjectStoreException(
                    kindOf(code, status), "%s%s (%s, HTTP %d)".formatted(failed, advice(code), code, status));
        }
        return new ObjectStoreException(Kind.UNAVAILABLE, failed + reason(endpoint.toString(), failure));
    }

    static ObjectStoreException noToken(String identity, Throwable failure) {
        boolean refused = causes(failure).stream()
                .anyMatch(cause -> cause instanceof MsalServiceException answer
                        && answer.statusCode() != null
                        && TOKEN_REFUSED.contains(answer.statusCode()));
        return new ObjectStoreException(
                refused ? Kind.REFUSED : Kind.UNAVAILABLE,
                "no token for " + identity + ": " + reason("the token service", failure));
    }

    /** Neither a missing container nor a proxy's 404 says that an object is missing. A restore would accept the gap. */
    private static Kind kindOf(String code, int status) {
        if (code.equals("BlobNotFound")) {
            return Kind.NOT_FOUND;
        } else if (code.equals("BlobArchived") || code.equals("BlobBeingRehydrated")) {
            return Kind.ARCHIVED;
        }
        return BUSY.contains(status) || TRANSIENT.contains(code) ? Kind.UNAVAILABLE : Kind.REFUSED;
    }

    private String advice(String code) {
        return switch (code) {
            case "BlobNotFound" -> "the blob does not exist";
            case "ContainerNotFound" ->
                "container " + container.name() + " does not exist in account " + container.account();
            case "AuthenticationFailed", "InvalidAuthenticationInfo" ->
                "account " + container.account() + " rejects " + credential
                        + "; check that it is for this account and has not expired, and check the clock";
            case "AuthorizationPermissionMismatch", "AuthorizationResourceTypeMismatch" ->
                credential + " must read, write, delete and list in container " + container.name()
                        + "; an identity needs the role Storage Blob Data Contributor, and a new role can take ten minutes";
            case "AuthorizationFailure" ->
                "account " + container.account() + " denies access; check its firewall, and " + credential;
            case "KeyBasedAuthenticationNotPermitted" -> "the account allows no keys; use an identity";
            case "BlobArchived", "BlobBeingRehydrated" ->
                "the blob is in the archive tier; rehydrate it, and remove the lifecycle rule that moved it";
            case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold" ->
                "an immutability policy or a legal hold protects the blob";
            case "LeaseIdMissing" -> "another program holds a lease on the blob";
            case "InvalidUri", "ResourceNotFound" ->
                "check that " + endpoint + " serves account " + container.account();
            case "InvalidHeaderValue" -> endpoint + " must support version 2026-02-06 of the Blob service";
            default -> endpoint + " answered with an error";
        };
    }

    /** The innermost cause, because the SDK's wrappers only point to it. */
    private static String reason(String server, Throwable failure) {
        List<Throwable> causes = causes(failure);
        Throwable root = causes.getLast();
        String text =
                oneLine(root.getClass().getSimpleName() + (root.getMessage() == null ? "" : ": " + root.getMessage()));
        if (causes.stream().anyMatch(ConnectException.class::isInstance)) {
            return "cannot connect to " + server + " (" + text + ")";
        }
        return root instanceof TimeoutException ? server + " did not answer in time" : text;
    }

    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    private static String oneLine(String text) {
        String line = SECRET.matcher(text).replaceAll("[hidden]").replaceAll("[\\s\\p{Cc}]+", " ");
        return line.length() <= MAX_REASON_CHARS ? line : line.substring(0, MAX_REASON_CHARS) + "...";
    }
}
