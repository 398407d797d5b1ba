package io.flotilla.azure;

import com.azure.core.credential.AzureSasCredential;
import com.azure.core.credential.TokenCredential;
import com.azure.core.http.HttpClient;
import com.azure.core.http.policy.RetryPolicy;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import com.azure.identity.WorkloadIdentityCredentialBuilder;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Chooses one credential: a key or a SAS, else a workload identity, else the managed identity. The SDK's default chain goes on when a
 * token service is away, and then keeps the next identity, such as the node's instead of the pod's.
 */
final class Credentials {
    private static final String KEY = "AZURE_STORAGE_KEY";
    private static final String SAS = "AZURE_STORAGE_SAS_TOKEN";
    private static final String TOKEN_FILE = "AZURE_FEDERATED_TOKEN_FILE";
    private static final String AUTHORITY = "AZURE_AUTHORITY_HOST";
    private static final String CLIENT_ID = "AZURE_CLIENT_ID";
    private static final String TENANT_ID = "AZURE_TENANT_ID";

    private static final Pattern BASE64 = Pattern.compile("([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{2}(==|[A-Za-z0-9+/]=))?");
    private static final Pattern SIGNED_QUERY = Pattern.compile("(?=.*\\bsig=)\\??([\\w&=.,:+/~-]|%\\p{XDigit}{2})++");
    private static final Pattern EXPIRY = Pattern.compile("\\bse=([0-9TZ:.-]+)");
    private static final Duration TOKEN_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, String> environment;

    Credentials(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Asks no service, so it does not block.
     *
     * @return the credential's name, for messages
     * @throws ObjectStoreException if the variables are malformed or contradict each other
     */
    String addTo(BlobContainerClientBuilder builder, String account, URI endpoint) throws ObjectStoreException {
        if (isSet(KEY)) {
            require(!isSet(SAS), "Set " + KEY + " or " + SAS + ", not both");
            require(BASE64.matcher(get(KEY)).matches(), KEY + " must be the account's access key, in Base64");
            builder.credential(new StorageSharedKeyCredential(account, get(KEY)));
            return "the key in " + KEY;
        } else if (isSet(SAS)) {
            require(
                    SIGNED_QUERY.matcher(get(SAS)).matches(),
                    SAS + " must be only the query of a SAS URL: sv=...&sig=...");
            builder.credential(new AzureSasCredential(get(SAS)));
            return "the SAS in " + SAS;
        }
        require(
                endpoint.getScheme().equals("https"),
                "An identity needs an https endpoint; for " + endpoint + ", set " + KEY + " or " + SAS);
        require(!isSet(AUTHORITY) || get(AUTHORITY).matches("https://[\\w.:/-]+"), AUTHORITY + " must be an https URL");
        String name = isSet(TOKEN_FILE)
                ? "the workload identity"
                : "the managed identity (no key, SAS or workload identity is set)";
        TokenCredential identity = identity();
        builder.credential(request ->
                Mono.defer(() -> identity.getToken(request)).onErrorMap(failure -> AzureErrors.noToken(name, failure)));
        return name;
    }

    /** When the SAS expires, as an ISO 8601 date or time in UTC. Null without a SAS, or if a stored policy has its expiry. */
    @Nullable
    String sasExpiry() {
        Matcher expiry = EXPIRY.matcher(get(SAS).replaceAll("%3[aA]", ":"));
        return expiry.find() ? expiry.group(1) : null;
    }

    private TokenCredential identity() throws ObjectStoreException {
        HttpClient transport = AzureStores.transport(TOKEN_TIMEOUT);
        RetryPolicy noRetries = new RetryPolicy(AzureStores.NO_RETRIES);
        if (!isSet(TOKEN_FILE)) {
            return new ManagedIdentityCredentialBuilder()
                    .clientId(isSet(CLIENT_ID) ? get(CLIENT_ID) : null)
                    .httpClient(transport)
                    .retryPolicy(noRetries)
                    .build();
        }
        require(
                isSet(CLIENT_ID) && get(TENANT_ID).matches("[A-Za-z0-9.-]+"),
                "A workload identity needs " + CLIENT_ID + " and " + TENANT_ID
                        + "; on AKS, annotate the service account with azure.workload.identity/client-id");
        return new WorkloadIdentityCredentialBuilder()
                .tokenFilePath(get(TOKEN_FILE))
                .clientId(get(CLIENT_ID))
                .tenantId(get(TENANT_ID))
                // Else the SDK asks the public cloud about any AZURE_AUTHORITY_HOST that it does not know.
                .disableInstanceDiscovery()
                .httpClient(transport)
                .retryPolicy(noRetries)
                .build();
    }

    private String get(String variable) {
        return environment.getOrDefault(variable, "").strip();
    }

    private boolean isSet(String variable) {
        return !get(variable).isEmpty();
    }

    private static void require(boolean condition, String message) throws ObjectStoreException {
        if (!condition) {
            throw new ObjectStoreException(Kind.REFUSED, message);
        }
    }
}
