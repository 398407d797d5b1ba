package io.flotilla.fuzz;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.RequestHeader;
import io.flotilla.wire.message.UnwritableMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;

/** A request frame of any API is refused as malformed, or is read as a message that survives writing and reading again. */
public final class RequestFuzzer {
    private RequestFuzzer() {}

    /** Returns a header for every version of every API, before bytes that read as empty or as one-element fields. */
    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (ApiKey api : ApiKey.values()) {
            for (short version = api.lowestVersion(); version <= api.highestVersion(); version++) {
                for (int fill = 0; fill <= 2; fill++) {
                    byte[] frame = new byte[80];
                    Arrays.fill(frame, 11, frame.length, (byte) fill);
                    Unpooled.wrappedBuffer(frame).setShort(0, api.number()).setShort(2, version);
                    seeds.add(frame);
                }
            }
        }
        return seeds;
    }

    public static void fuzzerTestOneInput(byte[] input) {
        ByteBuf frame = Unpooled.wrappedBuffer(input);
        try {
            RequestHeader header = Frames.readRequestHeader(frame);
            ApiKey api = ApiKey.of(header.requestApiKey()).orElse(null);
            short version = header.requestApiVersion();
            if (api != null && api.supports(version)) {
                checkRoundTrip(api::readRequest, api.readRequest(frame, version), version);
            }
        } catch (MalformedMessageException expected) {
            // The one way to refuse a request.
        }
    }

    static void checkRoundTrip(BiFunction<ByteBuf, Short, ApiMessage> reader, ApiMessage message, short version) {
        try {
            ByteBuf written =
                    Unpooled.wrappedBuffer(new byte[message.size(version)]).clear();
            message.write(written, version);
            Fuzz.check(!written.isWritable(), "size() is larger than what write() writes");
            Fuzz.check(reader.apply(written, version).equals(message), "the message changed in a round trip");
        } catch (MalformedMessageException | UnwritableMessageException e) {
            throw new AssertionError("a message that was read does not survive a round trip", e);
        }
    }
}
