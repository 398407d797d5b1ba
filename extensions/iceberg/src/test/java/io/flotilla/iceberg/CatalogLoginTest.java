package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.tables.TableVerification;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A catalog that needs a login, and whose refusals quote the secret. */
@Tag("full")
final class CatalogLoginTest {
    /** Part of every secret, and the same in a URL's encoding. */
    private static final String MARK = "s3cret";

    private static final String SECRET = "my/" + MARK + "+1";

    /** Verbose, except for a logger to which a broker's logback.xml gives no appender. */
    private static final Map<String, Level> LEVELS = Map.of(
            "io.flotilla",
            Level.DEBUG,
            "io.flotilla.iceberg.commit.Committer",
            Level.DEBUG,
            "org.apache.iceberg",
            Level.DEBUG,
            "org.apache.iceberg.rest.ErrorHandlers",
            Level.OFF);

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void captureLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger(Logger.ROOT_LOGGER_NAME).addAppender(log);
        LEVELS.forEach((name, level) -> logger(name).setLevel(level));
    }

    @AfterEach
    void theLogHasTheCauseAndNoSecret() {
        logger(Logger.ROOT_LOGGER_NAME).detachAppender(log);
        LEVELS.keySet().forEach(name -> logger(name).setLevel(null));
        assertThat(log.list)
                .map(event -> event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .anyMatch(line -> line.contains("is delayed") && line.contains("[hidden]"))
                .filteredOn(line -> line.contains(MARK))
                .isEmpty();
    }

    @Test
    void aTokenWorksOnceTheCatalogAcceptsIt() throws Exception {
        try (TableCluster cluster = new TableCluster(1, Map.of("iceberg.catalog.token", SECRET))) {
            assertRefusedWithoutSecret(cluster);
            cluster.catalog.requireLogin("other", SECRET);
            cluster.awaitRows("flotilla.t", 0, List.of(0L));
        }
    }

    @Test
    void aCredentialGetsATokenAndReplacesARevokedOne() throws Exception {
        try (TableCluster cluster = new TableCluster(1, Map.of("iceberg.catalog.credential", "app:" + SECRET))) {
            assertRefusedWithoutSecret(cluster);
            cluster.catalog.requireLogin(SECRET, "first-" + MARK);
            cluster.awaitRows("flotilla.t", 0, List.of(0L));

            cluster.catalog.requireLogin(SECRET, "second-" + MARK);
            produce(cluster);
            cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L));
        }
    }

    private static void assertRefusedWithoutSecret(TableCluster cluster) throws Exception {
        cluster.catalog.requireLogin("other", "other");
        cluster.createTopic("t", Map.of("iceberg.mode", "raw"));
        produce(cluster);
        assertThat(cluster.awaitProblem("refused")).contains("[hidden]").doesNotContain(MARK);
        try (KafkaClient client = KafkaClient.connect(cluster.address(0), 2_000)) {
            TableCluster.await(
                    () -> assertThatThrownBy(new TableVerification(client, "t", (fraction, equal) -> {})::run)
                            .hasMessageContaining("[hidden]")
                            .hasMessageNotContaining(MARK));
        }
    }

    private static void produce(TableCluster cluster) throws Exception {
        try (var producer = cluster.producer(Map.of())) {
            producer.send(new ProducerRecord<>("t", "value")).get();
        }
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }
}
