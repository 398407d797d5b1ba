package io.flotilla.broker.objectstore;

import static io.flotilla.broker.config.properties.RemoteStorageProperties.AZURE_ENDPOINT;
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
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.AzureProvider;
import io.flotilla.log.remote.store.ClusterStore;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.log.remote.store.OverlayStore;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.net.URI;
import java.nio.file.Path;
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
        if (config.get(AZURE_ENDPOINT) != null
                && url instanceof StoreUrl.Container mine
                && source instanceof StoreUrl.Container other
                && !mine.account().equals(other.account())) {
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    AZURE_ENDPOINT.name() + " serves one account, so " + RESTORE_URL.name() + " must name "
                            + mine.account() + " too");
        }
        ObjectStore own = open(URL, url, config, files);
        if (source == null) {
            return new ClusterStore(own, url);
        }
        try {
            return new ClusterStore(new OverlayStore(own, open(RESTORE_URL, source, config, files)), url);
        } catch (ObjectStoreException e) {
            own.close();
            throw e;
        }
    }

    private static ObjectStore open(Property<StoreUrl> property, StoreUrl url, BrokerConfig config, FileSystem files)
            throws ObjectStoreException {
        StartProbe probe = new KnownStores(config, files).contains(url) ? StartProbe.KNOWN_STORE : StartProbe.NEW_STORE;
        boolean isSource = property.equals(RESTORE_URL);
        try {
            if (url instanceof StoreUrl.Bucket bucket) {
                return openBucket(bucket, config, probe);
            } else if (url instanceof StoreUrl.Container container) {
                URI publicCloud = URI.create("https://" + container.account() + ".blob.core.windows.net");
                URI endpoint = Objects.requireNonNullElse(config.get(AZURE_ENDPOINT), publicCloud);
                return provider(AzureProvider.class, "azure")
                        .open(new AzureProvider.Settings(container, endpoint, isSource), probe);
            }
            Path directory = ((StoreUrl.Directory) url).path();
            FileObjectStore store = isSource
                    ? FileObjectStore.forReading(files, directory)
                    : new FileObjectStore(files, directory, new SystemRandom()::newUuid, new SystemClock()::millis);
            probe.run(url, store, isSource ? store::probeReads : store::probe);
            return store;
        } catch (ObjectStoreException e) {
            throw new ObjectStoreException(e.kind(), property.name() + "=" + url + ": " + e.getMessage(), e);
        }
    }

    private static <T> T provider(Class<T> service, String module) throws ObjectStoreException {
        return ServiceLoader.load(service)
                .findFirst()
                .orElseThrow(
                        () -> new ObjectStoreException(Kind.REFUSED, "Module " + module + " is not on the class path"));
    }

    private static ObjectStore openBucket(StoreUrl.Bucket bucket, BrokerConfig config, StartProbe probe)
            throws ObjectStoreException {
        if (config.get(KMS_KEY) != null && config.get(ENCRYPTION) != S3Provider.Encryption.SSE_KMS) {
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    KMS_KEY.name() + " needs " + ENCRYPTION.name() + "=sse-kms; set that, or remove the key");
        }
        URI endpoint = config.get(ENDPOINT);
        boolean pathStyle = Objects.requireNonNullElse(config.get(PATH_STYLE), endpoint != null);
        return provider(S3Provider.class, "s3")
                .open(
                        new S3Provider.Settings(
                                bucket,
                                endpoint,
                                config.get(REGION),
                                pathStyle,
                                RemoteStorageProperties.usesChecksums(config.get(CHECKSUMS), endpoint),
                                config.get(ENCRYPTION),
                                config.get(KMS_KEY)),
                        probe);
    }
}
