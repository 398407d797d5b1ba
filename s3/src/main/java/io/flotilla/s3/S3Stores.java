package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.S3Provider;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds the SDK's client from a broker's settings, and tries it. */
public final class S3Stores implements S3Provider {
    private static final Logger LOG = LoggerFactory.getLogger(S3Stores.class);

    private static final long DEFAULT_PART_BYTES = 256L << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /** The JDK keeps only five idle connections to a host by default, fewer than the threads that read and upload. */
    private static final String IDLE_CONNECTIONS = "http.maxConnections";

    private final long partBytes;

    public S3Stores() {
        this(DEFAULT_PART_BYTES);
    }

    /** @param partBytes a larger object is uploaded in parts */
    public S3Stores(long partBytes) {
        this.partBytes = partBytes;
    }

    @Override
    public ObjectStore open(Settings settings) throws ObjectStoreException {
        System.getProperties().putIfAbsent(IDLE_CONNECTIONS, "64");
        S3ObjectStore store = new S3ObjectStore(client(settings, region(settings), credentials()), settings, partBytes);
        try {
            store.probe();
            LOG.info("Object store {} is reachable", settings.bucket());
        } catch (ObjectStoreException e) {
            if (!e.isRetriable()) {
                store.close();
                throw e;
            }
            LOG.warn("Object store {} is unreachable; starting anyway. {}", settings.bucket(), e.getMessage());
        }
        return store;
    }

    private static S3Client client(Settings settings, Region region, DefaultCredentialsProvider credentials) {
        S3ClientBuilder builder = S3Client.builder()
                .region(region)
                .credentialsProvider(credentials)
                // Checksums go into headers. Many stores mishandle them in trailers, SeaweedFS only now and then.
                .serviceConfiguration(
                        s3 -> s3.pathStyleAccessEnabled(settings.pathStyle()).chunkedEncodingEnabled(false))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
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
        return builder.build();
    }

    private static Region region(Settings settings) throws ObjectStoreException {
        if (settings.region() != null) {
            return Region.of(settings.region());
        } else if (settings.endpoint() != null) {
            return SdkSystemSetting.AWS_REGION.getStringValue().map(Region::of).orElse(Region.US_EAST_1);
        }
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException e) {
            throw new ObjectStoreException(
                    Kind.REFUSED, "No region found; set remote.storage.s3.region or AWS_REGION", e);
        }
    }

    private static DefaultCredentialsProvider credentials() throws ObjectStoreException {
        DefaultCredentialsProvider credentials =
                DefaultCredentialsProvider.builder().build();
        try {
            credentials.resolveCredentials();
            return credentials;
        } catch (SdkException e) {
            credentials.close();
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    "No credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this broker a"
                            + " profile or a role. " + e.getMessage(),
                    e);
        }
    }
}
