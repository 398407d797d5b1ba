package io.flotilla.log.remote.store;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Opens S3 stores. Module {@code s3} provides it through {@link java.util.ServiceLoader}, so that the broker does not depend on AWS's SDK. */
public interface S3Provider {
    /** The server-side encryption that uploads ask for. */
    enum Encryption {
        BUCKET_DEFAULT,
        SSE_S3,
        SSE_KMS
    }

    /**
     * How to reach a bucket.
     *
     * @param endpoint null for AWS
     * @param region null to find it as the SDK does
     * @param pathStyle whether the bucket's name goes into the path instead of the host name
     * @param checksums whether uploads carry the SDK's checksums, which some other stores refuse
     * @param kmsKey only with {@code SSE_KMS}; null for the key that the store manages
     */
    record Settings(
            StoreUrl.Bucket bucket,
            @Nullable URI endpoint,
            @Nullable String region,
            boolean pathStyle,
            boolean checksums,
            Encryption encryption,
            @Nullable String kmsKey) {}

    /**
     * Opens a store and tries it.
     *
     * @throws ObjectStoreException if the bucket, region or credentials are wrong; the message says which
     */
    ObjectStore open(Settings settings, StartProbe probe) throws ObjectStoreException;
}
