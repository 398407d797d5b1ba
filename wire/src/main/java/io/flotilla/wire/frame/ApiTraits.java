package io.flotilla.wire.frame;

import io.flotilla.wire.message.Api;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ElementLimit;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.ProduceRequest;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The handwritten methods of {@link ApiKey}, whose constants the build generates from the schemas. */
@NullMarked
public sealed interface ApiTraits permits ApiKey {
    /** Numbers from here on are Flotilla's own: spoken between brokers, unknown to Kafka. */
    short LOWEST_PRIVATE = 32_000;

    /** What the API's schema declares. */
    Api definition();

    /** Whether only the brokers of a cluster speak it among themselves; Kafka has no such API. */
    default boolean isPrivate() {
        return number() >= LOWEST_PRIVATE;
    }

    /** Whether Flotilla's own commands may send it on a client's connection, although it is private. */
    default boolean forCommands() {
        return definition().forCommands();
    }

    /** Whether the metadata leader must answer; other brokers forward the request to it. */
    default boolean onController() {
        return definition().onController();
    }

    default short number() {
        return definition().key();
    }

    /** The API's name as in the protocol's documentation, for example {@code Fetch}. */
    default String title() {
        return definition().name();
    }

    default short lowestVersion() {
        return definition().lowestVersion();
    }

    default short highestVersion() {
        return definition().highestVersion();
    }

    /**
     * The lowest version to name in an ApiVersions response. It is {@link #lowestVersion}, except that Produce claims
     * version 0, which librdkafka looks for before it uses newer ones (KAFKA-18659); such a request is still refused.
     */
    default short lowestAdvertisedVersion() {
        return number() == ProduceRequest.API_KEY ? 0 : lowestVersion();
    }

    /** Whether a request needs the buffer it was read from for as long as it lives; all but records is copied out of it. */
    default boolean requestHasRecords() {
        return definition().requestHasRecords();
    }

    default boolean supports(short version) {
        return version >= lowestVersion() && version <= highestVersion();
    }

    /** The version of the {@code RequestHeader} before a request; also right for versions not known yet. */
    default short requestHeaderVersion(short version) {
        return (short) (isFlexible(version) ? 2 : 1);
    }

    /**
     * The version of the {@code ResponseHeader} before a response. ApiVersions always has version 0: whoever asks does not
     * know yet what the other side can read (KIP-511).
     */
    default short responseHeaderVersion(short version) {
        return (short) (isFlexible(version) && number() != ApiVersionsRequest.API_KEY ? 1 : 0);
    }

    /**
     * Reads a request's body.
     *
     * @throws MalformedMessageException if the bytes are not such a request
     */
    default ApiMessage readRequest(ByteBuf in, short version) {
        return definition().readRequest(in, version);
    }

    /** Like the shorter form, but returns null and consumes nothing if the request exceeds the limit, which counts what it has. */
    default @Nullable ApiMessage readRequest(ByteBuf in, short version, ElementLimit limit) {
        return definition().readRequest(in, version, limit);
    }

    /**
     * Reads a response's body.
     *
     * @throws MalformedMessageException if the bytes are not such a response
     */
    default ApiMessage readResponse(ByteBuf in, short version) {
        return definition().responseReader().read(in, version);
    }

    private boolean isFlexible(short version) {
        return version >= definition().lowestFlexibleVersion();
    }
}
