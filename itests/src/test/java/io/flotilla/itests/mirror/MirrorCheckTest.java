package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.Flotilla;
import io.flotilla.itests.harness.ApacheKafka;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.TestDirectory;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla mirror check} against a real Kafka. */
@Tag("full")
final class MirrorCheckTest {
    @Test
    void findsWhatDiffersAndChangesNothing() throws Exception {
        try (ApacheKafka server = new ApacheKafka(TestDirectory.empty("mirror-check"));
                Admin admin = server.clients().admin()) {
            prepare(admin);
            server.clients().produce(new TopicPartition("orders", 0), Clients.numbered("order", 100));
            String source = server.clients().bootstrap();

            JsonNode report = new ObjectMapper().readTree(check("mirror", "check", "--source", source, "--json"));
            Map<String, String> names = new HashMap<>();
            report.get("findings")
                    .forEach(each -> names.merge(
                            each.get("kind").asText(), each.get("names").toString(), String::concat));
            assertThat(names)
                    .containsEntry("unclean-election", "[\"orders\"]")
                    .containsEntry("scram-user", "[\"alice\"]")
                    .containsEntry("quota", "[\"user=alice (producer_byte_rate=1000000)\"]")
                    .containsKeys("topic-setting-ignored", "broker-setting-ignored")
                    .doesNotContainKeys("broker-setting-refused", "old-source", "delegation-tokens");
            assertThat(report.get("partitions").asInt()).isEqualTo(3);
            assertThat(report.get("disk").get("oneCopyBytes").asLong()).isGreaterThan(1000);
            assertThat(check("mirror", "check", "--source", source, "--topics", "absent"))
                    .contains("No topic matches");

            assertThat(Clients.get(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()))
                    .containsExactly("orders");
            assertThat(Clients.get(admin.listGroups().all())).isEmpty();
        }
    }

    private static void prepare(Admin admin) throws Exception {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        Clients.get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, "secret")))
                .all());
        Clients.get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "alice")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
                .all());
        Map<String, String> settings = Map.of("unclean.leader.election.enable", "true", "flush.ms", "1000");
        Clients.get(admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1).configs(settings)))
                .all());
    }

    private static String check(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        assertThat(Flotilla.run(InputStream.nullInputStream(), out, err, arguments))
                .as(() -> out.toString(StandardCharsets.UTF_8) + err.toString(StandardCharsets.UTF_8))
                .isZero();
        return out.toString(StandardCharsets.UTF_8);
    }
}
