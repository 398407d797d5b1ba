package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.util.Objects;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Translates the SDK's failures into the port's kinds, and into messages that name the setting to check. */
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

    private S3Errors() {}

    /** @param action what failed, such as "read KEY" */
    static ObjectStoreException translate(String action, String bucket, RuntimeException failure) {
        if (!(failure instanceof AwsServiceException answer)) {
            return new ObjectStoreException(
                    Kind.UNAVAILABLE, "Failed to " + action + ": " + failure.getMessage(), failure);
        }
        AwsErrorDetails details = Objects.requireNonNullElseGet(
                answer.awsErrorDetails(), () -> AwsErrorDetails.builder().build());
        String code = Objects.requireNonNullElse(details.errorCode(), "no error code");
        String message = "Failed to %s: %s (%s, HTTP %d)"
                .formatted(action, explain(code, bucket, details), code, answer.statusCode());
        return new ObjectStoreException(kindOf(code, answer.statusCode()), message, failure);
    }

    /** The kind of the error that a batch delete reports for one key. */
    static Kind kindOf(String code) {
        return TRANSIENT.contains(code) ? Kind.UNAVAILABLE : Kind.REFUSED;
    }

    private static Kind kindOf(String code, int status) {
        if (code.equals("NoSuchKey")) {
            return Kind.NOT_FOUND;
        }
        boolean busy = status == REQUEST_TIMEOUT
                || status == TOO_MANY_REQUESTS
                || (status >= SERVER_ERROR && status != NOT_IMPLEMENTED);
        return busy ? Kind.UNAVAILABLE : kindOf(code);
    }

    private static String explain(String code, String bucket, AwsErrorDetails details) {
        return switch (code) {
            case "NoSuchBucket" -> "bucket " + bucket + " does not exist";
            case "InvalidAccessKeyId" -> "the store does not know the credentials' access key id";
            case "SignatureDoesNotMatch" -> "the credentials' secret access key is wrong";
            case "AccessDenied" ->
                "the credentials need s3:ListBucket, s3:GetObject, s3:PutObject, s3:DeleteObject and"
                        + " s3:AbortMultipartUpload on bucket " + bucket;
            case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                "bucket " + bucket + " is in another region; check remote.storage.s3.region";
            case "NotImplemented", "XAmzContentSHA256Mismatch", "MissingContentMD5" ->
                "the store refuses the request; try remote.storage.s3.checksums.enable=false";
            default -> Objects.requireNonNullElse(details.errorMessage(), "the server gives no reason");
        };
    }
}
