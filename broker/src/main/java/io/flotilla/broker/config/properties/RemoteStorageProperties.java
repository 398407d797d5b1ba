package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.log.remote.store.S3Provider.Encryption;
import io.flotilla.log.remote.store.StoreUrl;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The properties that say where the object store of tiered storage is, and how a broker reads from it. */
@NullMarked
public final class RemoteStorageProperties {
    private static final String ENCRYPTIONS = "bucket-default or sse-s3 or sse-kms";

    static final Section SECTION = new Section();

    public static final Property<Boolean> ENABLE = SECTION.bool("remote.log.storage.system.enable")
            .byDefault("false")
            .doc("Whether topics may keep their older records in an object store. Needs `remote.storage.url`.");

    public static final Property<StoreUrl> URL = SECTION.parsed(
                    "remote.storage.url", ValueType.STRING, StoreUrl.FORMS, StoreUrl::parse)
            .emptyIsUnset()
            .doc("The object store, the same on every broker. The bucket, container or directory must exist, and all"
                    + " brokers must see the same directory. Credentials come from the environment.");

    public static final Property<StoreUrl> RESTORE_URL = SECTION.parsed(
                    "remote.storage.restore.url", ValueType.STRING, StoreUrl.FORMS, StoreUrl::parse)
            .emptyIsUnset()
            .doc("Another cluster's store to restore from, as in a rehearsal. Brokers only read it, with the same"
                    + " settings. Keep it while restored tiered topics have records there.");

    public static final Property<URI> ENDPOINT = SECTION.parsed(
                    "remote.storage.s3.endpoint",
                    ValueType.STRING,
                    "an http or https URL",
                    RemoteStorageProperties::endpoint)
            .emptyIsUnset()
            .doc("The address of an S3-compatible store. Unset: AWS.");

    public static final Property<String> REGION = SECTION.text("remote.storage.s3.region")
            .emptyIsUnset()
            .doc("The bucket's region. Unset: as AWS's SDK finds it, such as from `AWS_REGION`; with an endpoint,"
                    + " `AWS_REGION` or else `us-east-1`.");

    public static final Property<Boolean> PATH_STYLE = SECTION.bool("remote.storage.s3.path.style.enable")
            .doc(
                    "Whether the bucket's name goes into the path instead of the host name. Unset: only with an endpoint.");

    public static final Property<Boolean> CHECKSUMS = SECTION.bool("remote.storage.s3.checksums.enable")
            .doc(
                    "Whether uploads carry a CRC that the store verifies. Set `false` for a store that refuses"
                            + " `x-amz-checksum` headers. Reads are always checked. Unset: `true`, except for Google's endpoint.");

    public static final Property<Encryption> ENCRYPTION = SECTION.parsed(
                    "remote.storage.s3.encryption", ValueType.STRING, ENCRYPTIONS, RemoteStorageProperties::encryption)
            .emptyIsUnset()
            .byDefault("bucket-default")
            .doc("The server-side encryption that uploads ask for. `bucket-default` asks for none, so the bucket's own"
                    + " setting applies.");

    public static final Property<String> KMS_KEY = SECTION.text("remote.storage.s3.kms.key.id")
            .emptyIsUnset()
            .doc("With `sse-kms`, the id, ARN or alias of the KMS key. Unset: the key that the store manages, on AWS"
                    + " `aws/s3`.");

    public static final Property<URI> AZURE_ENDPOINT = SECTION.parsed(
                    "remote.storage.azure.endpoint",
                    ValueType.STRING,
                    "an http or https URL",
                    RemoteStorageProperties::endpoint)
            .emptyIsUnset()
            .doc("The account's Blob service. Unset: `https://ACCOUNT.blob.core.windows.net`.");

    public static final Property<Integer> READER_THREADS = SECTION.integer("remote.log.reader.threads")
            .range(1, 1_000)
            .byDefault("10")
            .doc("Downloads from the object store that partitions share, each on one connection. Twice as many are"
                    + " kept for partitions that have no download running.");

    public static final Property<Long> READ_BUFFER_BYTES = SECTION.longInteger("remote.storage.read.buffer.bytes")
            .range(1 << 10, Long.MAX_VALUE)
            .byDefault("67108864")
            .doc("Heap for downloaded records. A partition that is being read takes 2 MiB, or up to half of it with"
                    + " read-ahead; when the buffer is full, partitions take turns.");

    public static final Property<Integer> READ_TIMEOUT_MS = SECTION.integer("remote.storage.read.timeout.ms")
            .range(1, Integer.MAX_VALUE)
            .byDefault("10000")
            .doc("How long a download may take before its readers get the retriable KAFKA_STORAGE_ERROR. Other"
                    + " partitions of a fetch never wait for it.");

    public static final Property<Long> FETCH_RATE = SECTION.longInteger("remote.log.manager.fetch.max.bytes.per.second")
            .range(1, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .onceIgnored()
            .doc("Bytes of records that a broker serves from the object store per second, to all readers together."
                    + " Local records and restores never wait for it.");

    private RemoteStorageProperties() {}

    /** Whether users may put credentials into a property's value by mistake, so that no message may quote it. */
    public static boolean mayHoldCredentials(String name) {
        return name.equals(URL.name())
                || name.equals(RESTORE_URL.name())
                || name.equals(ENDPOINT.name())
                || name.equals(AZURE_ENDPOINT.name())
                || name.equals(IcebergProperties.CATALOG_URI.name());
    }

    /** Whether uploads to S3 carry checksum headers. Google's store refuses them. */
    public static boolean usesChecksums(@Nullable Boolean configured, @Nullable URI endpoint) {
        return configured != null
                ? configured
                : endpoint == null
                        || !endpoint.getHost().toLowerCase(Locale.ROOT).endsWith(".googleapis.com");
    }

    private static Encryption encryption(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "bucket-default" -> Encryption.BUCKET_DEFAULT;
            case "sse-s3" -> Encryption.SSE_S3;
            case "sse-kms" -> Encryption.SSE_KMS;
            default -> throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + ENCRYPTIONS);
        };
    }

    private static URI endpoint(String text) {
        // Without the text or the parser's message, which may hold a password.
        IllegalArgumentException refusal =
                new IllegalArgumentException("must be http://HOST:PORT or https://HOST:PORT, without a user or query");
        try {
            URI uri = new URI(text);
            if (!text.matches("https?://[\\w.:\\[\\]/-]+") || uri.getHost() == null) {
                throw refusal;
            }
            return uri;
        } catch (URISyntaxException e) {
            throw refusal;
        }
    }
}
