package io.flotilla.azure;

import com.azure.core.credential.AzureSasCredential;
import com.azure.core.credential.TokenCredential;
import com.azure.core.http.policy.RetryPolicy;
import com.azure.identity.AadCredentialBuilderBase;
import com.azure.identity.ClientCertificateCredentialBuilder;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.CredentialBuilderBase;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import com.azure.identity.WorkloadIdentityCredentialBuilder;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Chooses one credential: a key or a SAS, else a workload identity, a service principal or the managed identity. The SDK's default chain goes on
 * when a token service is away, and then keeps the next identity, such as the node's instead of the pod's.
 */
final class Credentials {
    private static final String KEY = "AZURE_STORAGE_KEY";
    private static final String SAS = "AZURE_STORAGE_SAS_TOKEN";
    private static final String RESTORE_SAS = "AZURE_STORAGE_RESTORE_SAS_TOKEN";
    private static final String TOKEN_FILE = "AZURE_FEDERATED_TOKEN_FILE";
    private static final String AUTHORITY = "AZURE_AUTHORITY_HOST";
    private static final String CLIENT_ID = "AZURE_CLIENT_ID";
    private static final String TENANT_ID = "AZURE_TENANT_ID";
    private static final String SECRET = "AZURE_CLIENT_SECRET";
    private static final String CERTIFICATE = "AZURE_CLIENT_CERTIFICATE_PATH";
    private static final String CERTIFICATE_PASSWORD = "AZURE_CLIENT_CERTIFICATE_PASSWORD";
    private static final String SEND_CHAIN = "AZURE_CLIENT_SEND_CERTIFICATE_CHAIN";

    private static final Pattern BASE64 = Pattern.compile("([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{2}(==|[A-Za-z0-9+/]=))?");
    private static final Duration TOKEN_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, String> environment;

    /** The variable from which a SAS would come. */
    private final String sas;

    /** @param isRestoreSource a SAS may be valid for only one container, so the source of a restore can have its own */
    Credentials(Map<String, String> environment, boolean isRestoreSource) {
        this.environment = environment;
        this.sas = isRestoreSource && isSet(RESTORE_SAS) ? RESTORE_SAS : SAS;
    }

    /**
     * Asks no service, so it does not block.
     *
     * @return the credential's name, for messages
     * @throws ObjectStoreException if the variables are malformed or contradict each other
     */
    String addTo(BlobContainerClientBuilder builder, String account, URI endpoint) throws ObjectStoreException {
        if (isSet(KEY) && sas.equals(SAS)) {
            require(!isSet(SAS), "Set " + KEY + " or " + SAS + ", not both");
            require(BASE64.matcher(get(KEY)).matches(), KEY + " must be the account's access key, in Base64");
            builder.credential(new StorageSharedKeyCredential(account, get(KEY)));
            return "the key in " + KEY;
        } else if (isSet(sas)) {
            require(Sas.isWellFormed(get(sas)), sas + " must be only the query of a SAS URL: sv=...&sig=...");
            builder.credential(new AzureSasCredential(get(sas)));
            return sasName();
        }
        require(
                endpoint.getScheme().equals("https"),
                "An identity needs an https endpoint; for " + endpoint + ", set " + KEY + " or " + SAS);
        require(!isSet(AUTHORITY) || get(AUTHORITY).matches("https://[\\w.:/-]+"), AUTHORITY + " must be an https URL");
        Identity identity = identity();
        builder.credential(request -> Mono.defer(() -> identity.tokens().getToken(request))
                .onErrorMap(failure -> AzureErrors.noToken(identity.name(), failure)));
        return identity.name();
    }

    /** Null without a SAS, or if only a stored access policy has its expiry. */
    @Nullable
    CredentialExpiry sasExpiry() {
        return Sas.expiry(get(sas))
                .map(time -> new CredentialExpiry(sasName(), Sas.start(get(sas)).orElse(null), time))
                .orElse(null);
    }

    private String sasName() {
        return "the SAS in " + sas;
    }

    private record Identity(String name, TokenCredential tokens) {}

    private Identity identity() throws ObjectStoreException {
        if (isSet(TOKEN_FILE)) {
            requireApplication(
                    "A workload identity",
                    "; on AKS, annotate the service account with azure.workload.identity/client-id");
            return new Identity(
                    "the workload identity",
                    application(new WorkloadIdentityCredentialBuilder())
                            .tokenFilePath(get(TOKEN_FILE))
                            .build());
        } else if (isSet(SECRET) || isSet(CERTIFICATE)) {
            requireApplication("A service principal", "");
            return isSet(SECRET)
                    ? new Identity(
                            "the service principal with " + SECRET,
                            application(new ClientSecretCredentialBuilder())
                                    .clientSecret(get(SECRET))
                                    .build())
                    : new Identity("the service principal with " + CERTIFICATE, certificate());
        }
        return new Identity(
                "the managed identity (no key, SAS, workload identity or service principal is set)",
                transport(new ManagedIdentityCredentialBuilder())
                        .clientId(isSet(CLIENT_ID) ? get(CLIENT_ID) : null)
                        .build());
    }

    private TokenCredential certificate() {
        ClientCertificateCredentialBuilder builder = application(new ClientCertificateCredentialBuilder())
                .sendCertificateChain(get(SEND_CHAIN).matches("(?i)true|1"));
        return get(CERTIFICATE).matches("(?i).*\\.(pfx|p12)") || isSet(CERTIFICATE_PASSWORD)
                ? builder.pfxCertificate(get(CERTIFICATE))
                        .clientCertificatePassword(get(CERTIFICATE_PASSWORD))
                        .build()
                : builder.pemCertificate(get(CERTIFICATE)).build();
    }

    private void requireApplication(String identity, String advice) throws ObjectStoreException {
        require(
                isSet(CLIENT_ID) && get(TENANT_ID).matches("[A-Za-z0-9.-]+"),
                identity + " needs " + CLIENT_ID + " and " + TENANT_ID + advice);
    }

    private <T extends AadCredentialBuilderBase<T>> T application(T builder) {
        return transport(builder)
                .clientId(get(CLIENT_ID))
                .tenantId(get(TENANT_ID))
                // Else the SDK asks the public cloud about any AZURE_AUTHORITY_HOST that it does not know.
                .disableInstanceDiscovery();
    }

    private static <T extends CredentialBuilderBase<T>> T transport(T builder) {
        return builder.httpClient(AzureStores.transport(TOKEN_TIMEOUT))
                .retryPolicy(new RetryPolicy(AzureStores.NO_RETRIES));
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
