package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Deletion;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse;
import io.flotilla.wire.message.DescribeUserScramCredentialsRequest;
import io.flotilla.wire.message.DescribeUserScramCredentialsResponse;
import io.flotilla.wire.sasl.ScramMechanism;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Manages SCRAM users. Kafka lets a request name a user only once, so each mechanism takes its own. Failures are {@link ClientException}s. */
@NullMarked
public final class Users {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int CREDENTIALS_PER_REQUEST = 200;

    private final KafkaClient client;

    public Users(KafkaClient client) {
        this.client = client;
    }

    /** Returns the mechanisms of each user, by name. */
    public SortedMap<String, List<ScramMechanism>> list() {
        return client.retrying(() -> {
            DescribeUserScramCredentialsResponse response =
                    client.call(new DescribeUserScramCredentialsRequest(List.of()));
            client.check(
                    response.errorCode(), "listing users", response.errorMessage(), Operation.DESCRIBE.onCluster());
            SortedMap<String, List<ScramMechanism>> users = new TreeMap<>();
            for (DescribeUserScramCredentialsResponse.Result user : response.results()) {
                users.put(
                        user.user(),
                        user.credentialInfos().stream()
                                .flatMap(info -> ScramMechanism.ofType(info.mechanism()).stream())
                                .sorted()
                                .toList());
            }
            return users;
        });
    }

    /** Creates or replaces a user's credentials for all mechanisms. The password itself is not sent. */
    public void setPassword(String name, String password) {
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            List<Upsertion> upsertions = List.of(upsertion(name, password, mechanism, false));
            alter(new AlterUserScramCredentialsRequest(List.of(), upsertions), "creating user " + name);
        }
    }

    /** Like {@link #setPassword}, and in the same step has all brokers close the user's connections. Only for Flotilla. */
    public void setPasswordAndCloseConnections(String name, String password) {
        client.retry(() -> ClusterFormat.require(client, "closing connections", FormatGate.LOGIN_EPOCHS.since()));
        List<Upsertion> upsertions = Arrays.stream(ScramMechanism.values())
                .map(mechanism -> upsertion(name, password, mechanism, true))
                .toList();
        alter(new AlterUserScramCredentialsRequest(List.of(), upsertions), "changing the password of " + name);
    }

    private static Upsertion upsertion(String name, String password, ScramMechanism mechanism, boolean closes) {
        int iterations = ScramMechanism.MIN_ITERATIONS;
        byte[] random = new byte[mechanism.keyBytes()];
        RANDOM.nextBytes(random);
        byte[] salt = ScramMechanism.salt(random);
        byte[] salted = mechanism.saltedPassword(password, salt, iterations);
        return new Upsertion(name, mechanism.type(), iterations, salt, salted, new byte[0], new byte[0], closes);
    }

    /** Gives each user exactly these credentials. Each user changes atomically, and a failed call can be repeated. Only for Flotilla. */
    public void importCredentials(Map<String, List<StoredCredential>> users) {
        client.retry(() -> ClusterFormat.require(client));
        Map<String, List<ScramMechanism>> existing = list();
        List<Deletion> deletions = new ArrayList<>();
        List<Upsertion> upsertions = new ArrayList<>();
        users.forEach((name, credentials) -> {
            if (upsertions.size() >= CREDENTIALS_PER_REQUEST) {
                importBatch(deletions, upsertions);
                deletions.clear();
                upsertions.clear();
            }
            credentials.forEach(credential -> upsertions.add(credential.upsertion(name)));
            // Otherwise the replaced password would still work with the other mechanism.
            existing.getOrDefault(name, List.of()).stream()
                    .filter(mechanism -> credentials.stream().noneMatch(each -> each.mechanism() == mechanism))
                    .forEach(mechanism -> deletions.add(new Deletion(name, mechanism.type())));
        });
        if (!upsertions.isEmpty()) {
            importBatch(deletions, upsertions);
        }
    }

    private void importBatch(List<Deletion> deletions, List<Upsertion> upsertions) {
        alter(new AlterUserScramCredentialsRequest(deletions, upsertions), "importing users");
    }

    /** Deletes all credentials of a user, and returns whether there were any. */
    public boolean delete(String name) {
        List<Deletion> all = Arrays.stream(ScramMechanism.values())
                .map(mechanism -> new Deletion(name, mechanism.type()))
                .toList();
        // Flotilla takes them together, so that a refusal leaves the user whole.
        if (client.retrying(() -> ClusterFormat.isFlotilla(client)) && delete(name, all)) {
            return true;
        }
        boolean found = false;
        for (Deletion deletion : all) {
            found |= delete(name, List.of(deletion));
        }
        return found;
    }

    private boolean delete(String name, List<Deletion> deletions) {
        try {
            alter(new AlterUserScramCredentialsRequest(deletions, List.of()), "deleting user " + name);
            return true;
        } catch (ClientException e) {
            if (e.error() != ErrorCode.RESOURCE_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private void alter(AlterUserScramCredentialsRequest request, String doing) {
        client.retrying(() -> {
            AlterUserScramCredentialsResponse response = client.call(request);
            response.results()
                    .forEach(each ->
                            client.check(each.errorCode(), doing, each.errorMessage(), Operation.ALTER.onCluster()));
            return response;
        });
    }
}
