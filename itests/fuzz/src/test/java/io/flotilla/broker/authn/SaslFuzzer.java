package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Each parser of SASL messages reads any bytes, or refuses them with {@link MalformedTokenException}. */
public final class SaslFuzzer {
    private SaslFuzzer() {}

    /** Returns a valid message for each parser. */
    public static List<byte[]> seeds() {
        return Stream.of(
                        "alice\0alice\0secret",
                        "n,a=a=2Cb,n=a=2Cb,r=nonce,key=value",
                        "c=biws,r=nonce,key=value,p=cHJvb2Y=",
                        "n,,\1auth=Bearer a.b.c\1key=value\1\1")
                .map(message -> message.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        readOrRefuse(SaslMessages::plain, input);
        readOrRefuse(SaslMessages::scramFirst, input);
        readOrRefuse(SaslMessages::scramFinal, input);
        readOrRefuse(SaslMessages::bearer, input);
    }

    private static void readOrRefuse(Consumer<byte[]> parser, byte[] input) {
        try {
            parser.accept(input);
        } catch (MalformedTokenException expected) {
            // The one way to refuse a message.
        }
    }
}
