package io.flotilla.broker.controller;

import static io.flotilla.wire.sasl.ScramMechanism.SCRAM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Deletion;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public final class ScramChangesTest {
    private static final byte[] KEY = new byte[ScramUsers.KEY_BYTES];
    private static final Upsertion ALICE = upsertion("alice", "pencil");

    private final Controllers controller = Controllers.withBrokers(1);

    /** Returns the users of a cluster with one SCRAM-SHA-256 credential. */
    public static ScramUsers usersWith(String name, String password) {
        Controllers controller = Controllers.withBrokers(1);
        alter(controller, List.of(), List.of(upsertion(name, password)));
        return controller.image().scramUsers();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1, 4096, 8, 32, UNACCEPTABLE_CREDENTIAL",
        "bob, 3, 4096, 8, 32, UNSUPPORTED_SASL_MECHANISM",
        "bob, 1, 4095, 8, 32, UNACCEPTABLE_CREDENTIAL",
        "bob, 1, 16385, 8, 32, UNACCEPTABLE_CREDENTIAL",
        "bob, 1, 4096, 0, 32, UNACCEPTABLE_CREDENTIAL",
        "bob, 2, 4096, 8, 32, UNACCEPTABLE_CREDENTIAL"
    })
    void aBadCredentialFailsOnlyItsUser(String name, byte type, int iterations, int salt, int salted, ErrorCode error) {
        Upsertion bad = new Upsertion(
                name, type, iterations, new byte[salt], new byte[salted], new byte[0], new byte[0], false);
        assertThat(alter(controller, List.of(), List.of(bad, ALICE))).containsExactly(error, ErrorCode.NONE);
        assertThat(controller.image().scramUsers().byName()).containsOnlyKeys("alice");
    }

    @ParameterizedTest
    @CsvSource({
        "32, 32, NONE",
        "31, 32, UNACCEPTABLE_CREDENTIAL",
        "32, 0, UNACCEPTABLE_CREDENTIAL",
        "0, 0, UNACCEPTABLE_CREDENTIAL"
    })
    void anImportNeedsBothKeys(int stored, int server, ErrorCode error) {
        Upsertion keys = new Upsertion(
                "bob", (byte) 1, 4096, new byte[8], new byte[0], new byte[stored], new byte[server], false);
        assertThat(alter(controller, List.of(), List.of(keys))).containsExactly(error);
    }

    @Test
    void aUsersChangesApplyTogetherOrNotAtAll() {
        assertThat(alter(controller, List.of(), List.of(ALICE, ALICE))).containsExactly(ErrorCode.DUPLICATE_RESOURCE);
        assertThat(alter(controller, List.of(new Deletion("alice", (byte) 2)), List.of(ALICE)))
                .containsExactly(ErrorCode.RESOURCE_NOT_FOUND);
        assertThat(controller.image().scramUsers()).isEqualTo(ScramUsers.NONE);
    }

    @Test
    void theNextLeaderKnowsTheUsersAndDoesNotRecreateADeletedFirstOne() {
        AlterUserScramCredentialsRequest first = new AlterUserScramCredentialsRequest(List.of(), List.of(ALICE));
        controller.run(machine -> machine.initializeUsers(first, KEY));
        Controllers next = controller.afterLossFrom(controller.log.size(), 2);

        assertThat(alter(next, List.of(new Deletion("alice", (byte) 1)), List.of()))
                .containsExactly(ErrorCode.NONE);
        next.run(machine -> machine.initializeUsers(first, KEY));

        assertThat(next.image().scramUsers().byName()).isEmpty();
    }

    @Test
    void closingConnectionsWaitsForItsFormatAndOutlastsARotation() {
        Upsertion closing =
                new Upsertion("alice", (byte) 1, 4096, new byte[8], new byte[32], new byte[0], new byte[0], true);
        Controllers held = new Controllers(Map.of("controller.quorum.voters", "0@127.0.0.1:9092"));
        held.join(0);
        assertThat(alter(held, List.of(), List.of(closing))).containsExactly(ErrorCode.INVALID_CONFIG);

        var format = UpdateFeaturesRequest.Update.builder()
                .feature("flotilla.version")
                .maxVersionLevel((short) FormatGate.LOGIN_EPOCHS.since())
                .upgradeType((byte) 1)
                .build();
        held.run(machine -> machine.updateFeatures(new UpdateFeaturesRequest(1000, List.of(format), false)));
        assertThat(alter(held, List.of(), List.of(ALICE))).containsExactly(ErrorCode.NONE);
        assertThat(held.image().scramUsers().loginEpoch("alice")).isZero();
        alter(held, List.of(), List.of(closing));
        alter(held, List.of(), List.of(ALICE));

        assertThat(held.image().scramUsers().loginEpoch("alice")).isOne();
    }

    private static Upsertion upsertion(String name, String password) {
        byte[] salt = {1, 2, 3};
        return new Upsertion(
                name,
                SCRAM_SHA_256.type(),
                4096,
                salt,
                SCRAM_SHA_256.saltedPassword(password, salt, 4096),
                new byte[0],
                new byte[0],
                false);
    }

    private static List<ErrorCode> alter(Controllers controller, List<Deletion> deletions, List<Upsertion> upsertions) {
        return controller
                .run(machine -> machine.alterUsers(
                        new AlterUserScramCredentialsRequest(deletions, upsertions), KEY, Permissions.ALL))
                .results()
                .stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }
}
