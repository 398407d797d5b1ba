package io.flotilla.log.remote.store;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.net.URI;

/** Opens Azure stores. Module {@code azure} provides it through {@link java.util.ServiceLoader}, so that only its users load the SDK. */
public interface AzureProvider {
    /**
     * How to reach a container.
     *
     * @param endpoint the address of the account's Blob service
     * @param isRestoreSource whether it belongs to another cluster, and so may have a credential of its own
     */
    record Settings(StoreUrl.Container container, URI endpoint, boolean isRestoreSource) {}

    /**
     * Opens a store and tries it.
     *
     * @throws ObjectStoreException if the account, container or credentials are wrong; the message says which, and has no secret
     */
    ObjectStore open(Settings settings, StartProbe probe) throws ObjectStoreException;
}
