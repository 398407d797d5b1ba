package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStoreException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Deletes objects with one request, or one by one where the store lacks DeleteObjects. Thread-safe. */
final class Deletion {
    private static final Logger LOG = LoggerFactory.getLogger(Deletion.class);

    private static final int NOT_FOUND = 404;

    /** A bucket that refuses all deletions must not get a request for each key. */
    private static final int MAX_REFUSALS = 16;

    private final String bucket;

    /** Set once the store has refused DeleteObjects and then deleted the same keys one by one. */
    private volatile boolean singleDeletes;

    Deletion(String bucket) {
        this.bucket = bucket;
    }

    /** Also throws the SDK's exceptions. */
    void delete(S3Client client, List<String> keys) throws ObjectStoreException {
        if (singleDeletes) {
            deleteEach(client, keys);
            return;
        }
        try {
            deleteAll(client, keys);
        } catch (S3Exception answer) {
            if (answer.isThrottlingException()) {
                throw answer;
            }
            // Stores have no common code for a request that they lack, so the test is whether single deletes work.
            deleteEach(client, keys);
            ObjectStoreException refusal = S3Errors.translate("delete several objects at once", bucket, answer);
            if (!refusal.isRetriable()) {
                singleDeletes = true;
                LOG.info("Deleting objects one by one from now on. {}", refusal.getMessage());
            }
        }
    }

    private void deleteAll(S3Client client, List<String> keys) throws ObjectStoreException {
        List<ObjectIdentifier> objects = keys.stream()
                .map(key -> ObjectIdentifier.builder().key(key).build())
                .toList();
        List<S3Error> errors = client.deleteObjects(request -> request.bucket(bucket)
                        .delete(delete -> delete.objects(objects).quiet(true)))
                .errors();
        // The request succeeds even if no key could be deleted.
        for (S3Error error : errors) {
            if (!"NoSuchKey".equals(error.code())) {
                throw S3Errors.translate(error, bucket);
            }
        }
    }

    /** A hold on one object does not keep the others. */
    private void deleteEach(S3Client client, List<String> keys) throws ObjectStoreException {
        List<ObjectStoreException> refusals = new ArrayList<>();
        for (int i = 0; i < keys.size() && refusals.size() < MAX_REFUSALS; i++) {
            try {
                deleteOne(client, keys.get(i));
            } catch (S3Exception answer) {
                ObjectStoreException failure = S3Errors.translate("delete " + keys.get(i), bucket, answer);
                if (failure.isRetriable()) {
                    throw failure;
                }
                refusals.add(failure);
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.get(0);
        }
    }

    private void deleteOne(S3Client client, String key) {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(key));
        } catch (S3Exception answer) {
            // Unlike S3, some stores answer 404 for a missing object. So does a proxy that has lost its store.
            boolean missing = answer.statusCode() == NOT_FOUND
                    && (S3Errors.code(answer).equals("NoSuchKey") || !isListed(client, key));
            if (!missing) {
                throw answer;
            }
        }
    }

    private boolean isListed(S3Client client, String key) {
        return client
                .listObjectsV2Paginator(
                        request -> request.bucket(bucket).prefix(key).maxKeys(1))
                .contents()
                .stream()
                .limit(1)
                .anyMatch(object -> object.key().equals(key));
    }
}
