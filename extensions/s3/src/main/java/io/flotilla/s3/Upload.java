package io.flotilla.s3;

import io.flotilla.log.remote.store.S3Provider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/** Sends one object: in one request, or in parts if it is large. Throws the SDK's exceptions. */
final class Upload {
    // S3's limits. Only the last part may be smaller.
    private static final long MIN_PART_BYTES = 5L << 20;
    private static final int MAX_PARTS = 10_000;

    /** A socket has no timeout for writes, so a request gets the time that it needs at this rate, and a minute. */
    private static final long MIN_BYTES_PER_SECOND = 512 << 10;

    private final S3Client client;
    private final String bucket;
    private final String key;
    private final @Nullable ChecksumAlgorithm checksum;
    private final @Nullable ServerSideEncryption encryption;
    private final @Nullable String kmsKey;

    Upload(S3Client client, S3Provider.Settings settings, String key) {
        this.client = client;
        this.bucket = settings.bucket().name();
        this.key = key;
        this.checksum = settings.checksums() ? ChecksumAlgorithm.CRC32 : null;
        this.encryption = switch (settings.encryption()) {
            case BUCKET_DEFAULT -> null;
            case SSE_S3 -> ServerSideEncryption.AES256;
            case SSE_KMS -> ServerSideEncryption.AWS_KMS;
        };
        this.kmsKey = settings.kmsKey();
    }

    /** The size of each part but the last: as preferred, within S3's limits. */
    static long partBytes(long length, long preferred) {
        return Math.max(Math.max(preferred, MIN_PART_BYTES), (length + MAX_PARTS - 1) / MAX_PARTS);
    }

    void send(ContentParts content, long preferredPartBytes) {
        long length = content.length();
        long partBytes = partBytes(length, preferredPartBytes);
        if (length <= partBytes) {
            client.putObject(
                    request -> request.bucket(bucket)
                            .key(key)
                            .checksumAlgorithm(checksum)
                            .serverSideEncryption(encryption)
                            .ssekmsKeyId(kmsKey)
                            .overrideConfiguration(timeFor(length)),
                    content.part(0, length));
        } else {
            sendInParts(content, partBytes);
        }
    }

    private void sendInParts(ContentParts content, long partBytes) {
        String id = client.createMultipartUpload(request -> request.bucket(bucket)
                        .key(key)
                        .checksumAlgorithm(checksum)
                        .serverSideEncryption(encryption)
                        .ssekmsKeyId(kmsKey))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long start = 0; start < content.length(); start += partBytes) {
                parts.add(
                        sendPart(id, parts.size() + 1, content, start, Math.min(partBytes, content.length() - start)));
            }
            client.completeMultipartUpload(request ->
                    request.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)));
        } catch (RuntimeException failure) {
            // No listing shows the parts, but they cost money until the upload is aborted.
            try {
                client.abortMultipartUpload(
                        request -> request.bucket(bucket).key(key).uploadId(id));
            } catch (SdkException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
    }

    private CompletedPart sendPart(String id, int number, ContentParts content, long start, long length) {
        UploadPartResponse sent = client.uploadPart(
                request -> request.bucket(bucket)
                        .key(key)
                        .uploadId(id)
                        .partNumber(number)
                        .checksumAlgorithm(checksum)
                        .overrideConfiguration(timeFor(length)),
                content.part(start, length));
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(sent.eTag())
                .checksumCRC32(checksum == null ? null : sent.checksumCRC32())
                .build();
    }

    private static AwsRequestOverrideConfiguration timeFor(long bytes) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(Duration.ofMinutes(1).plusSeconds(bytes / MIN_BYTES_PER_SECOND))
                .build();
    }
}
