package io.flotilla.broker.config.properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.objectstore.ObjectStores;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.store.S3Provider.Encryption;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteStoragePropertiesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://key:hunter2@bucket/prefix",
                "s3://key:a/hunter2+b@bucket",
                "s3://key:hunter2/bucket",
                "s3://bucket/prefix?secret=hunter2",
                "https://key:hunter2@host/bucket",
                "azure://acme/logs?sig=hunter2",
                "https://host/logs?sig=hunter2",
                "http://[key:hunter2",
                "key:hunter2@bucket",
                "\"s3://key:hunter2@bucket\"",
                "s3://key:hunter2$A@bucket",
                "s3://key:hunter2@bucket # the store"
            })
    void aRefusedAddressIsNeverQuoted(String address) {
        for (String name :
                List.of("remote.storage.url", "remote.storage.s3.endpoint", "remote.storage.azure.endpoint")) {
            assertThatThrownBy(() -> BrokerConfig.of(Map.of("node.id", "1", name, address)))
                    .hasMessageContaining(name)
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void encryptionIsOneOfThreeWords() {
        assertThat(RemoteStorageProperties.ENCRYPTION.defaultValue()).isEqualTo(Encryption.BUCKET_DEFAULT);
        assertThat(RemoteStorageProperties.ENCRYPTION.parse("SSE-S3")).isEqualTo(Encryption.SSE_S3);
        assertThat(RemoteStorageProperties.ENCRYPTION.parse("sse-kms")).isEqualTo(Encryption.SSE_KMS);
        assertThatThrownBy(() -> RemoteStorageProperties.ENCRYPTION.parse("sse-c"))
                .hasMessageContaining("sse-kms");
    }

    @Test
    void checksumsAreOffByDefaultOnlyForGoogle() {
        URI google = URI.create("https://storage.googleapis.com");
        assertThat(RemoteStorageProperties.CHECKSUMS.defaultValue()).isNull();
        assertThat(RemoteStorageProperties.usesChecksums(null, google)).isFalse();
        assertThat(RemoteStorageProperties.usesChecksums(true, google)).isTrue();
        assertThat(RemoteStorageProperties.usesChecksums(null, URI.create("https://s3.test")))
                .isTrue();
        assertThat(RemoteStorageProperties.usesChecksums(null, null)).isTrue();
        assertThat(RemoteStorageProperties.usesChecksums(false, null)).isFalse();
    }

    @Test
    void oneAzureEndpointNeverStandsForTwoAccounts() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1",
                "remote.storage.url", "azure://trial/logs",
                "remote.storage.restore.url", "azure://prod/logs",
                "remote.storage.azure.endpoint", "http://127.0.0.1:1/trial"));
        assertThatThrownBy(() -> ObjectStores.open(config, new MemoryFileSystem()))
                .hasMessageContaining("serves one account");
    }

    @Test
    void aKmsKeyIsNeverIgnored() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1", "remote.storage.url", "s3://bucket", "remote.storage.s3.kms.key.id", "alias/logs"));
        assertThatThrownBy(() -> ObjectStores.open(config, new MemoryFileSystem()))
                .hasMessageContaining("needs remote.storage.s3.encryption=sse-kms");
    }
}
