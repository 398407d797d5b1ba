package io.flotilla.azure;

import com.azure.core.http.HttpClient;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.http.policy.FixedDelayOptions;
import com.azure.core.http.policy.RetryOptions;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.store.AzureProvider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/** Builds the SDK's client from a broker's settings and environment, and tries it. */
public final class AzureStores implements AzureProvider {
    /** {@link AzureObjectStore} retries whole calls instead, including their tokens and downloads. */
    static final RetryOptions NO_RETRIES = new RetryOptions(new FixedDelayOptions(0, Duration.ofMillis(1)));

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(20);

    private final Map<String, String> environment;
    private final Duration attemptTimeout;

    public AzureStores() {
        this(System.getenv());
    }

    /** @param environment the variables that choose the credential */
    public AzureStores(Map<String, String> environment) {
        this(environment, ATTEMPT_TIMEOUT);
    }

    AzureStores(Map<String, String> environment, Duration attemptTimeout) {
        this.environment = environment;
        this.attemptTimeout = attemptTimeout;
    }

    @Override
    public ObjectStore open(Settings settings, StartProbe probe) throws ObjectStoreException {
        StoreUrl.Container container = settings.container();
        URI endpoint = settings.endpoint();
        BlobContainerClientBuilder builder = new BlobContainerClientBuilder()
                .endpoint(endpoint.toString())
                .containerName(container.name())
                // The first version in which a listing can start at a key. Sovereign clouds get newer ones late.
                .serviceVersion(BlobServiceVersion.V2026_02_06)
                .retryOptions(NO_RETRIES)
                // The transport's timeout would include an upload of any size, so each attempt has its own.
                .httpClient(transport(Duration.ZERO));
        Credentials credentials = new Credentials(environment, settings.isRestoreSource());
        String credential = credentials.addTo(builder, container.account(), endpoint);
        AzureErrors errors = new AzureErrors(container, endpoint, credential, credentials.sasExpiry());
        AzureObjectStore store =
                new AzureObjectStore(builder.buildAsyncClient(), container.prefix(), errors, attemptTimeout);
        probe.run(container, store, store::probe);
        return store;
    }

    /** The JDK's client with its own daemon threads, which may block on an upload's files. It needs no closing. */
    static HttpClient transport(Duration responseTimeout) {
        return new JdkHttpClientBuilder(java.net.http.HttpClient.newBuilder())
                .connectionTimeout(CONNECT_TIMEOUT)
                .responseTimeout(responseTimeout)
                .writeTimeout(Duration.ZERO)
                .build();
    }
}
