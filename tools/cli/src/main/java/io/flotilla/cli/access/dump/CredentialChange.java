package io.flotilla.cli.access.dump;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.client.admin.StoredCredential;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.text.JsonText;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A SCRAM record of Kafka's metadata. Without a credential, it is a removal. */
@NullMarked
record CredentialChange(CredentialId id, @Nullable StoredCredential credential) {
    private static final int MAX_DEPTH = 8;

    /** Parses a record's payload, or throws {@link IllegalArgumentException}. */
    static CredentialChange parse(String payload, boolean removal) {
        JsonNode data;
        try {
            data = JsonText.readData(payload, MAX_DEPTH).path("data");
        } catch (InvalidDataException e) {
            // The parser's message may quote a key.
            throw new IllegalArgumentException("the payload is not valid JSON; dump the metadata again", e);
        }
        int type = data.path("mechanism").asInt();
        ScramMechanism mechanism = ScramMechanism.ofType((byte) type)
                .filter(known -> known.type() == type)
                .orElseThrow(() ->
                        new IllegalArgumentException("the mechanism must be 1 (SCRAM-SHA-256) or 2 (SCRAM-SHA-512)"));
        CredentialId id = new CredentialId(text(data, "name"), mechanism);
        if (removal) {
            return new CredentialChange(id, null);
        }
        int iterations = data.path("iterations").asInt();
        return new CredentialChange(
                id,
                new StoredCredential(
                        mechanism, iterations, text(data, "salt"), text(data, "storedKey"), text(data, "serverKey")));
    }

    private static String text(JsonNode data, String field) {
        if (!data.path(field).isTextual()) {
            throw new IllegalArgumentException("the record has no " + field + "; dump the metadata again");
        }
        return data.path(field).asText();
    }

    void applyTo(Map<CredentialId, StoredCredential> credentials) {
        if (credential == null) {
            credentials.remove(id);
        } else {
            credentials.put(id, credential);
        }
    }
}
