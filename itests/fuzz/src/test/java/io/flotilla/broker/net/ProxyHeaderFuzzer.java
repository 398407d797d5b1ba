package io.flotilla.broker.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.fuzz.Fuzz;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** A PROXY protocol header is refused, or ends within the limit. The result does not depend on how its bytes arrive, or on what follows. */
public final class ProxyHeaderFuzzer {
    private static final String V2 = "0d0a0d0a000d0a515549540a";

    private ProxyHeaderFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of(
                "PROXY TCP4 192.0.2.7 192.0.2.1 40000 9094\r\nrest".getBytes(ISO_8859_1),
                "PROXY TCP6 2001:db8::7 ::ffff:192.0.2.1 1 2\r\n".getBytes(ISO_8859_1),
                "PROXY UNKNOWN\r\n".getBytes(ISO_8859_1),
                HexFormat.of().parseHex(V2 + "20000000"),
                HexFormat.of().parseHex(V2 + "21110011c0000207c00002019c4023860400020000"),
                HexFormat.of().parseHex(V2 + "21210024" + "01".repeat(36)));
    }

    public static void fuzzerTestOneInput(byte[] input) throws ProtocolException {
        ProxyHeader header;
        try {
            header = ProxyHeader.parse(input);
        } catch (ProtocolException refused) {
            return;
        }
        if (header == null) {
            Fuzz.check(input.length < ProxyHeader.MAX_BYTES, "the parser waits beyond its limit");
            return;
        }
        Fuzz.check(header.length() <= Math.min(input.length, ProxyHeader.MAX_BYTES), "the header is too long");
        Fuzz.check(header.equals(ProxyHeader.parse(Arrays.copyOf(input, header.length()))), "later bytes matter");
        for (int length = 0; length < header.length(); length++) {
            Fuzz.check(ProxyHeader.parse(Arrays.copyOf(input, length)) == null, "a part passes as the header");
        }
    }
}
