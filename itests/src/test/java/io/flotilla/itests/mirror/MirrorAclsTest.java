package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestDirectory;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link with {@code --acls} creates no mirror without the denials that protect it at the source. */
@Tag("full")
final class MirrorAclsTest {
    private static SaslBroker source;
    private static SaslBroker target;

    @BeforeAll
    static void start() throws Exception {
        source = new SaslBroker("mirror-acls-source", Map.of());
        Map<String, String> properties = new HashMap<>(Map.of("mirror.sync.interval.ms", "100"));
        for (String link : new String[] {"blind", "promoting"}) {
            Account user = Account.create(link, source.bootstrap, TestDirectory.empty("mirror-acls-" + link));
            source.cli().reading(user.password() + "\n").out("user create " + link);
            source.cli().out("acl create --user " + link + " --topic * --operation read,describe_configs");
            source.cli().out("acl create --user " + link + " --cluster --operation describe");
            properties.putAll(user.linkProperties(link));
        }
        target = new SaslBroker("mirror-acls-target", properties);
    }

    @AfterAll
    static void stop() {
        target.close();
        source.close();
    }

    @Test
    void aTopicWaitsWhileTheSourcesAclsCannotBeRead() throws Exception {
        target.cli().out("mirror create blind --topics blind.* --acls");
        source.cli().out("acl delete --user blind --cluster");
        Await.untilAsserted(() -> assertThat(status("blind")).contains("may not read the ACLs"));

        createDenied("blind-salaries");
        assertWaits("blind", "blind-salaries");

        source.cli().out("acl create --user blind --cluster --operation describe");
        awaitMirror("blind-salaries");
        assertThat(target.cli().out("acl list")).contains("blind-salaries");
    }

    @Test
    void aTopicWaitsForItsDenialOnceTheLinkFollowsNoAcls() throws Exception {
        source.createTopic("late-orders");
        target.cli().out("mirror create promoting --topics late.* --acls");
        awaitMirror("late-orders");
        target.cli().out("mirror failover promoting --yes");

        createDenied("late-salaries");
        assertWaits("promoting", "late-salaries");

        target.cli().out(denial("late-salaries"));
        awaitMirror("late-salaries");
    }

    private static void createDenied(String topic) throws Exception {
        source.cli().out(denial(topic));
        source.createTopic(topic);
    }

    private static String denial(String topic) {
        return "acl create --user clerk --operation read --deny --topic " + topic;
    }

    private static void assertWaits(String link, String topic) throws Exception {
        Await.untilAsserted(() -> assertThat(status(link)).contains(topic));
        assertThat(target.cli().out("topic list")).doesNotContain(topic);
    }

    private static void awaitMirror(String topic) {
        Await.untilAsserted(() -> assertThat(target.cli().out("topic list")).contains(topic));
    }

    private static String status(String link) throws Exception {
        return target.cli().run("mirror status " + link).output();
    }
}
