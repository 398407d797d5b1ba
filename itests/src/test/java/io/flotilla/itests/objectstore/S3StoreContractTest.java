package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import io.flotilla.s3.S3Stores;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on SeaweedFS, and what opening a store says about wrong settings. */
@Tag("full")
final class S3StoreContractTest extends ObjectStoreContract {
    private static final int SMALLEST_PART_BYTES = 5 << 20;

    private static SeaweedFs server;

    @BeforeAll
    static void startServer() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = SeaweedFs.start(TestDirectory.empty("s3-store"));
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    ObjectStore open(String name) throws IOException {
        return open(
                new StoreUrl.Bucket(SeaweedFs.BUCKET, name + "/"), SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY, true);
    }

    private static ObjectStore open(StoreUrl.Bucket bucket, String accessKey, String secretKey, boolean checksums)
            throws IOException {
        System.setProperty("aws.accessKeyId", accessKey);
        System.setProperty("aws.secretAccessKey", secretKey);
        return new S3Stores(SMALLEST_PART_BYTES)
                .open(
                        new S3Provider.Settings(
                                bucket,
                                server.endpoint(),
                                null,
                                true,
                                checksums,
                                S3Provider.Encryption.BUCKET_DEFAULT,
                                null),
                        StartProbe.NEW_STORE);
    }

    @Test
    void aWrongBucketOrWrongCredentialsAreNamed() {
        StoreUrl.Bucket bucket = new StoreUrl.Bucket(SeaweedFs.BUCKET, "");
        assertThatThrownBy(
                        () -> open(new StoreUrl.Bucket("typo", ""), SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY, true))
                .hasMessageContaining("bucket typo does not exist");
        assertThatThrownBy(() -> open(bucket, "typo", SeaweedFs.SECRET_KEY, true))
                .hasMessageContaining("access key id");
        assertThatThrownBy(() -> open(bucket, SeaweedFs.ACCESS_KEY, "typo", true))
                .hasMessageContaining("secret access key is wrong");
    }

    @Test
    void acceptsAListingThatIsSortedFolderByFolder() throws IOException {
        try (ObjectStore store = open("folders")) {
            store.put("prod/a", ObjectStore.Content.of(new byte[1]));
            store.put("prod-old/a", ObjectStore.Content.of(new byte[1]));
            assertThat(store.list("", "").objects()).hasSize(2);
        }
    }

    @Test
    void worksWithoutChecksums() throws IOException {
        StoreUrl.Bucket bucket = new StoreUrl.Bucket(SeaweedFs.BUCKET, "plain/");
        try (ObjectStore store = open(bucket, SeaweedFs.ACCESS_KEY, SeaweedFs.SECRET_KEY, false)) {
            store.put("small", ObjectStore.Content.of(new byte[1]));
            store.put("large", ObjectStore.Content.of(new byte[SMALLEST_PART_BYTES + 1]));
            store.delete(List.of("small"));
            assertThat(store.list("", "").objects())
                    .containsExactly(new ObjectStore.Listed("large", SMALLEST_PART_BYTES + 1));
        }
    }
}
