package io.flotilla.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.S3Error;

/** Translates the SDK's failures into the port's kinds, and into messages with the store's own reason and what to check. */
final class S3Errors {
    /** Codes after which S3 asks for a retry, whatever their HTTP status. */
    private static final Set<String> TRANSIENT = Set.of(
            "InternalError",
            "ServiceUnavailable",
            "SlowDown",
            "RequestTimeout",
            "OperationAborted",
            "IncompleteBody",
            "BadDigest",
            "NoSuchUpload",
            "ExpiredToken");

    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;
    private static final int NOT_IMPLEMENTED = 501;

    private static final String TRY_WITHOUT_CHECKSUMS =
            "if the store refuses checksum headers, set remote.storage.s3.checksums.enable=false";
    private static final String NO_CODE = "no error code";
    private static final int MAX_REASON_CHARS = 1_000;

    private S3Errors() {}

    /** @param action what failed, such as "read KEY" */
    static ObjectStoreException translate(String action, String bucket, RuntimeException failure) {
        if (!(failure instanceof AwsServiceException answer)) {
            return new ObjectStoreException(
                    Kind.UNAVAILABLE, "Failed to " + action + ": " + failure.getMessage(), failure);
        }
        String code = code(answer);
        String message = "Failed to %s: %s (%s, HTTP %d)"
                .formatted(action, explain(code, reason(answer), bucket), code, answer.statusCode());
        return new ObjectStoreException(kindOf(code, answer.statusCode()), message, failure);
    }

    /** Translates the error that DeleteObjects reports for one key. */
    static ObjectStoreException translate(S3Error error, String bucket) {
        String code = oneLine(error.code());
        String reason = explain(code, oneLine(error.message()), bucket);
        return new ObjectStoreException(
                kindOf(code), "Failed to delete %s: %s (%s)".formatted(oneLine(error.key()), reason, code));
    }

    static String code(AwsServiceException answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        return details == null || details.errorCode() == null ? NO_CODE : oneLine(details.errorCode());
    }

    /** The store's message, or else the text of an answer that is not in S3's format, such as a proxy's. May be empty. */
    private static String reason(AwsServiceException answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        if (details == null) {
            return "";
        }
        // The rest of an error in S3's format may repeat the request, with its session token.
        boolean foreign = details.errorCode() == null && details.rawResponse() != null;
        String body = foreign ? new String(details.rawResponse().asByteArrayUnsafe(), UTF_8) : "";
        return oneLine(body.isBlank() ? details.errorMessage() : body.replaceAll("<[^<>]*>", " "));
    }

    private static String oneLine(@Nullable String text) {
        String line = text == null ? "" : text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
        return line.length() <= MAX_REASON_CHARS ? line : line.substring(0, MAX_REASON_CHARS) + "...";
    }

    private static Kind kindOf(String code) {
        return TRANSIENT.contains(code) ? Kind.UNAVAILABLE : Kind.REFUSED;
    }

    private static Kind kindOf(String code, int status) {
        if (code.equals("NoSuchKey")) {
            return Kind.NOT_FOUND;
        } else if (code.equals("InvalidObjectState")) {
            return Kind.ARCHIVED;
        }
        boolean busy = status == REQUEST_TIMEOUT
                || status == TOO_MANY_REQUESTS
                || (status >= SERVER_ERROR && status != NOT_IMPLEMENTED);
        return busy ? Kind.UNAVAILABLE : kindOf(code);
    }

    private static String explain(String code, String reason, String bucket) {
        String advice = advice(code, reason.toLowerCase(Locale.ROOT), bucket);
        if (reason.isEmpty()) {
            return advice.isEmpty() ? "the server gives no reason" : advice;
        }
        return advice.isEmpty() ? reason : advice + "; the store says: " + reason;
    }

    /** What to check; empty if the store's reason is all that is known. */
    private static String advice(String code, String reason, String bucket) {
        return switch (code) {
            case "NoSuchBucket" -> "bucket " + bucket + " does not exist";
            case "InvalidAccessKeyId" -> "the store does not know the credentials' access key id";
            case "SignatureDoesNotMatch" -> "the credentials' secret access key is wrong";
            // Any other reason is more exact than a guess: a KMS key, a bucket policy, a quota.
            case "AccessDenied" ->
                reason.matches("(access ?denied\\.?)?")
                        ? "the credentials need s3:ListBucket, s3:GetObject, s3:PutObject, s3:DeleteObject and"
                                + " s3:AbortMultipartUpload on bucket " + bucket
                                + ", and kms:GenerateDataKey and kms:Decrypt if it uses a KMS key"
                        : "";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                "bucket " + bucket + " is in another region; check remote.storage.s3.region";
            case "XAmzContentSHA256Mismatch", "MissingContentMD5" -> TRY_WITHOUT_CHECKSUMS;
            case "NotImplemented" -> reason.matches(".*(encrypt|kms|delet).*") ? "" : TRY_WITHOUT_CHECKSUMS;
            default -> "";
        };
    }
}
