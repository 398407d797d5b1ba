package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Manages SCRAM users, and logs in rightly and wrongly. */
public final class LoginSteps implements Family {
    private static final byte[] SALT = {1, 2, 3, 4};
    private static final List<String> USERS = List.of("u", "v");
    /** Every user's salted password, for both mechanisms and any iterations. A client needs no more than that to log in. */
    private static final byte SECRET = 42;

    private static final class Changes {
        boolean mixed;
    }

    @Override
    public String name() {
        return "logins";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                writing("alter users", 5, LoginSteps::alter),
                reading("describe users", 4, LoginSteps::describe),
                reading("log in with PLAIN", 3, LoginSteps::plain),
                reading("log in with SCRAM", 2, LoginSteps::scram),
                reading("SASL out of order", 3, LoginSteps::outOfOrder),
                AclSteps.GRANT);
    }

    @Override
    public void cleanUp(Client client) {
        for (byte mechanism = 1; mechanism <= 2; mechanism++) {
            var request = new AlterUserScramCredentialsRequestData();
            for (String user : USERS) {
                request.deletions()
                        .add(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName(client.name(user))
                                .setMechanism(mechanism));
            }
            client.quietly(request, ApiMessage.class);
        }
    }

    private static String user(Client client) {
        return client.dice().mostly(client.name(client.dice().among(USERS)), "");
    }

    private static byte mechanism(Dice dice) {
        return dice.mostly(dice.oneOf(1, 2), 0, 3).byteValue();
    }

    private static byte[] saltedPassword(int mechanism) {
        byte[] salted = new byte[mechanism == 1 ? 32 : 64];
        Arrays.fill(salted, SECRET);
        return salted;
    }

    private static void alter(Client client) {
        Dice dice = client.dice();
        var request = new AlterUserScramCredentialsRequestData();
        List<String> users = dice.some(() -> user(client));
        for (String user : users) {
            byte mechanism = mechanism(dice);
            if (dice.chance(35)) {
                request.deletions()
                        .add(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName(user)
                                .setMechanism(mechanism));
            } else {
                boolean empty = dice.chance(2);
                client.condition(empty, "an empty salt");
                request.upsertions()
                        .add(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                                .setName(user)
                                .setMechanism(mechanism)
                                .setIterations(dice.mostly(dice.oneOf(4096, 16_384), 4095, 16_385, 0, -1))
                                .setSalt(empty ? new byte[0] : SALT)
                                .setSaltedPassword(saltedPassword(mechanism)));
            }
        }
        client.conditionOnRepeats(users, "a user twice");
        client.state(Changes.class, Changes::new).mixed |=
                !request.deletions().isEmpty() && !request.upsertions().isEmpty();
        client.anyUser().send(request);
        client.settle();
    }

    private static void describe(Client client) {
        Dice dice = client.dice();
        var users = dice.some(() -> new DescribeUserScramCredentialsRequestData.UserName().setName(user(client)));
        client.condition(client.state(Changes.class, Changes::new).mixed, "after one request deleted and added");
        // Kafka never answers a null list that it denies.
        boolean all = dice.chance(15);
        (all ? client : client.anyUser())
                .send(new DescribeUserScramCredentialsRequestData().setUsers(all ? null : users));
    }

    private static void handshake(Client client, String mechanism) {
        client.disconnect(Client.STRANGER);
        client.on(Client.STRANGER).send(new SaslHandshakeRequestData().setMechanism(mechanism), 1, ApiMessage.class);
    }

    private static SaslAuthenticateRequestData token(String text) {
        return new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Shows whether the connection is logged in, or closed. */
    private static void probe(Client client) {
        client.send(new DescribeClusterRequestData());
    }

    private static void plain(Client client) {
        String user = client.guestPrincipal().substring("User:".length());
        String password = Endpoint.PASSWORD;
        handshake(client, "PLAIN");
        client.send(token(client.dice()
                .oneOf(
                        "\0" + user + "\0" + password,
                        user + "\0" + user + "\0" + password,
                        "other\0" + user + "\0" + password,
                        "\0" + user + "\0wrong",
                        "\0nobody\0" + password,
                        "\0" + user + "\0",
                        "\0\0" + password,
                        user,
                        "\0" + user + "\0" + password + "\0more")));
        probe(client);
    }

    private static void scram(Client client) {
        Dice dice = client.dice();
        int type = dice.between(1, 2);
        String user = client.name(dice.among(USERS));
        var known = client.quietly(
                new DescribeUserScramCredentialsRequestData()
                        .setUsers(List.of(new DescribeUserScramCredentialsRequestData.UserName().setName(user))),
                DescribeUserScramCredentialsResponseData.class);
        client.condition(
                known.results().get(0).credentialInfos().stream().noneMatch(info -> info.mechanism() == type),
                "an unknown user");
        ScramMechanism mechanism = type == 1 ? ScramMechanism.SCRAM_SHA_256 : ScramMechanism.SCRAM_SHA_512;
        handshake(client, mechanism.mechanismName());
        String first = "n=" + user + ",r=nonce";
        var challenge = exchangeNonces(client, dice.mostly("n,,", "x,,", "n,a=other,") + first);
        if (challenge.errorCode() == 0) {
            String serverFirst = new String(challenge.authBytes(), StandardCharsets.UTF_8);
            String last = "c=biws," + dice.mostly(serverFirst.substring(0, serverFirst.indexOf(',')), "r=other");
            byte[] proof = proof(
                    mechanism, saltedPassword(dice.mostly(type, 3 - type)), first + "," + serverFirst + "," + last);
            exchangeNonces(client, last + ",p=" + Base64.getEncoder().encodeToString(proof));
        }
        probe(client);
    }

    /** The server's nonce, and the signature that depends on it, are left out. */
    private static SaslAuthenticateResponseData exchangeNonces(Client client, String text) {
        return client.start(token(text), client.version(ApiKeys.SASL_AUTHENTICATE))
                .masking(json -> ((ObjectNode) json)
                        .put("authBytes", json.path("authBytes").asText().replaceFirst("^(r=nonce|v=)[^,]+", "$1")))
                .await(SaslAuthenticateResponseData.class);
    }

    private static byte[] proof(ScramMechanism mechanism, byte[] saltedPassword, String conversation) {
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            byte[] clientKey = formatter.clientKey(saltedPassword);
            return ScramFormatter.xor(
                    clientKey,
                    formatter.hmac(formatter.storedKey(clientKey), conversation.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void outOfOrder(Client client) {
        Dice dice = client.dice();
        String connection = dice.oneOf(Client.STRANGER, Client.STRANGER, "plaintext", Client.GUEST + " again");
        client.disconnect(connection);
        client.on(connection);

        for (int i = 0; i < 2; i++) {
            ApiMessage request = dice.oneOf(
                    new SaslHandshakeRequestData()
                            .setMechanism(dice.oneOf("PLAIN", "SCRAM-SHA-256", "plain", "OAUTHBEARER", "")),
                    new SaslHandshakeRequestData().setMechanism("PLAIN"),
                    token("\0nobody\0wrong"),
                    new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"),
                    new DescribeClusterRequestData());
            client.condition(i > 0 && connection.equals(Client.STRANGER), "the second request before a login");
            client.send(request);
            // After version 0 come bare tokens, not requests.
            if (request instanceof SaslHandshakeRequestData && client.version(ApiKeys.SASL_HANDSHAKE) == 0) {
                return;
            }
        }
    }
}
