package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.connection.KafkaClient;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user of a link's source has no rights here, so the link must not name a local topic for them. */
@Tag("ci")
class MirroredDeadLettersTest {
    private static final String ENABLE = " -p 1 -c errors.deadletterqueue.group.enable=true";
    private static final String NAME = " -c errors.deadletterqueue.topic.name=";

    @Test
    void withAclsALinkNamesOnlyTheTopicsThatItCopies(@TempDir Path dir) throws Exception {
        try (OneBroker there = OneBroker.start(
                        dir.resolve("there"), "PLAINTEXT", Map.of("offsets.topic.num.partitions", "1"));
                OneBroker here = OneBroker.start(
                        dir.resolve("here"),
                        "PLAINTEXT",
                        Map.of(
                                "mirror.link.old.bootstrap.servers",
                                there.address(),
                                "mirror.sync.interval.ms",
                                "100",
                                "authorizer.class.name",
                                AuthorizerProperties.STANDARD,
                                "super.users",
                                "User:ANONYMOUS"))) {
            run(here, "topic create dlq.sales" + ENABLE);
            run(there, "topic create dlq.pay" + ENABLE);
            run(there, "group alter pay.own" + NAME + "dlq.pay");
            run(there, "group alter pay.foreign -c share.delivery.count.limit=3" + NAME + "dlq.sales");
            run(here, "mirror create old --topics dlq.pay --groups pay.*");

            await(here, "mirror status old", "dlq.sales: the link does not copy that topic");
            await(here, "export --scope pay.own", "topic.name: dlq.pay");
            assertThat(await(here, "export --scope pay.foreign", "limit: 3")).doesNotContain("dlq.sales");
        }
    }

    private static String await(OneBroker cluster, String command, String text) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        String output = run(cluster, command);
        while (!output.contains(text) && System.nanoTime() < deadline) {
            KafkaClient.pause(100);
            output = run(cluster, command);
        }
        assertThat(output).contains(text);
        return output;
    }

    private static String run(OneBroker cluster, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = Flotilla.run(
                InputStream.nullInputStream(), out, out, (command + " -b " + cluster.address()).split(" "));
        String output = out.toString(StandardCharsets.UTF_8);
        assertThat(exit).as("%s: %s", command, output).isZero();
        return output;
    }
}
