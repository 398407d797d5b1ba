package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Partitions that would split the records of a key are added only once the user accepts that. */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit starts the broker
@Tag("ci")
class KeySplitTest {
    private static ScriptedBroker broker;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        broker = new ScriptedBroker(dir, Map.of());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aCompactedTopicGrowsUnaskedOnlyWhileItIsEmpty() {
        broker.succeeds("topic create balances -p 1 -c cleanup.policy=compact");
        assertThat(broker.succeeds("topic alter balances -p 2")).doesNotContain("warning");
        broker.produce("balances -k :");

        assertThat(broker.fails("topic alter balances -p 3")).contains("is compacted", "--yes");
        assertThat(partitions("balances")).isEqualTo(2);
        assertThat(broker.succeeds("topic alter balances -p 2")).doesNotContain("warning");

        broker.succeeds("topic alter balances -p 3 --yes");
        assertThat(partitions("balances")).isEqualTo(3);
    }

    @Test
    void aTopicThatBecomesCompactedInTheSameCommandCounts() {
        broker.succeeds("topic create later -p 1");
        broker.produce("later -k :");

        assertThat(broker.fails("topic alter later -p 2 -c cleanup.policy=compact"))
                .contains("is compacted");
    }

    @Test
    void aKeyedTopicGrowsUnaskedOnceItsGroupsHaveCaughtUp() {
        broker.succeeds("topic create orders -p 1");
        broker.produce("orders -k :");
        broker.produce("orders");
        broker.succeeds("group seek billing --create consumer -t orders --to-offset 9");
        broker.succeeds("group seek workers --create share -t orders --to-start");

        assertThat(broker.fails("topic alter orders -p 2")).contains("with keys, unread by group billing.");
        assertThat(partitions("orders")).isOne();

        broker.succeeds("group seek billing --to-offset 10");
        assertThat(broker.succeeds("topic alter orders -p 2"))
                .as("with unread records that have no key")
                .doesNotContain("warning");
        broker.succeeds("group seek billing --to-end");
        assertThat(broker.succeeds("topic alter orders -p 3")).doesNotContain("warning");
    }

    @Test
    void applyChangesNothingWithoutItsOwnOption(@TempDir Path dir) throws IOException {
        broker.succeeds("topic create applied empty -p 1 -c cleanup.policy=compact");
        broker.produce("applied -k :");
        Path harmless = Files.writeString(dir.resolve("a.yaml"), "topics: {empty: {partitions: 2}}");
        Path file =
                Files.writeString(dir.resolve("b.yaml"), "topics: {applied: {partitions: 2}, empty: {partitions: 3}}");
        assertThat(broker.succeeds("apply " + harmless + " --yes")).doesNotContain("!");

        assertThat(broker.exitsWith(3, "apply " + file + " --check")).contains("needs --allow-key-split");
        assertThat(broker.fails("apply " + file + " --yes")).contains("add --allow-key-split", "Nothing was changed");
        assertThat(partitions("applied")).isOne();
        assertThat(partitions("empty")).isEqualTo(2);

        broker.succeeds("apply " + file + " --yes --allow-key-split");
        assertThat(partitions("applied")).isEqualTo(2);
    }

    @Test
    void theConsoleAsksOnlyIfKeysAreSplit() throws IOException {
        broker.succeeds("topic create web -p 1 -c cleanup.policy=compact");
        ConsoleFixture.Visitor browser = broker.browser();
        assertThat(browser.submit("/topics/web/partitions", "total=2").statusCode())
                .isEqualTo(303);
        broker.produce("web -k :");

        var question = browser.submit("/topics/web/partitions", "total=3");
        assertThat(question.body()).contains("is compacted");
        assertThat(browser.confirm(question, "other").statusCode()).isEqualTo(400);
        assertThat(partitions("web")).isEqualTo(2);

        browser.confirm(question, "web");
        assertThat(partitions("web")).isEqualTo(3);
    }

    private static int partitions(String topic) {
        try (KafkaClient client = KafkaClient.connect(broker.address(), 30_000)) {
            return new Topics(client).describe(topic).partitions().size();
        }
    }
}
