package io.flotilla.s3;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds the SDK's client once its region is known, which may come from a service that is away at first. Thread-safe. */
final class LazyClient implements AutoCloseable {
    private final S3ClientBuilder builder;
    private final Supplier<Region> region;
    private final AwsCredentialsProviderChain credentials;
    private volatile @Nullable S3Client client;
    private boolean closed;

    /** @param region may block, and throw the SDK's exceptions */
    LazyClient(S3ClientBuilder builder, Supplier<Region> region, AwsCredentialsProviderChain credentials) {
        this.builder = builder;
        this.region = region;
        this.credentials = credentials;
    }

    /** Throws the SDK's exceptions. */
    S3Client get() {
        S3Client built = client;
        return built != null ? built : build(region.get());
    }

    private synchronized S3Client build(Region found) {
        if (closed) {
            throw SdkClientException.create("The store is closed");
        }
        S3Client built = client;
        if (built == null) {
            built = builder.region(found).credentialsProvider(credentials).build();
            client = built;
        }
        return built;
    }

    @Override
    public synchronized void close() {
        closed = true;
        S3Client built = client;
        if (built != null) {
            built.close();
        }
        credentials.close();
    }
}
