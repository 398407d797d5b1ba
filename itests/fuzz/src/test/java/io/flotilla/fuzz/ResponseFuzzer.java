package io.flotilla.fuzz;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * A response of any API is refused as malformed, or survives a round trip. Brokers read them too: a peer's stamps, clock and status, and
 * all that a mirror's source sends.
 */
public final class ResponseFuzzer {
    private static final int PREFIX_BYTES = 2 * Short.BYTES;

    private ResponseFuzzer() {}

    /** An input is the API's key, the version and the body. */
    public static List<byte[]> seeds() {
        return RequestFuzzer.seeds();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length < PREFIX_BYTES) {
            return;
        }
        ByteBuf in = Unpooled.wrappedBuffer(input);
        ApiKey api = ApiKey.of(in.readShort()).orElse(null);
        short version = in.readShort();
        if (api != null && api.supports(version)) {
            try {
                RequestFuzzer.checkRoundTrip(api::readResponse, api.readResponse(in, version), version);
            } catch (MalformedMessageException expected) {
                // The one way to refuse a response.
            }
        }
    }
}
