package io.flotilla.broker.metadata.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The cluster's SCRAM credentials. Immutable; nobody may change the arrays in its records.
 *
 * @param key the secret from which decoys are derived; null until the cluster gets its first credential
 * @param byName each user's credentials by mechanism type; every user has at least one
 */
@NullMarked
public record ScramUsers(
        @Nullable ClusterScramKeyRecord key, TreePMap<String, TreePMap<Byte, ClusterScramCredentialRecord>> byName) {
    /** The length of the key. */
    public static final int KEY_BYTES = 32;

    /** A cluster that has never had a user. */
    public static final ScramUsers NONE = new ScramUsers(null, TreePMap.empty());

    /** Whether the cluster has ever had a user. */
    public boolean isInitialized() {
        return key != null;
    }

    /** Whether the user has a credential for the mechanism. */
    public boolean has(String name, ScramMechanism mechanism) {
        return credentials(name).containsKey(mechanism.type());
    }

    /** Returns a user's credentials by mechanism type; none for an unknown user. */
    public TreePMap<Byte, ClusterScramCredentialRecord> credentials(String name) {
        return byName.getOrDefault(name, TreePMap.empty());
    }

    /** Counts how often the user's connections were closed; 0 for an unknown user. Logins at a lower epoch have ended. */
    public int loginEpoch(String name) {
        return credentials(name).values().stream()
                .mapToInt(ClusterScramCredentialRecord::loginEpoch)
                .max()
                .orElse(0);
    }

    /**
     * Returns the credential, or else a decoy that no password matches. A decoy's salt looks real and is the same on all brokers and at all
     * times, so a client cannot tell which users exist.
     */
    public ClusterScramCredentialRecord credentialOrDecoy(String name, ScramMechanism mechanism) {
        // Derived for real users too, so that both take the same time.
        byte[] seed = mechanism.hmac(key == null ? new byte[KEY_BYTES] : key.key(), name.getBytes(UTF_8));
        byte[] noKey = new byte[mechanism.keyBytes()];
        ClusterScramCredentialRecord decoy = new ClusterScramCredentialRecord(
                name, mechanism.type(), ScramMechanism.MIN_ITERATIONS, ScramMechanism.salt(seed), noKey, noKey, 0);
        return credentials(name).getOrDefault(mechanism.type(), decoy);
    }

    public ScramUsers with(ClusterScramKeyRecord record) {
        return new ScramUsers(record, byName);
    }

    public ScramUsers with(ClusterScramCredentialRecord record) {
        return new ScramUsers(
                key, byName.plus(record.name(), credentials(record.name()).plus(record.mechanism(), record)));
    }

    public ScramUsers without(ClusterScramRemovalRecord record) {
        TreePMap<Byte, ClusterScramCredentialRecord> rest =
                credentials(record.name()).minus(record.mechanism());
        return new ScramUsers(key, rest.isEmpty() ? byName.minus(record.name()) : byName.plus(record.name(), rest));
    }

    /** Returns the records that re-create this state. */
    public List<Message> toRecords() {
        List<Message> records = new ArrayList<>();
        if (key != null) {
            records.add(key);
        }
        byName.values().forEach(credentials -> records.addAll(credentials.values()));
        return records;
    }
}
