package io.flotilla.broker.dispatch;

import static io.flotilla.wire.sasl.ScramMechanism.SCRAM_SHA_256;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.authn.LoginEvents;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.ScramChangesTest;
import io.flotilla.broker.coordinator.OneLoop;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramRemovalRecord;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.flotilla.wire.sasl.ScramMechanism;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SaslConnectionTest extends DispatcherFixture {
    private static final ScramUsers ALICE = ScramChangesTest.usersWith("alice", "pencil");
    private static final short FAILED = ErrorCode.SASL_AUTHENTICATION_FAILED.code();

    private final List<AuditEvent> audit = new ArrayList<>();
    private Optional<ScramUsers> users = Optional.of(ALICE);
    private final Authenticators authenticators = new Authenticators(
            BrokerConfig.of(Map.of("node.id", "1")),
            () -> users,
            () -> Acls.NONE,
            new LoginEvents(() -> audit::add, metrics, loop),
            new OneLoop(loop, loop, Processors.FREE),
            loop,
            new SystemRandom());
    private final Authenticator authenticator = authenticators.open(BrokerConfig.of(Map.of(
                    "node.id", "1",
                    "listeners", "SASL_PLAINTEXT://127.0.0.1:9092",
                    "sasl.enabled.mechanisms", "GSSAPI,PLAIN,SCRAM-SHA-256", // GSSAPI has no JAAS entry
                    "connections.max.reauth.ms", "60000",
                    "listener.name.sasl_plaintext.scram-sha-256.connections.max.reauth.ms", "500",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                    + " user_alice=\"a \\\"b\\\";\" user_bob=b0b;"))
            .listeners()
            .interBroker()
            .settings());
    private TestConnection sasl = open();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void noRequestPassesUntilTheLoginIsComplete(int steps) {
        if (steps > 0) {
            handshake("SCRAM-SHA-256", 1);
        }
        if (steps > 1) {
            token("n,,n=alice,r=mine");
        }
        assertClosesAtTheNextRequest();
        assertThat(audit).singleElement().asString().contains("Heartbeat");
    }

    @Test
    void aRequestBehindAFailedLoginDoesNotPass() {
        handshake("PLAIN", 1);
        sasl.request(new SaslAuthenticateRequest("\0bob\0guess".getBytes(UTF_8)), 2, 2);
        assertThat(sasl.responses()).as("before the delay").isZero();
        assertClosesAtTheNextRequest();
        assertThat(audit).singleElement().asString().contains("bob").doesNotContain("guess");
    }

    @Test
    void anUnknownMechanismIsAnsweredWithTheEnabledOnes() {
        assertThat(handshake("GSSAPI", 1))
                .isEqualTo(new SaslHandshakeResponse((short) 33, List.of("PLAIN", "SCRAM-SHA-256")));
        assertThat(sasl.isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"'', '', 0", "mine, '', 0", "x, '', 58", "minemine, '', 58", "'', x, 58"})
    void theFinalNonceHasExactlyTwoForms(String before, String after, short error) {
        assertThat(scram("alice", "pencil", before, after).errorCode()).isEqualTo(error);
    }

    @Test
    void anUnknownUserLooksLikeAWrongPassword() {
        SaslAuthenticateResponse wrong = scram("alice", "guess", "", "");
        sasl = open();
        assertThat(scram("nobody", "guess", "", "")).isEqualTo(wrong);
        assertThat(wrong.errorCode()).isEqualTo(FAILED);
        assertThat(saltAndIterations("nobody"))
                .isEqualTo(saltAndIterations("nobody"))
                .isNotEqualTo(saltAndIterations("somebody"))
                .endsWith(",i=4096");
    }

    @ParameterizedTest
    @CsvSource({"pencil, 0", "another, 58", ", 58"})
    void aLoginWhoseSaltChangesGetsNoVerdictUntilItsRetry(String storedPassword, short errorOfRetry) {
        String proof = prove("alice", "pencil", "", "");
        users = Optional.of(
                storedPassword == null
                        ? withoutSha256(ALICE)
                        : withPassword(storedPassword, "new salt".getBytes(UTF_8)));
        sasl.request(new SaslAuthenticateRequest(proof.getBytes(UTF_8)), 2, 2);
        loop.advance(100);
        assertThat(sasl.isClosed()).isTrue();
        assertThat(sasl.responses()).isZero();

        sasl = open();
        assertThat(scram("alice", "pencil", "", "").errorCode()).isEqualTo(errorOfRetry);
    }

    @ParameterizedTest
    @CsvSource({"pencil, 0", "another, 58"})
    void aLoginWhoseSaltStaysIsCheckedAgainstTheNewestPassword(String storedPassword, short error) {
        String proof = prove("alice", "pencil", "", "");
        users = Optional.of(withPassword(
                storedPassword, ALICE.credentialOrDecoy("alice", SCRAM_SHA_256).salt()));

        assertThat(token(proof).errorCode()).isEqualTo(error);
    }

    @Test
    void beforeTheUsersAreLoadedTheClientGetsNoVerdict() {
        users = Optional.empty();
        handshake("SCRAM-SHA-256", 1);
        sasl.request(new SaslAuthenticateRequest("n,,n=alice,r=mine".getBytes(UTF_8)), 2, 2);
        assertThat(sasl.isClosed()).isTrue();
        assertThat(sasl.responses()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSessionEndsForClientsThatCannotReauthenticate(int handshakeVersion) {
        byte[] token = "\0bob\0b0b".getBytes(UTF_8);
        handshake("PLAIN", handshakeVersion);
        if (handshakeVersion == 0) {
            sasl.bytes(Unpooled.wrappedBuffer(token));
        } else {
            sasl.request(new SaslAuthenticateRequest(token), 0, 2);
        }
        loop.advance(59_000);
        sasl.request(heartbeat("g"), VERSION, 3);
        heartbeats.asked.get(0).answer().complete(answer(ErrorCode.NONE));
        loop.advance(1_000);
        assertClosesAtTheNextRequest();
    }

    @Test
    void aReauthenticationWaitsForEarlierResponsesAndRenewsTheSession() {
        handshake("PLAIN", 1);
        assertThat(token("\0alice\0a \"b\";").sessionLifetimeMs()).isEqualTo(60_000);
        sasl.request(heartbeat("g"), VERSION, 7);
        loop.advance(70_000);
        sasl.request(new SaslHandshakeRequest("PLAIN"), 1, 8);
        assertThat(sasl.responses()).isZero();

        heartbeats.asked.get(0).answer().complete(answer(ErrorCode.NONE));
        loop.run();
        sasl.response(ApiKey.HEARTBEAT, VERSION, 7);
        sasl.response(ApiKey.SASL_HANDSHAKE, 1, 8);
        token("\0alice\0a \"b\";");
        sasl.request(heartbeat("g"), VERSION, 9);

        assertThat(heartbeats.asked)
                .hasSize(2)
                .allSatisfy(asked -> assertThat(asked.context().principal()).isEqualTo(Principal.user("alice")));
    }

    @ParameterizedTest
    @CsvSource({"PLAIN, keep the user", "SCRAM-SHA-256, keep the mechanism"})
    void aReauthenticationCannotChangeWhoTheClientIs(String mechanism, String message) {
        handshake("PLAIN", 1);
        token("\0alice\0a \"b\";");
        handshake(mechanism, 1);
        assertThat(token("\0bob\0b0b").errorMessage()).contains(message);
        assertThat(sasl.isClosed()).isTrue();
    }

    @Test
    void aConnectionReauthenticatesAtMostOnceASecond() {
        for (int login = 0; login < 2; login++) {
            assertThat(handshake("PLAIN", 1).errorCode()).isZero();
            token("\0bob\0b0b");
        }
        loop.advance(700);
        assertThat(handshake("PLAIN", 1).errorCode()).isEqualTo(ErrorCode.ILLEGAL_SASL_STATE.code());
        assertThat(handshake("PLAIN", 1).errorCode()).isZero();
        assertThat(token("\0bob\0b0b").errorCode()).isZero();
    }

    @Test
    void aSessionShorterThanASecondWaitsForItsReauthentication() {
        scram("alice", "pencil", "", "");
        scram("alice", "pencil", "", "");
        sasl.request(new SaslHandshakeRequest("SCRAM-SHA-256"), 1, 5);
        loop.advance(699);
        assertThat(sasl.responses()).isZero();
        loop.advance(1);
        assertThat(((SaslHandshakeResponse) sasl.response(ApiKey.SASL_HANDSHAKE, 1, 5)).errorCode())
                .isZero();
    }

    @Test
    void deletingAUserClosesItsConnectionsEvenIfItIsCreatedAgain() {
        TestConnection namesake = sasl;
        handshake("PLAIN", 1);
        token("\0alice\0a \"b\";");
        sasl = open();
        TestConnection waiting = sasl;
        scram("alice", "pencil", "", "");
        sasl.request(heartbeat("g"), VERSION, 3);

        change(Optional.of(withoutSha256(ALICE)), 0);
        change(Optional.of(ALICE), 0);
        sasl = open();
        scram("alice", "pencil", "", "");
        loop.advance(5_000);

        assertThat(waiting.isClosed()).isTrue();
        assertThat(sasl.isClosed()).as("a login after the deletion").isFalse();
        assertThat(namesake.isClosed()).as("a user of the JAAS entry").isFalse();
        heartbeats.asked.get(0).answer().complete(answer(ErrorCode.NONE));
    }

    @Test
    void aNewPasswordAnotherMechanismAndMissingMetadataCloseNothing() {
        scram("alice", "pencil", "", "");
        var sha512 = new ClusterScramCredentialRecord(
                "alice", ScramMechanism.SCRAM_SHA_512.type(), 4096, new byte[1], new byte[64], new byte[64], 0);

        change(Optional.of(ScramChangesTest.usersWith("alice", "another")), 5_000);
        change(Optional.of(withoutSha256(ALICE.with(sha512))), 5_000);
        change(Optional.empty(), 5_000);
        change(Optional.of(ScramUsers.NONE), 5_000);

        assertThat(sasl.isClosed()).isFalse();
    }

    @Test
    void aHigherLoginEpochClosesOnlyTheEarlierLogins() {
        TestConnection earlier = sasl;
        scram("alice", "pencil", "", "");
        ClusterScramCredentialRecord old = ALICE.credentialOrDecoy("alice", SCRAM_SHA_256);
        ScramUsers raised = ALICE.with(new ClusterScramCredentialRecord(
                "alice", old.mechanism(), old.iterations(), old.salt(), old.storedKey(), old.serverKey(), 1));

        change(Optional.of(raised), 0);
        sasl = open();
        scram("alice", "pencil", "", "");
        change(Optional.of(raised), 5_000);

        assertThat(earlier.isClosed()).isTrue();
        assertThat(sasl.isClosed()).isFalse();
    }

    @Test
    void aPlainLoginOfAStoredUserEndsWithThatUser() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1", "listeners", "SASL_PLAINTEXT://127.0.0.1:9093", "sasl.enabled.mechanisms", "PLAIN"));
        sasl = open(authenticators.open(config.listeners().interBroker().settings()));
        handshake("PLAIN", 1);
        assertThat(token("\0alice\0pencil").errorCode()).isZero();

        change(Optional.of(withoutSha256(ALICE)), 5_000);

        assertThat(sasl.isClosed()).isTrue();
    }

    private static ScramUsers withoutSha256(ScramUsers known) {
        return known.without(new ClusterScramRemovalRecord("alice", SCRAM_SHA_256.type()));
    }

    private static ScramUsers withPassword(String password, byte[] salt) {
        byte[] salted = SCRAM_SHA_256.saltedPassword(password, salt, 4096);
        byte[] storedKey = SCRAM_SHA_256.hash(SCRAM_SHA_256.clientKey(salted));
        return ALICE.with(new ClusterScramCredentialRecord(
                "alice", SCRAM_SHA_256.type(), 4096, salt, storedKey, SCRAM_SHA_256.serverKey(salted), 0));
    }

    private void change(Optional<ScramUsers> next, long thenWaitMs) {
        users = next;
        authenticators.usersChanged();
        loop.advance(thenWaitMs);
    }

    private void assertClosesAtTheNextRequest() {
        int handled = heartbeats.asked.size();
        sasl.request(heartbeat("g"), VERSION, 99);
        loop.advance(100);
        assertThat(heartbeats.asked).hasSize(handled);
        assertThat(sasl.isClosed()).isTrue();
    }

    private String saltAndIterations(String user) {
        sasl = open();
        handshake("SCRAM-SHA-256", 1);
        return new String(token("n,,n=" + user + ",r=mine").authBytes(), UTF_8).split(",", 2)[1];
    }

    /** Logs in with a proof that is right for the password, and for a nonce with text around it. */
    private SaslAuthenticateResponse scram(String user, String password, String before, String after) {
        return token(prove(user, password, before, after));
    }

    /** Starts a login, and returns the client's last message. */
    private String prove(String user, String password, String before, String after) {
        handshake("SCRAM-SHA-256", 1);
        String first = "n=" + user + ",r=mine";
        String challenge = new String(token("n,," + first).authBytes(), UTF_8);
        String[] parts = challenge.split(",", -1);
        String last = "c=biws,r=" + before + parts[0].substring(2) + after;
        byte[] key = SCRAM_SHA_256.clientKey(
                SCRAM_SHA_256.saltedPassword(password, Base64.getDecoder().decode(parts[1].substring(2)), 4096));
        byte[] signature =
                SCRAM_SHA_256.hmac(SCRAM_SHA_256.hash(key), (first + "," + challenge + "," + last).getBytes(UTF_8));
        return last + ",p=" + Base64.getEncoder().encodeToString(ScramMechanism.xor(key, signature));
    }

    private TestConnection open() {
        return open(authenticator);
    }

    private TestConnection open(Authenticator listener) {
        TestConnection connection =
                new TestConnection(loop, dispatcher.client(listener, new AddressTickets(1, null, new SystemRandom())));
        connections.add(connection);
        return connection;
    }

    private SaslHandshakeResponse handshake(String mechanism, int version) {
        sasl.request(new SaslHandshakeRequest(mechanism), version, 1);
        loop.advance(100);
        return (SaslHandshakeResponse) sasl.response(ApiKey.SASL_HANDSHAKE, version, 1);
    }

    private SaslAuthenticateResponse token(String text) {
        sasl.request(new SaslAuthenticateRequest(text.getBytes(UTF_8)), 2, 2);
        loop.advance(100);
        return (SaslAuthenticateResponse) sasl.response(ApiKey.SASL_AUTHENTICATE, 2, 2);
    }
}
