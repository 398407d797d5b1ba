package io.flotilla.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import org.junit.jupiter.api.Test;

class ConfigAccessTest {
    @Test
    void theAuditLogHidesAStoresAddress() {
        assertThat(ConfigAccess.setting(ConfigResource.BROKER, "remote.storage.url", "s3://key:a/secret@bucket"))
                .isEqualTo("remote.storage.url=[hidden]");
        assertThat(ConfigAccess.setting(ConfigResource.BROKER, "log.retention.ms", "1"))
                .isEqualTo("log.retention.ms=1");
    }
}
