package io.flotilla.wire.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Uses the example exchange of RFC 7677. */
class ScramClientTest {
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String CHALLENGE =
            "r=" + NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";

    private final ScramClient client = new ScramClient(ScramMechanism.SCRAM_SHA_256, "user", "pencil", NONCE);

    @Test
    void bothSidesProveThemselves() {
        assertThat(client.first()).isEqualTo("n,,n=user,r=" + NONCE);
        assertThat(client.proof(CHALLENGE)).endsWith(",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        client.verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThatThrownBy(() -> client.verify("v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="))
                .hasMessageContaining("did not prove");
    }

    @Test
    void aForeignOrWeakChallengeGetsNoProof() {
        assertThatThrownBy(() -> client.proof(CHALLENGE.replace(NONCE, "other")))
                .hasMessageContaining("not for this login");
        assertThatThrownBy(() -> client.proof(CHALLENGE.replace("4096", "1"))).hasMessageContaining("1 iterations");
    }
}
