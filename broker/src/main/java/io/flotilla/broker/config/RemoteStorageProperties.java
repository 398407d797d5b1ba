package io.flotilla.broker.config;

import io.flotilla.log.remote.store.StoreUrl;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The properties that say where the object store of tiered storage is, and how a broker reads from it. */
@NullMarked
public final class RemoteStorageProperties {
    public static final Property<Boolean> ENABLE = Property.bool("remote.log.storage.system.enable")
            .byDefault("false")
            .doc("Whether topics may keep their older records in an object store. Needs `remote.storage.url`.");

    public static final Property<StoreUrl> URL = Property.parsed(
                    "remote.storage.url", ValueType.STRING, StoreUrl.FORMS, StoreUrl::parse)
            .emptyIsUnset()
            .doc("The object store, the same on every broker. The bucket or directory must exist, and all brokers must"
                    + " see the same directory. S3 credentials come from where AWS's SDK looks, such as"
                    + " `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`.");

    public static final Property<URI> ENDPOINT = Property.parsed(
                    "remote.storage.s3.endpoint",
                    ValueType.STRING,
                    "an http or https URL",
                    RemoteStorageProperties::endpoint)
            .emptyIsUnset()
            .doc("The address of an S3-compatible store. Unset: AWS.");

    public static final Property<String> REGION = Property.text("remote.storage.s3.region")
            .emptyIsUnset()
            .doc("The bucket's region. Unset: as AWS's SDK finds it, such as from `AWS_REGION`; with an endpoint,"
                    + " `AWS_REGION` or else `us-east-1`.");

    public static final Property<Boolean> PATH_STYLE = Property.bool("remote.storage.s3.path.style.enable")
            .doc(
                    "Whether the bucket's name goes into the path instead of the host name. Unset: only with an endpoint.");

    public static final Property<Boolean> CHECKSUMS = Property.bool("remote.storage.s3.checksums.enable")
            .byDefault("true")
            .doc("Whether uploads carry a CRC that the store verifies. Set `false` for a store that refuses"
                    + " `x-amz-checksum` headers. Reads are always checked.");

    public static final Property<Integer> READER_THREADS = Property.integer("remote.log.reader.threads")
            .range(1, 1_000)
            .byDefault("10")
            .doc("Threads that download from the object store.");

    public static final Property<Long> READ_BUFFER_BYTES = Property.longInteger("remote.storage.read.buffer.bytes")
            .range(1 << 10, Long.MAX_VALUE)
            .byDefault("67108864")
            .doc("Heap for downloaded records. A partition that is being read takes 2 MB, or up to 34 MB with"
                    + " read-ahead; when the buffer is full, partitions take turns.");

    public static final Property<Integer> READ_TIMEOUT_MS = Property.integer("remote.storage.read.timeout.ms")
            .range(1, Integer.MAX_VALUE)
            .byDefault("10000")
            .doc("How long a download may take before its readers get the retriable KAFKA_STORAGE_ERROR. Other"
                    + " partitions of a fetch never wait for it.");

    static final List<Property<?>> ALL = List.of(
            ENABLE, URL, ENDPOINT, REGION, PATH_STYLE, CHECKSUMS, READER_THREADS, READ_BUFFER_BYTES, READ_TIMEOUT_MS);

    private RemoteStorageProperties() {}

    private static URI endpoint(String text) {
        URI uri = text.matches("https?://[\\w.:\\[\\]/-]+") ? URI.create(text) : null;
        if (uri == null || uri.getHost() == null) {
            // Without the text, which may hold a password.
            throw new IllegalArgumentException("must be http://HOST:PORT or https://HOST:PORT, without a user");
        }
        return uri;
    }
}
