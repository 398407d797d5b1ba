package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StartProbe;
import java.time.Duration;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds the SDK's client from a broker's settings, and tries it. */
public final class S3Stores implements S3Provider {
    private static final long DEFAULT_PART_BYTES = 256L << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /** The callers' threads limit the connections. A limit here would let downloads that hang stall uploads. */
    private static final int MAX_CONNECTIONS = 10_000;

    private final long partBytes;

    public S3Stores() {
        this(DEFAULT_PART_BYTES);
    }

    /** @param partBytes a larger object is uploaded in parts */
    public S3Stores(long partBytes) {
        this.partBytes = partBytes;
    }

    @Override
    public ObjectStore open(Settings settings, StartProbe probe) throws ObjectStoreException {
        LazyClient client = new LazyClient(builder(settings), region(settings), Credentials.find());
        S3ObjectStore store = new S3ObjectStore(client, settings, partBytes);
        probe.run(settings.bucket(), store, store::probe);
        return store;
    }

    private static S3ClientBuilder builder(Settings settings) {
        S3ClientBuilder builder = S3Client.builder()
                .serviceConfiguration(s3 -> s3.pathStyleAccessEnabled(settings.pathStyle())
                        // Checksums go into headers. Many stores mishandle them in trailers, SeaweedFS now and then.
                        .chunkedEncodingEnabled(false)
                        // A store that refuses an upload midway resets the connection, and its reason is lost.
                        .expectContinueThresholdInBytes(0L))
                .httpClientBuilder(Apache5HttpClient.builder()
                        .maxConnections(MAX_CONNECTIONS)
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(SOCKET_TIMEOUT))
                // Three attempts with exponential backoff and jitter, and longer pauses when the store throttles.
                .overrideConfiguration(calls -> calls.retryStrategy(AwsRetryStrategy.standardRetryStrategy())
                        .apiCallTimeout(CALL_TIMEOUT))
                // S3 has no checksum for a range. The object's own cover what is read.
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        if (settings.endpoint() != null) {
            builder.endpointOverride(settings.endpoint());
        }
        if (!settings.checksums()) {
            builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .addPlugin(LegacyMd5Plugin.create());
        }
        return builder;
    }

    private static Supplier<Region> region(Settings settings) throws ObjectStoreException {
        if (settings.region() == null && settings.endpoint() == null && Credentials.mayAskInstanceMetadata()) {
            return S3Stores::findRegion;
        }
        try {
            Region region = knownRegion(settings);
            return () -> region;
        } catch (SdkException e) {
            throw new ObjectStoreException(Kind.REFUSED, String.valueOf(e.getMessage()), e);
        }
    }

    private static Region knownRegion(Settings settings) {
        if (settings.region() != null) {
            return Region.of(settings.region());
        } else if (settings.endpoint() != null) {
            return SdkSystemSetting.AWS_REGION.getStringValue().map(Region::of).orElse(Region.US_EAST_1);
        }
        return findRegion();
    }

    private static Region findRegion() {
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException e) {
            throw SdkClientException.create("No region found; set remote.storage.s3.region or AWS_REGION", e);
        }
    }
}
