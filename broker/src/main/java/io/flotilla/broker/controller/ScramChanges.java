package io.flotilla.broker.controller;

import static io.flotilla.broker.config.read.UserPasswords.MAX_NAME_LENGTH;
import static io.flotilla.wire.sasl.ScramMechanism.MAX_SALT_BYTES;

import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataSize;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Deletion;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse.Result;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Decides on changes of SCRAM credentials. A request changes all that it asks for one user, or nothing of that user. Used once. */
@NullMarked
final class ScramChanges {
    private static final int MAX_USERS = 100_000;

    private record UserChanges(List<Deletion> deletions, List<Upsertion> upsertions) {}

    private final MetadataState state;
    private final ScramUsers users;
    private final byte[] newKey;
    private final Growth growth;
    private final Administrators administrators;
    private int userCount;

    /** The users after the changes that this request has made so far. */
    private ScramUsers changed;

    /** Takes secret random bytes, which become the cluster's key if it has none. */
    ScramChanges(MetadataState state, byte[] newKey, Growth growth, Administrators administrators) {
        this.administrators = administrators;
        this.changed = state.scramUsers;
        this.growth = growth;
        this.state = state;
        this.users = state.scramUsers;
        this.newKey = newKey;
        this.userCount = users.byName().size();
    }

    /** Like {@link #alter}, but does nothing once the cluster has had a user: a deleted first user must stay deleted. */
    Outcome<AlterUserScramCredentialsResponse> initialize(AlterUserScramCredentialsRequest request) {
        return users.isInitialized()
                ? Outcome.read(AlterUserScramCredentialsResponse.builder().build())
                : alter(request);
    }

    Outcome<AlterUserScramCredentialsResponse> alter(AlterUserScramCredentialsRequest request) {
        List<MachineRecord> records = new ArrayList<>();
        List<Result> results = new ArrayList<>();
        byUser(request).forEach((name, changes) -> {
            try {
                decide(name, changes).forEach(record -> records.add(RecordType.encode(record)));
                results.add(new Result(name, ErrorCode.NONE.code(), null));
            } catch (Refusal refusal) {
                results.add(new Result(name, refusal.code(), refusal.getMessage()));
            }
        });
        if (!records.isEmpty() && !users.isInitialized()) {
            records.add(0, RecordType.encode(new ClusterScramKeyRecord(newKey)));
        }
        return new Outcome<>(records, new AlterUserScramCredentialsResponse(0, results));
    }

    private static Map<String, UserChanges> byUser(AlterUserScramCredentialsRequest request) {
        Map<String, UserChanges> byUser = new LinkedHashMap<>();
        request.deletions()
                .forEach(deletion -> of(byUser, deletion.name()).deletions().add(deletion));
        request.upsertions()
                .forEach(upsertion -> of(byUser, upsertion.name()).upsertions().add(upsertion));
        return byUser;
    }

    private static UserChanges of(Map<String, UserChanges> byUser, String name) {
        return byUser.computeIfAbsent(name, first -> new UserChanges(new ArrayList<>(), new ArrayList<>()));
    }

    private List<Message> decide(String name, UserChanges changes) {
        require(
                !name.isEmpty() && name.length() <= MAX_NAME_LENGTH,
                ErrorCode.UNACCEPTABLE_CREDENTIAL,
                "A user name must have 1 to " + MAX_NAME_LENGTH + " characters");
        Set<ScramMechanism> seen = new HashSet<>();
        List<Message> records = new ArrayList<>();
        ScramUsers next = changed;
        for (Deletion deletion : changes.deletions()) {
            ScramMechanism mechanism = mechanism(deletion.mechanism(), seen);
            require(
                    users.has(name, mechanism),
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "The user has no " + mechanism.mechanismName() + " credential to delete");
            var removal = new ClusterScramRemovalRecord(name, mechanism.type());
            records.add(removal);
            next = next.without(removal);
        }
        int epoch = users.loginEpoch(name);
        if (changes.upsertions().stream().anyMatch(Upsertion::closeConnections)) {
            Refusal.unlessFormat("Closing a user's connections", FormatGate.LOGIN_EPOCHS, state.features);
            epoch++;
        }
        long addedBytes = 0;
        for (Upsertion upsertion : changes.upsertions()) {
            ScramMechanism mechanism = mechanism(upsertion.mechanism(), seen);
            ClusterScramCredentialRecord credential = credential(upsertion, mechanism, epoch);
            next = next.with(credential);
            records.add(credential);
            // A new password must never wait for capacity. Its salt may be longer, but has a limit.
            addedBytes += users.has(name, mechanism) ? 0 : MetadataSize.growth(state, credential);
        }
        if (!changes.deletions().isEmpty()) {
            administrators.requireOne(state.acls, next);
        }
        growth.admit(MetadataSize.Kind.USERS, addedBytes);
        if (!users.byName().containsKey(name)) {
            require(
                    userCount < MAX_USERS,
                    ErrorCode.POLICY_VIOLATION,
                    "A cluster can have " + MAX_USERS + " users; delete some first");
            userCount++;
        }
        changed = next;
        return records;
    }

    private static ScramMechanism mechanism(byte type, Set<ScramMechanism> seen) {
        ScramMechanism mechanism = ScramMechanism.ofType(type)
                .orElseThrow(() -> new Refusal(
                        ErrorCode.UNSUPPORTED_SASL_MECHANISM, "The mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512"));
        require(
                seen.add(mechanism),
                ErrorCode.DUPLICATE_RESOURCE,
                "The request changes the user's " + mechanism.mechanismName() + " credential twice");
        return mechanism;
    }

    private static ClusterScramCredentialRecord credential(
            Upsertion upsertion, ScramMechanism mechanism, int loginEpoch) {
        require(
                upsertion.iterations() >= ScramMechanism.MIN_ITERATIONS
                        && upsertion.iterations() <= ScramMechanism.MAX_ITERATIONS,
                ErrorCode.UNACCEPTABLE_CREDENTIAL,
                "The iterations must be " + ScramMechanism.MIN_ITERATIONS + " to " + ScramMechanism.MAX_ITERATIONS);
        require(
                upsertion.salt().length > 0 && upsertion.salt().length <= MAX_SALT_BYTES,
                ErrorCode.UNACCEPTABLE_CREDENTIAL,
                "The salt must have 1 to " + MAX_SALT_BYTES + " bytes");
        byte[] salted = upsertion.saltedPassword();
        boolean imported = salted.length == 0 && upsertion.storedKey().length > 0;
        for (byte[] key : imported ? List.of(upsertion.storedKey(), upsertion.serverKey()) : List.of(salted)) {
            require(
                    key.length == mechanism.keyBytes(),
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    (imported ? "Each key" : "The salted password") + " must have " + mechanism.keyBytes() + " bytes");
        }
        return new ClusterScramCredentialRecord(
                upsertion.name(),
                mechanism.type(),
                upsertion.iterations(),
                upsertion.salt(),
                imported ? upsertion.storedKey() : mechanism.hash(mechanism.clientKey(salted)),
                imported ? upsertion.serverKey() : mechanism.serverKey(salted),
                loginEpoch);
    }

    private static void require(boolean holds, ErrorCode error, String otherwise) {
        if (!holds) {
            throw new Refusal(error, otherwise);
        }
    }
}
