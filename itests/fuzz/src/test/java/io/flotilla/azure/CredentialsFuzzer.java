package io.flotilla.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.storage.blob.BlobContainerClientBuilder;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.remote.ObjectStoreException;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Azure's key is refused, or decodes. A SAS is refused, or is a URL's whole query. Nothing here builds a client. */
public final class CredentialsFuzzer {
    /** Without https, a blank input is refused instead of choosing an identity. */
    private static final URI ENDPOINT = URI.create("http://127.0.0.1/account");

    private CredentialsFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of(
                "bWFkZSB1cA==".getBytes(UTF_8), "?sv=1&st=2029-01-01&se=2030-01-01T00%3A00Z&sig=a%2Bb".getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String text = new String(input, UTF_8).strip();
        if (isAccepted(new Credentials(Map.of("AZURE_STORAGE_KEY", text), false))) {
            Fuzz.check(Base64.getDecoder().decode(text).length > 0, "the key is empty");
        }
        Credentials sas = new Credentials(Map.of("AZURE_STORAGE_SAS_TOKEN", text), false);
        if (isAccepted(sas)) {
            Fuzz.check(URI.create(ENDPOINT + "?" + text).getRawQuery().equals(text), "the SAS is more than a query");
            Fuzz.check(!String.valueOf(sas.sasExpiry()).contains("sig="), "the expiry shows the signature");
        }
    }

    private static boolean isAccepted(Credentials credentials) {
        try {
            credentials.addTo(new BlobContainerClientBuilder(), "account", ENDPOINT);
            return true;
        } catch (ObjectStoreException refused) {
            return false;
        }
    }
}
