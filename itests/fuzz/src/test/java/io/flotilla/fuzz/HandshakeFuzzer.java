package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.handshake.BrokerVersions;
import io.flotilla.wire.handshake.LoginRefusedException;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.netty.buffer.Unpooled;
import java.util.List;

/** Whatever a broker answers, a client picks only versions that it knows, and refuses a SCRAM login that the broker cannot prove. */
public final class HandshakeFuzzer {
    private static final short API_VERSIONS_VERSION = 3;

    private HandshakeFuzzer() {}

    /** Returns a response that offers Produce 3 to 9, and the broker's SCRAM messages, one on each line. */
    public static List<byte[]> seeds() {
        return List.of(
                new byte[] {0, 0, 2, 0, 0, 0, 3, 0, 9, 0, 0, 0, 0, 0, 0},
                "r=nonce1,s=c2FsdA==,i=4096,key=value\nv=cHJvb2Y=,key=value".getBytes(ISO_8859_1));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        negotiate(input);
        logIn(new String(input, ISO_8859_1).split("\n", 2));
    }

    private static void negotiate(byte[] response) {
        BrokerVersions versions;
        try {
            versions = new BrokerVersions(
                    ApiVersionsResponse.read(Unpooled.wrappedBuffer(response), API_VERSIONS_VERSION));
        } catch (MalformedMessageException refused) {
            return;
        }
        for (ApiKey api : ApiKey.values()) {
            versions.highest(api).ifPresent(version -> Fuzz.check(api.supports(version), "the version is unknown"));
        }
    }

    private static void logIn(String[] replies) {
        SaslLogin login = SaslLogin.withSecret("SCRAM-SHA-256", "ann", "secret", () -> "nonce");
        login.receive(SaslHandshakeResponse.builder().build());
        try {
            for (String reply : replies) {
                login.nextRequest();
                login.receive(SaslAuthenticateResponse.builder()
                        .authBytes(reply.getBytes(ISO_8859_1))
                        .build());
            }
        } catch (LoginRefusedException refused) {
            Fuzz.check(refused.getMessage() != null, "a refusal has no reason");
        }
        Fuzz.check(!login.isComplete(), "the client trusts a broker that lacks its credential");
    }
}
