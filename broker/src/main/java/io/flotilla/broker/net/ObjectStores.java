package io.flotilla.broker.net;

import static io.flotilla.broker.config.properties.RemoteStorageProperties.CHECKSUMS;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.ENABLE;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.ENCRYPTION;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.ENDPOINT;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.KMS_KEY;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.PATH_STYLE;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.REGION;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.RESTORE_URL;
import static io.flotilla.broker.config.properties.RemoteStorageProperties.URL;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.log.remote.store.OverlayStore;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StoreUrl;
import java.net.URI;
import java.util.Objects;
import java.util.ServiceLoader;
import org.jspecify.annotations.NullMarked;

/** Opens the object store that a broker's properties name. */
@NullMarked
public final class ObjectStores {
    private ObjectStores() {}

    /**
     * Opens the store and tries it, which blocks for ten seconds at most per URL. The caller closes it.
     *
     * @throws ObjectStoreException if the properties or credentials are wrong; the message says which
     */
    public static ObjectStore open(BrokerConfig config, FileSystem files) throws ObjectStoreException {
        StoreUrl url = config.get(URL);
        if (url == null) {
            throw new ObjectStoreException(
                    Kind.REFUSED, ENABLE.name() + " is true, so set " + URL.name() + " to " + StoreUrl.FORMS);
        }
        StoreUrl source = config.get(RESTORE_URL);
        if (url.equals(source)) {
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    RESTORE_URL.name() + " is only for reading, so set " + URL.name() + " to another place");
        }
        ObjectStore own = openOwn(url, config, files);
        if (source == null) {
            return own;
        }
        try {
            return new OverlayStore(
                    own,
                    source instanceof StoreUrl.Directory directory
                            ? FileObjectStore.openForReading(files, directory.path())
                            : openBucket((StoreUrl.Bucket) source, config));
        } catch (ObjectStoreException e) {
            own.close();
            throw new ObjectStoreException(e.kind(), RESTORE_URL.name() + "=" + source + ": " + e.getMessage(), e);
        }
    }

    private static ObjectStore openOwn(StoreUrl url, BrokerConfig config, FileSystem files)
            throws ObjectStoreException {
        try {
            return url instanceof StoreUrl.Directory directory
                    ? FileObjectStore.open(
                            files, directory.path(), new SystemRandom()::newUuid, new SystemClock()::millis)
                    : openBucket((StoreUrl.Bucket) url, config);
        } catch (ObjectStoreException e) {
            throw new ObjectStoreException(e.kind(), URL.name() + "=" + url + ": " + e.getMessage(), e);
        }
    }

    private static ObjectStore openBucket(StoreUrl.Bucket bucket, BrokerConfig config) throws ObjectStoreException {
        if (config.get(KMS_KEY) != null && config.get(ENCRYPTION) != S3Provider.Encryption.SSE_KMS) {
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    KMS_KEY.name() + " needs " + ENCRYPTION.name() + "=sse-kms; set that, or remove the key");
        }
        S3Provider provider = ServiceLoader.load(S3Provider.class)
                .findFirst()
                .orElseThrow(() -> new ObjectStoreException(Kind.REFUSED, "Module s3 is not on the class path"));
        URI endpoint = config.get(ENDPOINT);
        boolean pathStyle = Objects.requireNonNullElse(config.get(PATH_STYLE), endpoint != null);
        return provider.open(new S3Provider.Settings(
                bucket,
                endpoint,
                config.get(REGION),
                pathStyle,
                config.get(CHECKSUMS),
                config.get(ENCRYPTION),
                config.get(KMS_KEY)));
    }
}
