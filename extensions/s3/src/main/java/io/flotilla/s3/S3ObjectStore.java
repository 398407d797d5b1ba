package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.store.S3Provider;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The objects under one prefix of a bucket. */
final class S3ObjectStore implements ObjectStore {
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final LazyClient client;
    private final S3Provider.Settings settings;
    private final String bucket;
    private final String root;
    private final long partBytes;
    private final Deletion deletion;

    S3ObjectStore(LazyClient client, S3Provider.Settings settings, long partBytes) {
        this.client = client;
        this.settings = settings;
        this.bucket = settings.bucket().name();
        this.root = settings.bucket().prefix();
        this.partBytes = partBytes;
        this.deletion = new Deletion(bucket);
    }

    /** Lists one key. Unlike the answer to a HEAD request, the answer to this says what is wrong. */
    void probe() throws ObjectStoreException {
        try {
            client.get()
                    .listObjectsV2(
                            request -> request.bucket(bucket).prefix(root).maxKeys(1));
        } catch (SdkException | UncheckedIOException e) {
            throw S3Errors.translate("list objects", bucket, e);
        }
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        try (ContentParts parts = new ContentParts(content)) {
            new Upload(client.get(), settings, root + key).send(parts, partBytes);
        } catch (SdkException | UncheckedIOException e) {
            throw S3Errors.translate("write " + key, bucket, e);
        }
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        String range = "bytes=" + position + "-" + (position + Math.max(1, length) - 1);
        try {
            return client.get()
                    .getObject(request -> request.bucket(bucket).key(root + key).range(range), (response, body) -> {
                        if (position > 0 && response.contentRange() == null) {
                            // Else the client would read the whole object, to keep the connection.
                            body.abort();
                            throw SdkClientException.create("The store ignores the Range header");
                        }
                        long sent = Objects.requireNonNullElse(response.contentLength(), (long) length);
                        return read(body, (int) Math.min(length, sent));
                    });
        } catch (SdkException | UncheckedIOException e) {
            if (e instanceof S3Exception answer && answer.statusCode() == RANGE_NOT_SATISFIABLE) {
                return ByteBuffer.allocate(0);
            }
            if (e instanceof S3Exception answer && isDenial(answer) && isUnlisted(key)) {
                throw new ObjectStoreException(
                        ObjectStoreException.Kind.NOT_FOUND, "Object " + key + " does not exist in bucket " + bucket);
            }
            throw S3Errors.translate("read " + key, bucket, e);
        }
    }

    private static boolean isDenial(S3Exception answer) {
        return answer.awsErrorDetails() != null
                && "AccessDenied".equals(answer.awsErrorDetails().errorCode());
    }

    /** Ceph denies the read of a missing key if the credentials may list only a prefix. False if the listing fails too. */
    private boolean isUnlisted(String key) {
        try {
            // A key sorts before all others that begin with it.
            return list(key, "").objects().stream()
                    .noneMatch(object -> object.key().equals(key));
        } catch (ObjectStoreException e) {
            return false;
        }
    }

    private static ByteBuffer read(InputStream body, int length) {
        byte[] bytes = new byte[length];
        try {
            if (body.readNBytes(bytes, 0, length) < length) {
                throw RetryableException.create("The response ended early");
            }
            return ByteBuffer.wrap(bytes);
        } catch (IOException e) {
            throw RetryableException.create("The response broke off: " + e.getMessage(), e);
        }
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(bucket)
                .prefix(root + prefix)
                .startAfter(after.isEmpty() ? null : root + after)
                .maxKeys(MAX_KEYS)
                .build();
        try {
            // S3 may send an empty page before more keys.
            for (ListObjectsV2Response page : client.get().listObjectsV2Paginator(request)) {
                List<Listed> objects = page.contents().stream()
                        .map(object -> new Listed(
                                object.key().substring(root.length()), object.size(), storageClassOf(object)))
                        // With versioning, SeaweedFS also returns the key after which it should start.
                        .filter(object -> after.isEmpty() || !object.key().equals(after))
                        .toList();
                if (!objects.isEmpty()) {
                    return new Page(objects, Boolean.TRUE.equals(page.isTruncated())).checkedToFollow(after);
                }
            }
            return new Page(List.of(), false);
        } catch (SdkException | UncheckedIOException e) {
            throw S3Errors.translate("list " + prefix, bucket, e);
        }
    }

    /** A listing does not show that Intelligent-Tiering has archived an object; only a read does. */
    private static StorageClass storageClassOf(S3Object object) {
        return switch (String.valueOf(object.storageClassAsString())) {
            case "STANDARD_IA", "ONEZONE_IA", "GLACIER_IR" -> StorageClass.COLD;
            case "GLACIER", "DEEP_ARCHIVE" -> StorageClass.ARCHIVED;
            default -> StorageClass.STANDARD;
        };
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        if (keys.isEmpty()) {
            return;
        }
        try {
            deletion.delete(client.get(), keys.stream().map(key -> root + key).toList());
        } catch (SdkException | UncheckedIOException e) {
            throw S3Errors.translate("delete " + keys.size() + " objects", bucket, e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
