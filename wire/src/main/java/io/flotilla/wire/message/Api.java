package io.flotilla.wire.message;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * What a definition says about an API; the generated requests hold one each.
 *
 * @param key the API's number
 * @param name as in the protocol's documentation, for example {@code Fetch}
 * @param lowestFlexibleVersion above {@code highestVersion} where no version is flexible
 * @param requestHasRecords whether a request may hold records, which stay in the buffer it was read from
 * @param forCommands whether Flotilla's own commands may send this private request on a client's connection
 * @param onController whether the metadata leader must answer
 */
public record Api(
        short key,
        String name,
        short lowestVersion,
        short highestVersion,
        short lowestFlexibleVersion,
        boolean requestHasRecords,
        boolean forCommands,
        boolean onController,
        Class<? extends ApiMessage> requestType,
        RequestReader requestReader,
        Reader responseReader) {

    /** The {@code read} method of a message. */
    @FunctionalInterface
    public interface Reader {
        ApiMessage read(ByteBuf in, short version);
    }

    /** The {@code read} method of a request. */
    @FunctionalInterface
    public interface RequestReader {
        ApiMessage read(ByteBuf in, short version, ElementLimit limit);
    }

    /** Reads a request of up to a million list elements, or throws {@link MalformedMessageException}. */
    public ApiMessage readRequest(ByteBuf in, short version) {
        return requestReader.read(in, version, ElementLimit.forRequest(in));
    }

    /** Like the shorter form, but returns null and consumes nothing if the request exceeds the limit, which counts what it has. */
    public @Nullable ApiMessage readRequest(ByteBuf in, short version, ElementLimit limit) {
        int start = in.readerIndex();
        try {
            return requestReader.read(in, version, limit);
        } catch (MalformedMessageException e) {
            if (!limit.isExceeded()) {
                throw e;
            }
            in.readerIndex(start);
            return null;
        }
    }
}
